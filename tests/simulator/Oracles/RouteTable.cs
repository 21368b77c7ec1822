using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Oracles;

/// <summary>One value for each road from a node to another: what an oracle looks up at every frame.</summary>
internal sealed class RouteTable<T>
{
    private const int RoutesOfNode = Limits.NodeCountMax * Limits.DieCountMax;
    private readonly T?[] values = new T?[Limits.NodeCountMax * RoutesOfNode];

    /// <summary>The default, where nothing was set.</summary>
    public ref T? this[NodeId node, LinkId link] => ref this[node, link.Peer, link.Die];

    /// <summary>The default, where nothing was set.</summary>
    public ref T? this[NodeId node, NodeId peer, Die die] =>
        ref values[(node.Value * RoutesOfNode) + (peer.Value * Limits.DieCountMax) + die.Value];

    /// <summary>Forgets all roads of a node.</summary>
    public void Clear(NodeId node) => Array.Clear(values, node.Value * RoutesOfNode, RoutesOfNode);
}
