using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Nodes and the summary of the agents in the API.</summary>
internal static class NodeMessages
{
    public static V1.NodeView Of(NodeStatus status, TopologyNode node)
    {
        var view = new V1.NodeView
        {
            Name = node.Name,
            Id = (uint)node.Id.Value,
            Role = node.Id.IsAgent ? V1.NodeRole.Agent : V1.NodeRole.Server,
            State = (V1.NodeState)status.StateOf(node.Id),
            Addresses = { node.Dies.Select(static die => die.Grpc.ToString()) },
            Kernel = NodeQuery.KernelOf(status, node.Id),
            PanicReporting = (V1.PanicReportingState)status.PanicReporting.Of(node.Id),
            Labels =
            {
                status
                    .Book.Agents.LabelsOf(node.Id)
                    .Select(static label => new V1.NodeLabel { Key = label.Key, Value = label.Value }),
            },
            Conditions = { status.Book.Conditions.ActiveOf(node.Id).Select(ConditionMessages.Of) },
            Quarantined = status.Book.Conditions.IsQuarantined(node.Id),
            Life = status.Book.Lives.TryGetValue(node.Id, out var lives) ? StatusView.Of(lives.Current) : null,
        };
        if (status.Book.OpenFatal(node.Id) is { } open)
        {
            view.OpenIncident = (ulong)open.Id.Index.Value;
        }

        return view;
    }

    public static V1.NodeGroup Of(AgentGroup<NodeState> group) =>
        new()
        {
            State = (V1.NodeState)group.State,
            Count = (uint)group.Count,
            Hosts = group.Hosts,
        };

    /// <summary>Null: the cluster has no agents and takes none.</summary>
    public static V1.AgentsView? Agents(NodeStatus status) =>
        AgentSummary.Of(status) is { } agents
            ? new()
            {
                Count = (uint)agents.Count,
                States = { agents.States.Select(Of) },
                PanicReporting = { agents.PanicReporting.Select(Of) },
            }
            : null;

    private static V1.PanicReportingGroup Of(AgentGroup<PanicReportingState> group)
    {
        var view = PanicReportingPicture.OfAgents(group.State);
        return new()
        {
            PanicReporting = new()
            {
                State = (V1.PanicReportingState)group.State,
                Reason = view.Reason,
                Fix = view.Fix,
            },
            Count = (uint)group.Count,
            Hosts = group.Hosts,
        };
    }
}
