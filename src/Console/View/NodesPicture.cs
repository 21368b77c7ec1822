using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>How many nodes are in one state.</summary>
/// <param name="Hosts">A host list that may be cut; empty: not listed.</param>
public sealed record NodeGroupView(string State, Level Level, int Count, string Hosts);

/// <summary>The overview's summary of the agents.</summary>
/// <param name="PanicReporting">Of the running agents only.</param>
public sealed record AgentsView(
    int Count,
    IReadOnlyList<NodeGroupView> States,
    IReadOnlyList<NodeGroupView> PanicReporting
)
{
    /// <summary>The coverage line of <c>rasctl status</c>.</summary>
    public string Coverage { get; init; } = "";
}

/// <summary>One row of the node list.</summary>
/// <param name="Role">server or agent.</param>
/// <param name="Labels">Each is KEY=VALUE.</param>
public sealed record NodeRow(
    string Name,
    string Role,
    string State,
    Level Level,
    IReadOnlyList<string> Addresses,
    string Kernel,
    string PanicReporting,
    IReadOnlyList<string> Labels,
    long? OpenIncident
)
{
    /// <summary>It stays out of service until an operator releases it.</summary>
    public bool Quarantined { get; init; }

    /// <summary>The active ones, worst first.</summary>
    public IReadOnlyList<ConditionRow> Conditions { get; init; } = [];

    /// <summary>Null: it is not in maintenance.</summary>
    public MaintenanceView? Maintenance { get; init; }

    /// <summary>What mutes other than maintenance suppress: "all", or kinds separated by commas; empty: nothing.</summary>
    public string Muted { get; init; } = "";
}

/// <summary>One page of the node list.</summary>
/// <param name="States">The matching nodes of all pages.</param>
public sealed record NodesView(IReadOnlyList<NodeRow> Nodes, bool More, IReadOnlyList<NodeGroupView> States);

/// <summary>The node list and the summary of the agents, for the console.</summary>
public static class NodesPicture
{
    /// <summary>One page.</summary>
    public static NodesView Of(NodeStatus status, NodeQuery query)
    {
        var page = query.Run(status);
        var maintenance = new MaintenanceWindows(status, ClusterTime.UnixMs);
        return new(
            [.. page.Nodes.Select(node => Row(status, node, maintenance))],
            page.More,
            [.. page.Counts.Select(static group => Group(new(group.State, group.Count, "")))]
        );
    }

    internal static AgentsView? Agents(NodeStatus status) =>
        AgentSummary.Of(status) is { } agents
            ? new(
                agents.Count,
                [.. agents.States.Select(Group)],
                [
                    .. from same in agents.PanicReporting
                    let view = PanicReportingPicture.OfAgents(same.State)
                    select new NodeGroupView(view.State, view.Level, same.Count, same.Hosts),
                ]
            )
            {
                Coverage = Views.Coverage.Line(Views.Coverage.Of(status)),
            }
            : null;

    private static NodeGroupView Group(AgentGroup<NodeState> group) =>
        new(group.State.Name(), group.State.Severity(), group.Count, group.Hosts);

    public static NodeRow Row(NodeStatus status, TopologyNode node, MaintenanceWindows maintenance)
    {
        var state = status.StateOf(node.Id);
        return new(
            node.Name,
            node.Id.IsAgent ? "agent" : "server",
            state.Name(),
            state.Severity(),
            [.. node.Dies.Select(static die => die.Grpc.ToString())],
            NodeQuery.KernelOf(status, node.Id),
            PanicReportingPicture.Of(status, node.Id).State,
            [.. status.Nodes.LabelsOf(node.Id).Select(static label => label.ToString())],
            status.Book.OpenFatal(node.Id)?.Id.Index.Value
        )
        {
            Quarantined = status.Book.Conditions.IsQuarantined(node.Id),
            Conditions = ConditionRow.ActiveOf(status.Book, node.Id),
            Maintenance = maintenance.Of(node.Id),
            Muted = maintenance.MutedOf(node.Id),
        };
    }
}
