using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What an order on nodes changes in a given state, or why it is refused.</summary>
internal static class OrderRules
{
    /// <returns>The entry, which names the nodes that change, or those that the refusal is about.</returns>
    public static EntryPayload.Ordered Decide(ClusterState state, Topology members, Order order)
    {
        return Refusal(OrderRefusal.Removed, IsRemoved)
            ?? Refusal(OrderRefusal.Replaced, IsReplaced)
            ?? Refusal(OrderRefusal.TooManyLabels, HasTooManyLabels)
            ?? Refusal(OrderRefusal.TooManyHolds, HasTooManyHolds)
            ?? Refusal(OrderRefusal.TooManyNotes, node =>
                OutageOf(node) is { } one && OutageNoteRules.IsFull(one, order)
            )
            ?? Refusal(OrderRefusal.Quarantined, node =>
                order is Order.Remove { IsForced: false } && LosesQuarantine(node)
            )
            ?? new(Of(node => Changes(state, order, node) || GetsNotes(node)), OrderRefusal.None)
            {
                Quarantined = Of(LosesQuarantine).Nodes,
            };

        Order Of(Func<NodeId, bool> matches) => order with { Nodes = [.. order.Nodes.Where(matches)] };

        EntryPayload.Ordered? Refusal(OrderRefusal code, Func<NodeId, bool> applies) =>
            Of(applies) is { Nodes.Count: > 0 } refused ? new(refused, code) : null;

        // A removed member keeps its holds until they are released.
        bool IsRemoved(NodeId node) => !IsListed(state, members, node) && (node.IsAgent || order is not Order.Release);

        // The order names one quarantine or condition. That one has ended, but the same has been set again since.
        bool IsReplaced(NodeId node) =>
            order is Order.EndConditions end
            && end.Only != default
            && !Changes(state, order, node)
            && state.Conditions.ActiveOf(node).Any(record => end.Selects(record.Condition) && IsSame(end, record));

        // An empty subject selects every subject, but the condition of another disk does not replace the named one.
        bool IsSame(Order.EndConditions end, ConditionRecord active) =>
            end is Order.Release
            || state.Incidents.GetValueOrDefault(new(end.Only))?.Condition is not { } named
            || !end.Selects(named.Condition)
            || named.Condition.Key == active.Condition.Key;

        Outage? OutageOf(NodeId node) => order.Notes.Count > 0 ? new OutageFinder(state, members).Of(node) : null;

        bool GetsNotes(NodeId node) => OutageOf(node) is { } outage && OutageNoteRules.Changes(outage, order).Any();

        bool LosesQuarantine(NodeId node) => order is Order.Remove && state.Conditions.IsQuarantined(node);

        bool HasTooManyHolds(NodeId node) =>
            order is Order.Quarantine
            && Changes(state, order, node)
            && state.Conditions.HoldsOf(node).Count() >= QuarantineHolds.PerNodeMax;

        bool HasTooManyLabels(NodeId node) =>
            order is Order.Label label && label.Relabel(state.Agents.LabelsOf(node)).Count > NodeLabel.CountMax;
    }

    /// <summary>The node is a member or a listed agent, so it has not been removed.</summary>
    public static bool IsListed(ClusterState state, Topology members, NodeId node) =>
        state.Agents.Listed(node) is not null || members.FindNode(node) is not null;

    private static bool Changes(ClusterState state, Order order, NodeId node) =>
        order switch
        {
            Order.Quarantine quarantine => QuarantineHolds.IsNew(state, node, quarantine.Reason),
            Order.Remove => node.IsAgent,
            Order.Label label => state.Agents.LabelsOf(node) is var labels && label.Relabel(labels) != labels,
            Order.EndConditions end => state.Conditions.ActiveOf(node).Any(end.Ends),
            Order.Approve or Order.Revoke or Order.Annotate or Order.AnnotateOutages or Order.ChangeIssue => false,
        };
}
