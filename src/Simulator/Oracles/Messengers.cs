using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, where roads are cut: who is given a message for another passes it on over every rail, and who is asked whether it lives says so at once, the way
/// that the question came.</summary>
internal sealed class Messengers(OpenRoads roads, RelayedCopies copies) : IOracle
{
    private readonly NodeTable<(Func<string> What, Func<Effect.Send, bool> IsDone)> owed = new();

    public string Name => "L2";

    public IReadOnlyList<IRegister> Reads { get; } = [roads, copies];

    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started or Sighting.Stopped:
                owed.Remove(sighting.Node);
                return null;
            case Sighting.Took took:
                var left = owed.Remove(took.Node, out var missing) ? $"{took.Node} {missing.What()}" : null;
                if (took is { IsRoutine: false, Input: Input.Arrived arrived } && WhatIsOwed(took, arrived) is { } now)
                {
                    owed[took.Node] = now;
                }

                return left;
            case Sighting.Decided { Effect: Effect.Send send }:
                if (owed.TryGetValue(sighting.Node, out var due) && due.IsDone(send))
                {
                    owed.Remove(sighting.Node);
                }

                return
                    send.Frame.Message is Message.Relayed { HopsLeft: < 1 } given
                    && given.Origin == sighting.Node
                    && given.Destination != send.Link.Peer
                    ? $"{sighting.Node} gives {send.Link.Peer} a message for {given.Destination}, and does not let it pass it on"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                owed.Remove(sighting.Node);
                return null;
            default:
                return null;
        }
    }

    private (Func<string> What, Func<Effect.Send, bool> IsDone)? WhatIsOwed(Sighting.Took took, Input.Arrived arrived)
    {
        switch (arrived.Frame.Message)
        {
            case Message.LifeProbe probe:
                return AnswerOver(arrived.Link, probe);
            case Message.Relayed relayed when relayed.Origin != took.Node && !copies.IsRepeated(took):
                return relayed.Destination == took.Node ? AnswerThrough(arrived.Link.Peer, relayed)
                    : relayed.HopsLeft > 0 && roads.HasRoad(took.Node, relayed.Destination, took.At)
                        ? PassOn(relayed, [.. roads.RailsTo(took.Node, relayed.Destination)])
                    : null;
            default:
                return null;
        }
    }

    private static (Func<string> What, Func<Effect.Send, bool> IsDone) AnswerOver(
        LinkId link,
        Message.LifeProbe probe
    ) =>
        (
            () => $"is asked over {link} whether it lives, and does not answer there",
            send => send.Link == link && send.Frame.Message is Message.LifeReply reply && reply.Number == probe.Number
        );

    private static (Func<string> What, Func<Effect.Send, bool> IsDone)? AnswerThrough(
        NodeId peer,
        Message.Relayed relayed
    ) =>
        relayed.Inner is Message.LifeProbe probe
            ? (
                () => $"is asked by {relayed.Origin} through {peer} whether it lives, and does not answer that way",
                send =>
                    send.Link.Peer == peer
                    && send.Frame.Message is Message.Relayed { Inner: Message.LifeReply reply } answer
                    && answer.Destination == relayed.Origin
                    && reply.Number == probe.Number
            )
            : null;

    private static (Func<string> What, Func<Effect.Send, bool> IsDone) PassOn(
        Message.Relayed relayed,
        HashSet<Die> rails
    ) =>
        (
            () =>
                $"does not pass on to {relayed.Destination} what {relayed.Origin} has given it, over {rails.First()}: {relayed.Inner}",
            send =>
                send.Link.Peer == relayed.Destination
                && send.Frame.Message is Message.Relayed passed
                && (passed.Origin, passed.Sequence) == (relayed.Origin, relayed.Sequence)
                && rails.Remove(send.Link.Die)
                && rails.Count == 0
        );
}
