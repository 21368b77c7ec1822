using ClusterRas.Evidence;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Attaches the output of an operator's key to the node's open incident, or to the one that the key causes.</summary>
internal sealed class SysRqAttacher(IEvidenceSink sink, IServiceProvider services, IHostApplicationLifetime lifetime)
{
    private static readonly TimeSpan CallerWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan BackgroundWait = TimeSpan.FromMinutes(2);

    /// <param name="before">The incidents when the key was sent.</param>
    /// <returns>Null: not attached, or not yet.</returns>
    public async Task<IncidentId?> AttachAsync(
        NodeId node,
        ClusterState before,
        ConsolePort port,
        SysRqResult result,
        CancellationToken stop
    )
    {
        var attached = WaitAndAttachAsync(node, before, port, result);
        await Task.WhenAny(attached, Task.Delay(CallerWait, stop));
        return attached.IsCompletedSuccessfully ? await attached : null;
    }

    private async Task<IncidentId?> WaitAndAttachAsync(
        NodeId node,
        ClusterState before,
        ConsolePort port,
        SysRqResult result
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
        timeout.CancelAfter(BackgroundWait);
        await foreach (var status in sink.WatchViewAsync(timeout.Token))
        {
            var incident = IncidentMatch.Open(before, node)
                ?? IncidentMatch
                    .Failures(status.State, node)
                    .LastOrDefault(failure => !before.Incidents.ContainsKey(failure.Id));
            if (incident is not null)
            {
                // Resolved late, because it compiles its rules.
                var classifier = services.GetRequiredService<KernelLogClassifier>();
                return await result.AttachAsync(sink, classifier, incident.Id, port, timeout.Token) is null
                    ? incident.Id
                    : null;
            }

            if (!result.Key.IsDestructive || result.Outcome is SysRqOutcome.Disabled or SysRqOutcome.Unsupported)
            {
                break;
            }
        }

        return null;
    }
}
