using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Agent;

/// <summary>Notices a host name that DHCP or cloud-init sets after the agent has started.</summary>
internal static class HostNameWatch
{
    /// <summary>EX_TEMPFAIL. The unit starts the agent again, with the new name.</summary>
    public const int ExitCode = 75;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(1);

    /// <summary>What a machine is called before it has a name.</summary>
    public static bool IsPlaceholder(string name) => name is "localhost" or "localhost4" or "localhost6";

    /// <summary>Waits until the machine has another usable name. A node keeps the name that it has joined with.</summary>
    /// <returns>Null: the agent has joined.</returns>
    public static async Task<string?> WaitForOtherAsync(string name, CurrentSession session, CancellationToken stop)
    {
        while (session.Value is null)
        {
            var now = HostName.FirstLabel(Dns.GetHostName());
            if (now != name && DnsLabel.IsValid(now) && !IsPlaceholder(now))
            {
                return now;
            }

            await Task.Delay(CheckEvery, stop);
        }

        return null;
    }
}
