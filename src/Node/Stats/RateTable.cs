using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Tallies by kernel or by model, and within each by node. The empty name stands for unknown.</summary>
internal sealed class RateTable
{
    private readonly Dictionary<string, Group> groups = [];

    public void Add(string name, NodeId node, Tally tally, long seenUnixMs)
    {
        var group = CollectionsMarshal.GetValueRefOrAddDefault(groups, name, out _) ??= new();
        CollectionsMarshal.GetValueRefOrAddDefault(group.Nodes, node, out _) += tally;
        group.Total += tally;
        group.FirstSeen = Math.Min(group.FirstSeen, seenUnixMs);
    }

    /// <summary>The nodes that fail more often than the others of their groups, or of the site if they are alone in one.</summary>
    public HashSet<NodeId> OutlierNodes()
    {
        var nodes = new Dictionary<NodeId, (int Failures, double Expected, int Total)>();
        var site = Tally.Sum(groups.Values.Select(static group => group.Total));
        foreach (var (name, group) in groups)
        {
            var peers = name.Length > 0 && group.Nodes.Count > 1 ? group.Total : site;
            foreach (var (node, tally) in group.Nodes)
            {
                ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(nodes, node, out _);
                sum.Failures += tally.Failures;
                sum.Expected += peers.ExpectedOf(tally);
                sum.Total = Math.Min(site.Failures, sum.Total + peers.Failures);
            }
        }

        return
        [
            .. from node in nodes
            where Outliers.StandsOut(node.Value.Failures, node.Value.Expected, node.Value.Total, nodes.Count)
            select node.Key,
        ];
    }

    /// <summary>Outliers first, then by failures.</summary>
    /// <param name="badNodes">These do not make their group an outlier.</param>
    public IEnumerable<V1.GroupStats> Rows(HashSet<NodeId> badNodes, Func<NodeId, string> nameOf)
    {
        var all = Tally.Sum(groups.Where(static group => group.Key.Length > 0).SelectMany(group => Usual(group.Value)));
        return groups
            .Select(group => Row(group.Key, group.Value))
            .OrderByDescending(static row => (row.Outlier, row.Failures, row.NodeDays))
            .ThenBy(static row => row.Name, StringComparer.Ordinal);

        IEnumerable<Tally> Usual(Group group) =>
            group.Nodes.Where(node => !badNodes.Contains(node.Key)).Select(static node => node.Value);

        V1.GroupStats Row(string name, Group group)
        {
            var usual = Tally.Sum(Usual(group));
            var (worst, ofWorst) = group.Nodes.MaxBy(static node => (node.Value.Failures, -node.Key.Value));
            return new()
            {
                Name = name,
                Failures = group.Total.Failures,
                NodeDays = group.Total.NodeDays,
                Nodes = group.Nodes.Count,
                FailedNodes = group.Nodes.Values.Count(static node => node.Failures > 0),
                WorstNode = ofWorst.Failures > 0 ? nameOf(worst) : "",
                WorstNodeFailures = ofWorst.Failures,
                FirstSeenUnixMs = group.FirstSeen,
                Outlier =
                    name.Length > 0
                    && Usual(group).Count(static node => node.Failures > 0) >= Outliers.FailuresMin
                    && Outliers.StandsOut(usual.Failures, all.ExpectedOf(usual), all.Failures, groups.Count),
            };
        }
    }

    private sealed class Group
    {
        public Dictionary<NodeId, Tally> Nodes { get; } = [];

        public Tally Total { get; set; }

        public long FirstSeen { get; set; } = long.MaxValue;
    }
}
