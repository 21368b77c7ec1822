using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The master's part in conditions: it commits changes, quarantines nodes and cleans up after removed ones.</summary>
/// <param name="open">Proposes an incident, with its handlers.</param>
internal sealed class ConditionController(
    StateVersions states,
    ActiveTopology activeTopology,
    INodeDirectory nodes,
    IReplicatedLog log,
    Func<EntryPayload.Opened, bool> open
)
{
    // Conditions must leave room in the log for panics.
    private const int UncommittedMax = 128;

    private readonly SortedSet<NodeId> toReview = [];

    // Due for quarantine, but above the cap.
    private readonly SortedSet<NodeId> spared = [];
    private (ConditionIndex? Of, int Count) quarantined;
    private long lastUnixMs;

    private ConditionIndex Conditions => states.Appended.Conditions;

    /// <summary>Entries that can wait should.</summary>
    public bool IsBusy => log.AwaitsSuccessor || log.UncommittedCount >= UncommittedMax;

    /// <summary>The state shows what was requested.</summary>
    public static bool Holds(ClusterState state, EntryPayload.ConditionRequested request) =>
        state.Conditions.Find(request.Node, request.Condition.Key)?.Condition
        == (request.IsCleared ? null : request.Condition);

    /// <returns>Why the request is refused; empty: it is appended.</returns>
    public MasterReply Decide(EntryPayload.ConditionRequested request)
    {
        var (node, wanted) = (request.Node, request.Condition);
        if (Holds(states.Appended, request))
        {
            return "";
        }

        // A delayed copy must not undo a later change.
        var latest = Conditions.HistoryOf(node).LastOrDefault(record => record.Condition.Key == wanted.Key);
        if (IsBusy || latest?.Index.Value > request.After.Value)
        {
            return MasterReply.Outdated;
        }

        var current = Conditions.Find(node, wanted.Key);
        if (Refusal(request, current) is { } refusal)
        {
            return refusal;
        }

        // An alert is identified by its severity, so another severity is another incident.
        var isAppended =
            current is null ? Set(node, wanted)
            : request.IsCleared ? Clear(current, "")
            : current.Condition.Severity != wanted.Severity ? Clear(current, "") && Set(node, wanted)
            : log.Propose(new EntryPayload.ConditionChanged(current.Incident, wanted, false, ""));
        return isAppended ? "" : MasterReply.Outdated;
    }

    /// <summary>Notes the nodes that a committed entry may have made due for <see cref="Review"/>.</summary>
    public void OnCommitted(Entry entry)
    {
        var state = states.Committed;
        lastUnixMs = entry.UnixMs ?? lastUnixMs;
        if (
            entry.Payload is EntryPayload.Joined or EntryPayload.ConditionChanged { IsCleared: true }
            && spared.Count > 0
            && HasRoom()
        )
        {
            toReview.UnionWith(spared);
            spared.Clear();
        }

        switch (entry.Payload)
        {
            case EntryPayload.NoOp or EntryPayload.TopologyChanged or EntryPayload.AgentsRemoved:
                toReview.UnionWith(state.Conditions.Active.Select(static record => record.Node));
                toReview.UnionWith(
                    QuarantineRule.IsEnabled(activeTopology.Topology.Tuning) ? state.NodeBoots.Keys : []
                );
                break;
            case EntryPayload.Joined joined:
                toReview.Add(joined.Node);
                break;
            case EntryPayload.Opened { Condition: { } condition } opened when RepeatedFaults.Counts(condition):
                toReview.Add(opened.Victim);
                break;
            case EntryPayload.Opened
            or EntryPayload.Reported
            or EntryPayload.FellSilent
            or EntryPayload.Closed
                when state.Incidents.GetValueOrDefault(ClusterState.IncidentOf(entry)!.Value) is { } incident
                    && incident.Kind.IsFatal():
                toReview.Add(incident.Victim);
                break;
            default:
                break;
        }
    }

    /// <summary>Appends what is due, as far as the log has room.</summary>
    public void Review()
    {
        while (toReview.Count > 0 && !IsBusy && toReview.Min is var node && TrySettle(node))
        {
            toReview.Remove(node);
        }
    }

    private bool IsRemoved(NodeId node) =>
        nodes.FindNode(node) is null && !states.Committed.Agents.Expected.ContainsKey(node);

    private bool TrySettle(NodeId node)
    {
        spared.Remove(node);
        if (IsRemoved(node))
        {
            return Conditions.ActiveOf(node).All(record => Clear(record, ""));
        }

        if (QuarantineRule.Reason(states.Appended, activeTopology.Topology.Tuning, node, lastUnixMs) is not { } reason)
        {
            return true;
        }

        return HasRoom() ? Set(node, Condition.OfQuarantine(reason)) : spared.Add(node);
    }

    private bool HasRoom()
    {
        if (quarantined.Of != Conditions)
        {
            quarantined = (Conditions, QuarantineCap.Used(Conditions));
        }

        return quarantined.Count < QuarantineCap.Of(states.Appended, activeTopology.Topology);
    }

    private string? Refusal(EntryPayload.ConditionRequested request, ConditionRecord? current)
    {
        var (node, wanted) = (request.Node, request.Condition);
        var isWeakened =
            current?.Condition is { Clearing: ConditionClearing.Operator } held
            && (request.IsCleared || wanted.Clearing != held.Clearing || wanted.Severity < held.Severity);
        var isLimited = current is null && wanted.Severity <= Conditions.SeverityOf(node);
        return IsRemoved(node) ? "the node has been removed"
            : wanted.Type == Condition.Quarantine ? "a node cannot change its own quarantine"
            : isWeakened ? "only an operator can clear it: rasctl nodes clear"
            : isLimited && Conditions.ActiveOf(node).Count() >= Condition.PerNodeMax
                ? $"a node has at most {Condition.PerNodeMax} conditions"
            : isLimited && Conditions.ActiveCount >= Condition.PerClusterMax
                ? $"a cluster has at most {Condition.PerClusterMax} conditions"
            : null;
    }

    private EntryPayload.Opened Opening(NodeId node, Condition condition)
    {
        var boot = states.Appended.NodeBoots.GetValueOrDefault(node)?.Current ?? default;
        return new(node, boot, 0, EventKind.Condition, null, 0, null, []) { Condition = condition };
    }

    public bool Set(NodeId node, Condition condition, LogIndex order = default) =>
        open(Opening(node, condition) with { Order = order });

    public bool Clear(ConditionRecord record, string by) =>
        log.Propose(new EntryPayload.ConditionChanged(record.Incident, record.Condition, true, by));
}
