using ClusterRas.Schedulers;

namespace ClusterRas.Ctl.Schedulers;

/// <summary>All that a handler knows when it marks a node: the failure for which rasd has started it.</summary>
internal sealed class ReportedFailure(string victim, Failure failure) : IClusterState
{
    public Task<ClusterSnapshot?> ObserveAsync(string? node, CancellationToken stop)
    {
        var failed = new ClusterNode(victim, Presence.Missing) { OpenIncident = failure.Incident, Failure = failure };
        return Task.FromResult<ClusterSnapshot?>(new(failure.Incident, failure.UnixMs, [failed]));
    }
}
