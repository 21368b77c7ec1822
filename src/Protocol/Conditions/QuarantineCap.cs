using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Limits automatic quarantine, so that one bad kernel cannot take every node out of service.</summary>
public static class QuarantineCap
{
    /// <summary>How many nodes may be in automatic quarantine at once.</summary>
    public static int Of(ClusterState state, Topology topology)
    {
        var count = topology.Nodes.Length + state.Agents.Active.Count;
        return Math.Max(1, count * topology.Tuning[ClusterOption.QuarantineMaxPercent] / 100);
    }

    /// <summary>The nodes that are due for quarantine, but stay out of quarantine because of the cap.</summary>
    public static IReadOnlyList<NodeId> Spared(ClusterState state, Topology topology, long nowUnixMs) =>
        !QuarantineRule.IsEnabled(topology.Tuning) || Used(state.Conditions) < Of(state, topology)
            ? []
            :
            [
                .. topology
                    .Nodes.Select(static node => node.Id)
                    .Concat(state.Agents.Active.Keys)
                    .Where(node => QuarantineRule.Reason(state, topology.Tuning, node, nowUnixMs) is not null),
            ];

    /// <summary>
    /// Counts the automatic quarantines. Those that an operator ordered neither count towards the cap nor are limited by it.
    /// </summary>
    internal static int Used(ConditionIndex conditions) =>
        conditions.Active.Count(static record => record is { Condition.Type: Condition.Quarantine, IsOrdered: false });
}
