using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Records a boot whose end nobody reported or detected, at the request of the node's next boot (F6).</summary>
/// <remarks>The result is a <see cref="EventKind.Silent"/> incident without handlers that its own entry closes, so nothing acts on the live node.</remarks>
public static class UncleanEnd
{
    /// <summary>Names the attachment that says how the next boot knows of it.</summary>
    public const string Evidence = "end";

    /// <summary>The request for the master.</summary>
    /// <param name="ageMs">Since the boot was last known to run.</param>
    public static EntryPayload.Opened Request(NodeId node, Life ended, long ageMs) =>
        new(node, ended, 0, EventKind.Silent, null, ageMs, null, []) { IsFoundAtBoot = true };

    /// <summary>The incident that records the end of this boot; null: none.</summary>
    public static Incident? Find(IncidentBook book, NodeId node, Life ended)
    {
        // Boot counters restart with each empty data directory.
        var lives = book.Lives.GetValueOrDefault(node);
        var registered = lives?.Previous?.Boot == ended.Boot ? lives?.PreviousIndex?.Value : null;
        return book.OutagesOf(node)
            .LastOrDefault(incident =>
                (incident.Kind.IsFatal() || incident.IsTold)
                && incident is { IsDrill: false, IsOutlived: false }
                && incident.Closed is null or CloseReason.Rebooted or CloseReason.Operator
                && (
                    incident.Life.Boot == ended.Boot
                    || (incident.Life.IsOnlyTagOf(ended) && !(incident.ClosedAt?.Value <= registered))
                )
            );
    }

    /// <param name="claim">How many incidents the boot has survived.</param>
    /// <returns>Why the request is refused; empty: the log has the incident.</returns>
    internal static MasterReply Decide(
        IncidentBook appended,
        EntryPayload.Opened request,
        int claim,
        Func<EntryPayload, bool> propose
    )
    {
        var (node, ended) = (request.Victim, request.Life);
        return ended.Boot == default || !appended.Lives.TryGetValue(node, out var lives) ? "the boot is unknown"
            : ended.Boot == lives.Current.Boot ? "the boot has not ended"
            : node.IsAgent && lives.Previous is null ? "this is the node's first boot; its disk may be a copy"
            : Find(appended, node, ended) is not null ? ""
            : propose(Request(node, ended, request.AgeMs) with { Claim = claim }) ? ""
            : MasterReply.Outdated;
    }
}
