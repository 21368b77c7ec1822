using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>A node's colour on the heat map: the first that applies. heatmap.js has the same order.</summary>
internal enum NodeHeat
{
    Down,
    Quarantined,
    Critical,
    Warning,
    Unknown,
    Maintenance,
    Healthy,

    /// <summary>Powered off as planned.</summary>
    Off,
}

/// <summary>The nodes that share a rack or a label's value.</summary>
/// <param name="Name">Empty: those that have none.</param>
/// <param name="Cells">For each node, the digit of its <see cref="NodeHeat"/>.</param>
public sealed record SiteGroup(string Name, IReadOnlyList<string> Nodes, string Cells);

/// <summary>The overview's heat map.</summary>
/// <param name="By">The label that forms the groups; empty: no node has a label or a rack.</param>
/// <param name="Counts">The matching nodes, by <see cref="NodeHeat"/>.</param>
/// <param name="Groups">The worst first.</param>
/// <param name="Nodes">The matching nodes in detail, if they are few.</param>
/// <param name="Attention">The worst nodes that have a problem but no open failure, whatever the search.</param>
public sealed record SiteView(
    string By,
    IReadOnlyList<string> Keys,
    int Total,
    IReadOnlyList<int> Counts,
    IReadOnlyList<SiteGroup> Groups,
    int OmittedGroups,
    IReadOnlyList<NodeRow> Nodes,
    IReadOnlyList<NodeRow> Attention,
    int AttentionCount
);

/// <summary>Groups servers and agents for the heat map.</summary>
internal static class SitePicture
{
    public const int GroupsMax = 1000;

    private const string Rack = "rack";
    private const int DetailedMax = 64;
    private const int AttentionMax = 6;
    private const int KeysMax = 100;

    /// <param name="by">A label's key. If no node has it: the rack, or else the most common label.</param>
    /// <exception cref="FormatException">The search is invalid.</exception>
    public static SiteView Of(NodeStatus status, string by, string search, long nowUnixMs)
    {
        var maintenance = new MaintenanceWindows(status, nowUnixMs);
        var absences = new PlannedAbsences(status, nowUnixMs);
        var all = NodeQuery
            .Ordered(status.Nodes)
            .Select(node => Describe(status, node.Name, node.Id, maintenance, absences))
            .ToList();
        var keys = all.SelectMany(static node => node.Labels)
            .CountBy(static label => label.Key)
            .OrderBy(static key => (key.Key != Rack, -key.Value))
            .Select(static key => key.Key)
            .Take(KeysMax)
            .ToList();
        by = keys.Contains(by) ? by : keys.FirstOrDefault("");
        var found = all.FindAll(SiteSearch.Parse(search, status));
        var groups = found
            .GroupBy(node => node.Label(by))
            .OrderBy(static group => (group.Min(static node => (int)node.Heat), -group.Count(HasProblem)))
            .ThenBy(static group => group.Key, Comparer<string>.Create(NodeQuery.Compare))
            .ToList();
        var attention = all.FindAll(node => HasProblem(node) && status.Book.OpenFatal(node.Id) is null);
        return new(
            by,
            keys,
            all.Count,
            [.. Enum.GetValues<NodeHeat>().Select(heat => found.Count(node => node.Heat == heat))],
            [.. groups.Take(GroupsMax).Select(Group)],
            Math.Max(0, groups.Count - GroupsMax),
            found.Count <= DetailedMax ? found.ConvertAll(Row) : [],
            [.. attention.OrderBy(static node => node.Heat).Take(AttentionMax).Select(Row)],
            attention.Count
        );

        NodeRow Row(SiteNode node) => NodesPicture.Row(status, status.Nodes.Listed(node.Id)!, maintenance);
    }

    private static bool HasProblem(SiteNode node) => node.Heat <= NodeHeat.Unknown;

    private static SiteGroup Group(IGrouping<string, SiteNode> group) =>
        new(
            group.Key,
            [.. group.Select(static node => node.Name)],
            string.Concat(group.Select(static node => (char)('0' + (int)node.Heat)))
        );

    private static SiteNode Describe(
        NodeStatus status,
        string name,
        NodeId id,
        MaintenanceWindows maintenance,
        PlannedAbsences absences
    )
    {
        var (state, labels) = (status.StateOf(id), status.Nodes.LabelsOf(id));
        var reporting = PanicReportingPicture.Of(status, id).Level;
        var heat = (state, status.Book.Conditions.SeverityOf(id)) switch
        {
            // Without its rasd, a node may well be running.
            (not NodeState.AgentDown, _) when state.Severity() == Level.Bad => NodeHeat.Down,
            (_, ConditionSeverity.Critical) => status.Book.Conditions.IsQuarantined(id)
                ? NodeHeat.Quarantined
                : NodeHeat.Critical,
            (NodeState.Degraded or NodeState.AgentDown, _) or (_, ConditionSeverity.Warning) => NodeHeat.Warning,
            (NodeState.Off or NodeState.ShuttingDown, _) => absences.Covers(id, state)
                ? NodeHeat.Off
                : NodeHeat.Warning,
            (NodeState.NeverJoined, _) => absences.Covers(id, state) ? NodeHeat.Maintenance : NodeHeat.Unknown,
            (NodeState.Unknown, _) => NodeHeat.Unknown,
            _ when reporting is Level.Weak or Level.Bad => NodeHeat.Warning,
            _ => maintenance.Of(id) is null ? NodeHeat.Healthy : NodeHeat.Maintenance,
        };
        return new(name, id, state, heat, labels);
    }
}

/// <summary>A node as the heat map sees it.</summary>
internal sealed record SiteNode(
    string Name,
    NodeId Id,
    NodeState State,
    NodeHeat Heat,
    EquatableArray<NodeLabel> Labels
)
{
    /// <summary>Empty: it has no such label.</summary>
    public string Label(string key) =>
        Labels.Where(label => label.Key == key).Select(static label => label.Value).FirstOrDefault("");
}
