using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>When the windows of words end, by the copies that each process was given, and by its clock. Judges nothing.</summary>
/// <remarks>A copy that was held on its way says more than is left, and one that is dropped at the door counts for nothing: so the process goes by some
/// end between the two.</remarks>
internal sealed class ReportedWindows : IRegister
{
    private readonly ProcessTable<Dictionary<ReportId, (Instant First, Instant Last, Waiter Waiter)>> processes = new(
        static _ => []
    );

    private readonly ProcessTable<Dictionary<ReportId, Instant>> raised = new(static _ => []);

    /// <summary>Null: no copy with a window was seen to come.</summary>
    public (Instant First, Instant Last, Waiter Waiter)? Of(NodeId node, ReportId reportId) =>
        processes.Of(node) is { } known && known.TryGetValue(reportId, out var ends) ? ends : null;

    /// <summary>How many of the windows that the node's process was given have been open at the same time as this one.</summary>
    public int Overlapping(NodeId node, ReportId reportId) =>
        processes.Of(node) is { } known && raised.Of(node)?.GetValueOrDefault(reportId) is { } start
            ? known.Values.Count(ends => ends.Last > start)
            : 0;

    public Topic Sees => Topic.FrameTaken | Topic.InputTaken;

    public void See(Sighting sighting)
    {
        var starts = raised.See(sighting);
        if (processes.See(sighting) is { } known && ReportIn(sighting) is { WindowEnds: { } ends } report)
        {
            starts?.TryAdd(report.Id, report.RaisedAt);
            known[report.Id] = known.TryGetValue(report.Id, out var before)
                ? (Instant.Min(before.First, ends), Instant.Max(before.Last, ends), before.Waiter)
                : (ends, ends, report.Event.Waiter);
        }
    }

    // A task that waits for memory is answered at its own node, and the cluster is told without a window.
    private static Report? ReportIn(Sighting sighting) =>
        (sighting as Sighting.Took)?.Input switch
        {
            Input.Raised { Report.Id.Kind: not EventKind.OutOfMemory } raised => raised.Report,
            Input.Arrived arrived => (arrived.HeardBy(sighting.Node).Message as Message.Reporting)?.Report,
            _ => null,
        };
}
