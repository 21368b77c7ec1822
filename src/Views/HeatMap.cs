using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Groups servers and agents by a label, for the console's overview.</summary>
public static class HeatMap
{
    internal const int GroupsMax = 1000;

    private const int DetailedMax = 64;
    private const int AttentionMax = 6;
    private const int KeysMax = 100;

    /// <exception cref="FormatException">The search or a fact is invalid.</exception>
    public static V1.GetHeatMapReply Of(NodeStatus status, V1.GetHeatMapRequest request, string ownVersion)
    {
        var query = new NodeQuery
        {
            Facts = [.. request.Facts.Distinct().Select(NodeFacts.Parse)],
            Search = Search.Parse(request.Search),
        };
        var (facts, mutes) = (new NodeFacts(status), new MuteMessages(status));
        var all = Array.ConvertAll(NodeQuery.Ordered(status.Nodes), node => new Cell(
            node.Name,
            node.Id,
            facts.Foremost(node.Id)
        ));
        var matching = query.Matching(status).Select(static node => node.Id).ToHashSet();
        var found = Array.FindAll(all, cell => matching.Contains(cell.Id));
        var keys = CommonKeys(status.Nodes, all);
        var by = keys.Contains(request.By) ? request.By : keys.FirstOrDefault("");
        var groups = found
            .GroupBy(cell => status.Nodes.LabelsOf(cell.Id).FirstOrDefault(label => label.Key == by).Value ?? "")
            .OrderBy(static group => (group.Min(RankOf), -group.Count(HasProblem)))
            .ThenBy(static group => group.Key, Comparer<string>.Create(NodeQuery.Compare))
            .ToList();
        var attention = Array.FindAll(all, cell => NeedsAttention(status, cell));
        return new()
        {
            By = by,
            Keys = { keys },
            Total = (uint)all.Length,
            Count = (uint)found.Length,
            Facts = { Enum.GetValues<NodeFact>().Select(CountOf) },
            Groups = { groups.Take(GroupsMax).Select(Group) },
            OmittedGroups = (uint)Math.Max(0, groups.Count - GroupsMax),
            Nodes = { found.Length <= DetailedMax ? found.Select(InDetail) : [] },
            Attention = { attention.OrderBy(RankOf).Take(AttentionMax).Select(InDetail) },
            AttentionCount = (uint)attention.Length,
        };

        V1.FactCount CountOf(NodeFact fact) =>
            new() { Fact = NodeFacts.WordOf(fact), Count = (uint)found.Count(cell => Has(cell, fact)) };

        // Most nodes are healthy, and so have no other fact.
        bool Has(Cell cell, NodeFact fact) =>
            cell.Fact == NodeFact.Healthy ? fact == cell.Fact : facts.Has(cell.Id, fact);

        V1.NodeView InDetail(Cell cell) =>
            NodeMessages.Of(status, status.Nodes.Listed(cell.Id)!, ownVersion, mutes, facts);
    }

    private static List<string> CommonKeys(SiteDirectory site, Cell[] all) =>
        [
            .. all.SelectMany(cell => site.LabelsOf(cell.Id))
                .CountBy(static label => label.Key)
                .OrderBy(static key => (key.Key != NodeLabel.Rack, -key.Value))
                .Select(static key => key.Key)
                .Take(KeysMax),
        ];

    /// <summary>A node that only the scheduler keeps out of service ranks with the warnings.</summary>
    private static int RankOf(Cell cell) => (int)(cell.Fact == NodeFact.Out ? NodeFact.Warning : cell.Fact);

    private static bool HasProblem(Cell cell) => RankOf(cell) < (int)NodeFact.Maintenance;

    /// <summary>Open failures have their own list. Without a quorum every node is unknown, which singles out none.</summary>
    private static bool NeedsAttention(NodeStatus status, Cell cell) =>
        HasProblem(cell)
        && status.State.OpenFatal(cell.Id) is null
        && cell.Fact != NodeFact.Out
        && (cell.Fact != NodeFact.Unknown || status.StateOf(cell.Id) != NodeState.Up);

    private static V1.HeatGroup Group(IGrouping<string, Cell> group) =>
        new()
        {
            Name = group.Key,
            Nodes = { group.Select(static cell => cell.Name) },
            Cells = string.Concat(group.Select(static cell => (char)('0' + (int)cell.Fact))),
        };

    private sealed record Cell(string Name, NodeId Id, NodeFact Fact);
}
