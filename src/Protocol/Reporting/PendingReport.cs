using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A failure that this node has reported, and that no master has answered yet.</summary>
/// <param name="Victim">Null: the report names no node of this cluster.</param>
public readonly record struct PendingReport(NodeId? Victim, EventKind Kind, bool IsDrill, TimeSpan Age)
{
    /// <summary>The most that a status lists.</summary>
    public const int ListedMax = 20;

    /// <summary>Lists the first fatal report of each node and kind.</summary>
    internal static EquatableArray<PendingReport> Of(IEnumerable<Report> reports, INodeDirectory nodes, Instant now) =>
        [
            .. reports
                .Where(static report => report.Event.Kind.IsFatal())
                .Select(report => new PendingReport(
                    Correlation.Victim(report.Event, nodes),
                    report.Event.Kind,
                    report.Event.IsDrill,
                    now - report.RaisedAt
                ))
                .DistinctBy(static one => (one.Victim, one.Kind, one.IsDrill))
                .Take(ListedMax),
        ];
}
