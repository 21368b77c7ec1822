using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>When each process first had a road to the present boot of a peer. Judges nothing.</summary>
/// <remarks>A frame is held by what it takes longer than the quickest of its road, so what a queue held of the very first is not to be seen (protocol.md 13).</remarks>
internal sealed class FirstContacts
{
    private readonly Dictionary<(NodeId Node, LinkId Link), (int Run, BootIdentity? Peer, TimeSpan At)> routes = [];

    /// <summary>What it must be shown.</summary>
    public static Topic Sees => Topic.Note | Topic.HelloTaken;

    public void Take(Sighting sighting, Chronicle chronicle)
    {
        LinkId? met = sighting switch
        {
            Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } } => up.Link,
            // A machine that loses its power closes nothing, and its next boot may come on a link that never went down.
            Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello, Link: var route } }
                when routes.TryGetValue((sighting.Node, route), out var before)
                    && before.Run == chronicle.Run(sighting.Node)
                    && hello.Boot.Id == chronicle.LastBoot(route.Peer)?.Boot.Id => route,
            _ => null,
        };
        if (met is { } link)
        {
            var (run, peer) = (chronicle.Run(sighting.Node), chronicle.LastBoot(link.Peer)?.Boot);
            if (!routes.TryGetValue((sighting.Node, link), out var known) || known.Run != run || known.Peer != peer)
            {
                routes[(sighting.Node, link)] = (run, peer, sighting.At);
            }
        }
    }

    /// <summary>For how long a queue had been filling when the present process of a node first had its newest road to a peer; zero: all are older.</summary>
    public TimeSpan FilledFor(Fault.Noise queue, NodeId node, NodeId peer, Chronicle chronicle) =>
        routes
            .Where(route =>
                route.Key.Node == node && route.Key.Link.Peer == peer && route.Value.Run == chronicle.Run(node)
            )
            .Select(route => route.Value.At - queue.At)
            .Where(after => after <= queue.For)
            .Append(TimeSpan.Zero)
            .Max();
}
