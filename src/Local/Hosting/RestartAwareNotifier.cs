using Microsoft.Extensions.Hosting.Systemd;

namespace ClusterRas.Local;

/// <summary>Does not send STOPPING before a restart in place, because systemd would then kill the restarted process.</summary>
internal sealed class RestartAwareNotifier(ISystemdNotifier systemd, StopSignal signal) : ISystemdNotifier
{
    public bool IsEnabled => systemd.IsEnabled;

    public void Notify(ServiceState state)
    {
        if (!signal.Restarts || state.ToString() != ServiceState.Stopping.ToString())
        {
            systemd.Notify(state);
        }
    }
}
