using System.Runtime.CompilerServices;
using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Oracles;

/// <summary>What an oracle keeps of each agent's process, from its start to its stop: the next one has a clock, links and a memory of its own.</summary>
/// <param name="begin">What is known of one that starts.</param>
internal sealed class ProcessTable<T>(Func<Sighting.Started, T> begin)
    where T : class
{
    private readonly T?[] processes = new T?[Limits.NodeCountMax];

    /// <summary>Null: none runs there.</summary>
    public T? Of(NodeId node) => processes[node.Value];

    /// <summary>Takes a sighting.</summary>
    /// <returns>What is kept of the process that does this; null: it starts or ends, or there is none.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public T? See(Sighting sighting) =>
        sighting is Sighting.Started or Sighting.Stopped ? Replace(sighting) : Of(sighting.Node);

    private T? Replace(Sighting sighting)
    {
        processes[sighting.Node.Value] = sighting is Sighting.Started started ? begin(started) : null;
        return null;
    }
}
