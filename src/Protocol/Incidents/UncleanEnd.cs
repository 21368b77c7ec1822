using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Records a boot whose end nobody reported or detected, at the request of the node's next boot (F6).</summary>
/// <remarks>The result is a <see cref="EventKind.Silent"/> incident without handlers that its own entry closes, so nothing acts on the live node.</remarks>
public static class UncleanEnd
{
    /// <summary>The name of the attachment that says how the next boot detected the unclean end.</summary>
    public const string Evidence = "end";

    /// <summary>The request for the master.</summary>
    /// <param name="ageMs">The time since the boot was last known to be running.</param>
    public static EntryPayload.Opened Request(NodeId node, BootIdentity ended, long ageMs) =>
        new(node, ended, 0, EventKind.Silent, null, ageMs, null, []) { IsFoundAtBoot = true };

    /// <summary>The incident that records the end of this boot; null: none.</summary>
    public static Incident? Find(ClusterState state, NodeId node, BootIdentity ended)
    {
        // Boot counters restart with an empty data directory. If this is the node's previous boot, an incident that has only the counter
        // therefore does not match if it was already closed when the boot registered. For any other boot, the counter alone decides.
        var boots = state.NodeBoots.GetValueOrDefault(node);
        var registered = boots?.Previous?.Id == ended.Id ? boots?.PreviousIndex?.Value : null;
        return state
            .FatalIncidentsOf(node)
            .LastOrDefault(incident =>
                (incident.Kind.IsFatal() || incident.IsFailureReported)
                && incident is { IsDrill: false, IsOutlived: false }
                && incident.Closed is null or CloseReason.Rebooted or CloseReason.Operator
                && (
                    incident.Boot.Id == ended.Id
                    || (incident.Boot.IsOnlyCounterOf(ended) && !(incident.ClosedAt?.Value <= registered))
                )
            );
    }

    /// <param name="survivedIncidents">How many earlier incidents this boot has survived. The new incident records that number.</param>
    /// <returns>Why the request is refused; empty: the log has the incident.</returns>
    internal static MasterReply Decide(
        ClusterState appended,
        EntryPayload.Opened request,
        int survivedIncidents,
        Func<EntryPayload, bool> propose
    )
    {
        var (node, ended) = (request.Victim, request.Boot);
        if (ended.Id == default || !appended.NodeBoots.TryGetValue(node, out var boots))
        {
            return "the boot is unknown";
        }

        if (ended.Id == boots.Current.Id)
        {
            return "the boot has not ended";
        }

        // An agent that was cloned from a running machine finds that machine's boot on its disk, and takes it for its own earlier one.
        if (node.IsAgent && boots.Previous is null)
        {
            return "this is the node's first boot; its disk may be a copy";
        }

        if (Find(appended, node, ended) is not null)
        {
            return "";
        }

        return propose(Request(node, ended, request.AgeMs) with { SurvivedIncidents = survivedIncidents })
            ? ""
            : MasterReply.Outdated;
    }
}
