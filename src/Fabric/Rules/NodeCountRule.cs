using ClusterRas.Fabric.Drafts;
using static ClusterRas.Fabric.Rules.TopologyRules;

namespace ClusterRas.Fabric.Rules;

/// <summary>At least one node, and no more than allowed; ids are not reused, so a small cluster may need all of them.</summary>
internal static class NodeCountRule
{
    /// <summary>Advice for a topology that is otherwise usable.</summary>
    public static void NoteTwoNodes(TopologyDraft draft, ProblemList problems)
    {
        if (draft.NodeCount == 2)
        {
            problems.Add(
                draft.NodesAt,
                TopologyProblemCode.TwoNodes,
                "a cluster of 2 nodes cannot survive the loss of its master",
                "at least 3 nodes",
                "add a third node"
            );
        }
    }

    public static void Check(TopologyDraft draft, ProblemList problems, int nodeCountMax)
    {
        var count = draft.NodeCount;
        if (count == 0 || count > nodeCountMax)
        {
            var canRaise = count > 0 && count <= Limits.NodeCountMax;
            problems.Add(
                draft.NodesAt,
                TopologyProblemCode.NodeCount,
                Invariant($"the topology has {count} nodes"),
                Invariant($"1 to {nodeCountMax}"),
                count == 0 ? "add a node"
                    : canRaise ? Invariant($"remove nodes, or raise --limit ({Limits.NodeCountMax} at most)")
                    : "remove nodes"
            );
        }
        else if (draft.HasEids && count > Limits.NodeCountDefaultMax)
        {
            problems.Add(
                draft.NodesAt,
                TopologyProblemCode.LargeCluster,
                Invariant($"the topology has {count} nodes"),
                Invariant($"{Limits.NodeCountDefaultMax} or fewer to suit every sysSentry edition"),
                "check that every node has the 32-node edition"
            );
        }

        // Where the nodes are too many, ids beyond the limit are the same mistake once more.
        var idMax = Math.Max(count, Limits.NodeCountMax) - 1;
        foreach (var node in draft.Nodes.Where(n => n.Id is { } id && (id.Value < 0 || id.Value > idMax)))
        {
            problems.Add(
                node.Id!.At,
                TopologyProblemCode.NodeId,
                Invariant($"{node.Owner}: id is {node.Id.Value}"),
                Invariant($"a whole number, 0 to {idMax}"),
                "write an unused id"
            );
        }
    }
}
