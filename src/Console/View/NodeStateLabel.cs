using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The label <c>state</c> of <c>clusterras_node_state</c>. Sites' alert rules match its values, so they do not change.</summary>
internal static class NodeStateLabel
{
    private static readonly TimeSpan RejoinedFor = TimeSpan.FromMinutes(10);

    public static string Of(NodeStatus status, NodeId node, NodeHealth health)
    {
        if (status.StateOf(node) is (NodeState.Off or NodeState.ShuttingDown) and var off)
        {
            return Views.EnumNames.Text(off);
        }

        if (status.State.OpenFatal(node) is { } open)
        {
            return open.IsFailureReported ? "told" : "silent";
        }

        return health switch
        {
            _ when status.State.Group.IsStopping(node) => "stopping",
            NodeHealth.Up => HasRejoined(status, node) ? "rejoined" : "up",
            NodeHealth.Degraded => "degraded",
            NodeHealth.AgentDown => "agent down",
            NodeHealth.Unheard => "unheard",
            _ => "unknown",
        };
    }

    private static bool HasRejoined(NodeStatus status, NodeId node) =>
        status.State.NodeBoots.TryGetValue(node, out var boots)
        && boots.Previous is not null
        && status.At - boots.JoinedAt <= RejoinedFor
        && status
            .State.FatalIncidentsOf(node)
            .Any(incident => incident.Closed == CloseReason.Rebooted && incident.ClosedAt == boots.CurrentIndex);
}
