using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>What problem sources often need from a status.</summary>
public static class StatusNames
{
    /// <summary>The name of the node whose status this is.</summary>
    public static string OwnName(this NodeStatus status) =>
        FormerNode.NameOf(status.Node, status.TopologyStatus.Topology, status.TopologyStatus.Former);

    /// <summary>The nodes that it hears, and itself.</summary>
    public static IEnumerable<TopologyNode> Reachable(this NodeStatus status) =>
        status.TopologyStatus.Topology.Nodes.Where(
            (_, at) => status.Health[at] is NodeHealth.Up or NodeHealth.Degraded
        );
}
