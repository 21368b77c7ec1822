using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A node is quarantined while it has a hold. Each hold is a condition of its own, so that it can end without the others.</summary>
public static class QuarantineHolds
{
    /// <summary>The most holds of one node.</summary>
    public const int PerNodeMax = 8;

    /// <summary>Who ordered a hold. Its reason is "by NAME" or "by NAME: WHY".</summary>
    public static string AuthorOf(ConditionRecord hold) => hold.Condition.Reason.Split(": ", 2)[0].Split(' ', 2)[^1];

    /// <summary>Whether an order with this reason adds a hold. The reason names its author, so a script that runs twice holds a node once.</summary>
    internal static bool IsNew(ClusterState state, NodeId node, string reason) =>
        !state
            .Conditions.HoldsOf(node)
            .Any(hold => hold.Condition.Reason == reason || state.FeatureLevel < FeatureLevels.SeveralHolds);

    /// <summary>The condition for an operator's order. A further hold gets a subject, because a node's conditions need distinct keys.</summary>
    internal static Condition For(ConditionIndex conditions, NodeId node, string reason, LogIndex order) =>
        Condition.OfQuarantine(reason) with
        {
            Subject = conditions.IsQuarantined(node) ? $"order {order.Value}" : "",
        };

    /// <summary>The holds that a finished release has ended, as far as the state retains them.</summary>
    /// <param name="index">That of the order's entry.</param>
    public static IEnumerable<ConditionRecord> EndedBy(
        ConditionIndex conditions,
        Order.Release order,
        LogIndex index
    ) =>
        from node in order.Nodes
        from hold in conditions.HistoryOf(node)
        where order.Ends(hold) && !hold.IsActive
        where hold.Incident.Index.Value < index.Value && index.Value < hold.Index.Value
        select hold;
}
