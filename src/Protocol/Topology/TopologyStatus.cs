using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The topology version that a peer reported in its last heartbeat.</summary>
public readonly record struct PeerTopologyVersion(NodeId Node, long Version);

/// <summary>The topology that a node runs with.</summary>
/// <param name="Version">How many changes have been applied. 0 is the topology that the cluster started with.</param>
/// <param name="Former">Nodes that have been removed.</param>
/// <param name="Peers">The versions of the peers that this process has heard, ordered by node.</param>
public sealed record TopologyStatus(
    Topology Topology,
    long Version,
    EquatableArray<FormerNode> Former,
    EquatableArray<PeerTopologyVersion> Peers
);
