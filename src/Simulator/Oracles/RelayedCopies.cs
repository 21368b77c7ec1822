using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Of the copies of a message that peers pass on, the first that a process takes counts, also where that one is dropped. Judges nothing.</summary>
internal sealed class RelayedCopies : IRegister
{
    private readonly ProcessTable<HashSet<(NodeId Origin, ulong Sequence)>> taken = new(static _ => []);
    private Sighting? repeated;

    /// <summary>This input, the last that was seen, is one that does not count.</summary>
    public bool IsRepeated(Sighting.Took took) => ReferenceEquals(took, repeated);

    /// <summary>What this input says to the node that takes it; null: no message, one for another node, or a copy that does not count.</summary>
    public Message? NewsIn(Sighting.Took took) =>
        took.Input is Input.Arrived arrived && !IsRepeated(took) ? arrived.HeardBy(took.Node).Message : null;

    public void See(Sighting sighting)
    {
        if (
            taken.See(sighting) is { } here
            && sighting is Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Relayed copy } }
            && !here.Add((copy.Origin, copy.Sequence))
        )
        {
            repeated = sighting;
        }
    }
}
