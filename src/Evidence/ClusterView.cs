using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>What a collector may know of the cluster at one instant. Immutable.</summary>
/// <param name="At">When it was true, on this node's clock.</param>
/// <param name="Node">The node that the collector runs on.</param>
/// <param name="Boot">That node's boot.</param>
/// <param name="Master">Null: none is known.</param>
/// <param name="Nodes">The monitored nodes.</param>
/// <param name="State">Their committed incidents and boots.</param>
public sealed record ClusterView(
    Instant At,
    NodeId Node,
    BootIdentity Boot,
    NodeId? Master,
    INodeDirectory Nodes,
    ClusterState State
)
{
    /// <summary>An agent's <see cref="State"/> does not show it.</summary>
    public HistoryId History { get; init; } = HistoryId.Of(State);

    private NodeStatus? Status { get; init; }

    /// <summary>This node and the cluster members that it hears. Only members can run a job for another node.</summary>
    public IEnumerable<TopologyNode> LiveMembers =>
        Status?.TopologyStatus.Topology.Nodes.Where(node => node.Id == Node || IsHeard(node.Id)) ?? [];

    /// <summary>The view of a cluster member.</summary>
    public static ClusterView Of(NodeStatus status) =>
        new(status.At, status.Node, status.Boot, status.Master, status.Nodes, status.State) { Status = status };

    /// <summary>How a node looks from here.</summary>
    public NodeHealth HealthOf(NodeId node) => Status?.HealthOf(node) ?? default;

    /// <summary>The node is heard on at least one rail.</summary>
    public bool IsHeard(NodeId node) => HealthOf(node) is NodeHealth.Up or NodeHealth.Degraded;

    /// <summary>The boot of a node that is heard and has no open failure; null: it is not healthy.</summary>
    internal BootId? HealthyBoot(NodeId node) =>
        IsHeard(node) && State.OpenFatal(node) is not { IsDrill: false }
            ? State.NodeBoots.GetValueOrDefault(node)?.Current.Id
            : null;

    /// <summary>When the node was last heard here; null: not by this process.</summary>
    public Instant? HeardAt(NodeId node) => At - Status?.HeardAgo(node);
}
