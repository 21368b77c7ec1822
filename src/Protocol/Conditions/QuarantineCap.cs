using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Limits automatic quarantine, so that one bad kernel cannot take every node out of service.</summary>
public static class QuarantineCap
{
    /// <summary>How many nodes may be in automatic quarantine at once.</summary>
    public static int Of(IncidentBook book, Topology topology)
    {
        var count = topology.Nodes.Length + book.Agents.Active.Count;
        return Math.Max(1, count * topology.Tuning[ClusterOption.QuarantineMaxPercent] / 100);
    }

    /// <summary>The nodes that have failed often enough, but stay out of quarantine because of the cap.</summary>
    public static IReadOnlyList<NodeId> Spared(IncidentBook book, Topology topology, long nowUnixMs) =>
        !QuarantineRule.IsEnabled(topology.Tuning) || Used(book.Conditions) < Of(book, topology)
            ? []
            :
            [
                .. topology
                    .Nodes.Select(static node => node.Id)
                    .Concat(book.Agents.Active.Keys)
                    .Where(node => QuarantineRule.Reason(book, topology.Tuning, node, nowUnixMs) is not null),
            ];

    /// <summary>An operator's quarantine neither counts nor is limited.</summary>
    internal static int Used(ConditionIndex conditions) =>
        conditions.Active.Count(static record => record is { Condition.Type: Condition.Quarantine, IsOrdered: false });
}
