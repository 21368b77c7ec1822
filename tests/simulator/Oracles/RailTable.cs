using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Oracles;

/// <summary>One value for each rail of each peer of one process: what is looked up at every frame.</summary>
internal sealed class RailTable<T>
{
    private readonly T?[] values = new T?[Limits.NodeCountMax * Limits.DieCountMax];

    /// <summary>The default, where nothing was set.</summary>
    public ref T? this[LinkId link] => ref this[link.Peer, link.Die];

    /// <summary>The default, where nothing was set.</summary>
    public ref T? this[NodeId peer, Die die] => ref values[(peer.Value * Limits.DieCountMax) + die.Value];

    /// <summary>All rails of a peer.</summary>
    public Span<T?> Of(NodeId peer) => values.AsSpan(peer.Value * Limits.DieCountMax, Limits.DieCountMax);
}
