using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, what it stands on: the rails to a peer take turns with the heartbeats only while that peer hears all of them.</summary>
/// <remarks>Else it hears every other beat, and is one lost frame nearer to calling silent who lives.</remarks>
internal sealed class RailsInTurn(ProtocolOptions options) : IOracle
{
    private readonly double heardWithinMs = options.RailSilentAfter.TotalMilliseconds;
    private readonly RoadTable<Die?> missed = new();

    public string Name => "S9";

    public Topic Sees => Topic.BeatTaken | Topic.BeatDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started when chronicle.Shape.DieCount > 1:
                missed.Clear(sighting.Node);
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Heartbeat beat } arrived }
                when chronicle.Shape.DieCount > 1 && arrived.Link.Peer != sighting.Node:
                missed[sighting.Node, arrived.Link.Peer, default] = MissedBy(beat.Vector, sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped dropped } }:
                missed[sighting.Node, dropped.Link.Peer, default] = null;
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.Heartbeat { TakesTurns: true } } send
            }:
                return missed[sighting.Node, send.Link.Peer, default] is { } rail
                    ? $"{sighting.Node} has its rails to {send.Link.Peer} take turns, which has said that it does not hear it on {rail}"
                    : null;
            default:
                return null;
        }
    }

    private Die? MissedBy(EquatableArray<Heard> vector, NodeId node)
    {
        foreach (ref readonly var heard in vector.AsSpan())
        {
            if (heard.Node == node && (heard.AgoMs < 0 || heard.AgoMs > heardWithinMs))
            {
                return heard.Die;
            }
        }

        return null;
    }
}
