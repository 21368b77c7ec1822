using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What an order changes in a given state, or why it is refused.</summary>
internal static class OrderRules
{
    /// <returns>The entry, which names the nodes that change, or those that the refusal is about.</returns>
    public static EntryPayload.Ordered Decide(ClusterState state, Topology members, Order order)
    {
        return Refusal(OrderRefusal.Removed, node => !IsListed(state, members, node))
            ?? Refusal(OrderRefusal.Replaced, IsReplaced)
            ?? Refusal(OrderRefusal.TooManyLabels, HasTooManyLabels)
            ?? Refusal(OrderRefusal.Quarantined, node => !order.IsForced && LosesQuarantine(node))
            ?? new(Of(node => Changes(state, order, node)), OrderRefusal.None)
            {
                Quarantined = Of(LosesQuarantine).Nodes,
            };

        Order Of(Func<NodeId, bool> matches) => order with { Nodes = [.. order.Nodes.Where(matches)] };

        EntryPayload.Ordered? Refusal(OrderRefusal code, Func<NodeId, bool> applies) =>
            Of(applies) is { Nodes.Count: > 0 } refused ? new(refused, code) : null;

        // The order names one quarantine or condition. That one has ended, but another that matches has been set since.
        bool IsReplaced(NodeId node) =>
            order.Only != default
            && !Changes(state, order, node)
            && state.Conditions.ActiveOf(node).Any(record => order.Selects(record.Condition));

        bool LosesQuarantine(NodeId node) => order.Kind == OrderKind.Remove && state.Conditions.IsQuarantined(node);

        bool HasTooManyLabels(NodeId node) =>
            order.Kind == OrderKind.Label && order.Relabel(state.Agents.LabelsOf(node)).Count > NodeLabel.CountMax;
    }

    /// <summary>The node is a member or a listed agent, so it has not been removed.</summary>
    public static bool IsListed(ClusterState state, Topology members, NodeId node) =>
        state.Agents.Listed(node) is not null || members.FindNode(node) is not null;

    private static bool Changes(ClusterState state, Order order, NodeId node) =>
        order.Kind switch
        {
            OrderKind.Quarantine => !state.Conditions.IsQuarantined(node),
            OrderKind.Remove => node.IsAgent,
            OrderKind.Label => state.Agents.LabelsOf(node) is var labels && order.Relabel(labels) != labels,
            _ => state.Conditions.ActiveOf(node).Any(order.Ends),
        };
}
