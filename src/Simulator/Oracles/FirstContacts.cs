using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>When each process first had a road to the present boot of a peer. Judges nothing.</summary>
/// <remarks>A frame is held by what it takes longer than the quickest of its road, so what a queue held of the very first is not to be seen (protocol.md 13).</remarks>
internal sealed class FirstContacts
{
    private readonly Dictionary<(NodeId Node, LinkId Link), (int Run, Life? Peer, TimeSpan At)> roads = [];

    /// <summary>Needs <see cref="Topic.Note"/>.</summary>
    public void Take(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkUp up } })
        {
            var (run, peer) = (chronicle.Run(sighting.Node), chronicle.LastBoot(up.Link.Peer)?.Life);
            if (!roads.TryGetValue((sighting.Node, up.Link), out var known) || known.Run != run || known.Peer != peer)
            {
                roads[(sighting.Node, up.Link)] = (run, peer, sighting.At);
            }
        }
    }

    /// <summary>For how long a queue had been filling when the present process of a node first had its newest road to a peer; zero: all are older.</summary>
    public TimeSpan FilledFor(Fault.Noise queue, NodeId node, NodeId peer, Chronicle chronicle) =>
        roads
            .Where(road => road.Key.Node == node && road.Key.Link.Peer == peer && road.Value.Run == chronicle.Run(node))
            .Select(road => road.Value.At - queue.At)
            .Where(after => after <= queue.For)
            .Append(TimeSpan.Zero)
            .Max();
}
