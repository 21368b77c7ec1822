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

    // Nodes that may be due for quarantine, or that may have been removed with conditions still active.
    private readonly SortedSet<NodeId> toReview = [];

    // Nodes that are due for quarantine but exceed QuarantineCap. They are reviewed again when there is room.
    private readonly SortedSet<NodeId> spared = [];

    // Caches the number of automatic quarantines for one version of the conditions.
    private (ConditionIndex? Of, int Count) quarantined;

    // The time of the newest committed entry that has one. The quarantine rule takes it as the current time.
    private long lastUnixMs;

    private ConditionIndex Conditions => states.Appended.Conditions;

    /// <summary>Whether entries that are not urgent should wait, because the master is handing over or the log has a backlog.</summary>
    public bool IsBusy => log.AwaitsSuccessor || log.UncommittedCount >= UncommittedMax;

    /// <summary>Whether the state already has the requested change.</summary>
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

        // A delayed copy must not undo a later change. After is the commit index at which the request was made.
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

        bool isAppended;
        if (current is null)
        {
            isAppended = Set(node, wanted);
        }
        else if (request.IsCleared)
        {
            isAppended = Clear(current, "");
        }
        else if (current.Condition.Severity != wanted.Severity)
        {
            // Notifications use the severity as a label, which is part of an alert's identity. So a new severity needs a new incident.
            isAppended = Clear(current, "") && Set(node, wanted);
        }
        else
        {
            isAppended = log.Propose(new EntryPayload.ConditionChanged(current.Incident, wanted, false, ""));
        }

        return isAppended ? "" : MasterReply.Outdated;
    }

    /// <summary>Notes the nodes that a committed entry may have made due for <see cref="Review"/>.</summary>
    public void OnCommitted(Entry entry)
    {
        var state = states.Committed;
        lastUnixMs = entry.UnixMs ?? lastUnixMs;

        // A cleared quarantine makes room under the cap. So can a join, because the cap is a percentage of all nodes.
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
            // After an election (NoOp) or a change of nodes or options, any node may be due.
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

    /// <summary>Quarantines the noted nodes that are due, and clears the conditions of removed ones, as far as the log has room.</summary>
    public void Review()
    {
        while (toReview.Count > 0 && !IsBusy && toReview.Min is var node && TrySettle(node))
        {
            toReview.Remove(node);
        }
    }

    private bool IsRemoved(NodeId node) =>
        nodes.FindNode(node) is null && !states.Committed.Agents.Expected.ContainsKey(node);

    /// <returns>False if the log refused an entry, so that the node must be reviewed again.</returns>
    private bool TrySettle(NodeId node)
    {
        spared.Remove(node);
        if (IsRemoved(node))
        {
            // A member can return under its id, so it keeps its holds. A quarantined agent is only removed by force.
            return Conditions
                .ActiveOf(node)
                .Where(record => node.IsAgent || record.Condition.Type != Condition.Quarantine)
                .All(record => Clear(record, ""));
        }

        if (QuarantineRule.Reason(states.Appended, activeTopology.Topology.Tuning, node, lastUnixMs) is not { } reason)
        {
            return true;
        }

        return HasRoom() ? Set(node, Condition.OfQuarantine(reason)) : spared.Add(node);
    }

    /// <summary>Whether <c>QuarantineCap</c> allows another automatic quarantine.</summary>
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

        // A condition that is worse than all of the node's others is exempt from the limits, so minor faults cannot hide it.
        var isLimited = current is null && wanted.Severity <= Conditions.SeverityOf(node);
        if (IsRemoved(node))
        {
            return "the node has been removed";
        }

        if (wanted.Type == Condition.Quarantine)
        {
            return "a node cannot change its own quarantine";
        }

        if (isWeakened)
        {
            return "only an operator can clear it: rasctl nodes clear";
        }

        if (isLimited && Conditions.ActiveOf(node).Count() >= Condition.PerNodeMax)
        {
            return $"a node has at most {Condition.PerNodeMax} conditions";
        }

        return isLimited && Conditions.ActiveCount >= Condition.PerClusterMax
            ? $"a cluster has at most {Condition.PerClusterMax} conditions"
            : null;
    }

    private EntryPayload.Opened Opening(NodeId node, Condition condition)
    {
        var boot = states.Appended.NodeBoots.GetValueOrDefault(node)?.Current ?? default;
        return new(node, boot, 0, EventKind.Condition, null, 0, null, []) { Condition = condition };
    }

    /// <summary>Proposes the incident that sets a condition; false if the log refuses it.</summary>
    public bool Set(NodeId node, Condition condition, LogIndex order = default) =>
        open(Opening(node, condition) with { Order = order });

    public bool Clear(ConditionRecord record, string by) =>
        log.Propose(new EntryPayload.ConditionChanged(record.Incident, record.Condition, true, by));
}
