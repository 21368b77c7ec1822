using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9 (c): a suspect is asked through three peers, or through all that its asker hears and has a road to.</summary>
/// <remarks>Fewer may all sit behind one cut.</remarks>
internal sealed class AskedThroughPeers(ProtocolOptions options, OpenRoads roads) : IOracle
{
    private const int PeersWanted = 3;

    private readonly ProcessTable<Asker> askers = new(static _ => new Asker());

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.BeatDecided | Topic.HelloDecided | Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (askers.See(sighting) is not { } here || sighting is not Sighting.Decided { Effect: Effect.Send send } sent)
        {
            return null;
        }

        if (send.Frame.Message is Message.Heartbeat beat)
        {
            here.Beat = (sent.Now, beat.Vector);
        }

        var (message, to) = send.SaidBy(sent.Node);
        var number = (message as Message.LifeProbe)?.Number;
        if (number != here.Number && here.Through.Count < here.Wanted)
        {
            return $"{sent.Node} asks a suspect through {here.Through.Count} of its peers, and could ask through {here.Wanted}";
        }

        // An older one only takes another road.
        if (number is { } fresh && here.Asked.Add(fresh))
        {
            (here.Number, here.Through, here.Wanted) = (fresh, default, Math.Min(PeersWanted, PeersOf(sent, to, here)));
        }

        if (number == here.Number && send.Link.Peer != to)
        {
            here.Through = here.Through.With(send.Link.Peer);
        }

        return null;
    }

    // By its own last heartbeat.
    private int PeersOf(Sighting.Decided asks, NodeId suspect, Asker here) =>
        here
            .Beat.Vector.Where(heard =>
                heard.AgoMs >= 0
                && asks.Now - here.Beat.At + TimeSpan.FromMilliseconds(heard.AgoMs + 1) < options.SilentAfter
            )
            .Select(heard => heard.Node)
            .Distinct()
            .Count(peer =>
                peer != suspect
                && peer != asks.Node
                && roads.HasRoad(asks.Node, peer, asks.At - (asks.Now - here.Beat.At) - Hearing.Blur)
            );

    private sealed class Asker
    {
        public (Instant At, EquatableArray<Heard> Vector) Beat { get; set; }

        public HashSet<ulong> Asked { get; } = [];

        /// <summary>Of its newest question.</summary>
        public ulong Number { get; set; }

        public NodeSet Through { get; set; }

        public int Wanted { get; set; }
    }
}
