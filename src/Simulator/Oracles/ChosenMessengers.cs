using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, where roads are cut: who is given a message for another is one that hears him, as far as he has said.</summary>
/// <remarks>Two are given it, of up to fifteen: if they are any two, it may never come.</remarks>
internal sealed class ChosenMessengers(ProtocolOptions options, Hearing hearing) : IOracle
{
    public string Name => "L2";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        return
            sighting is Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Relayed relayed } send }
            && relayed.Origin == sighting.Node
            && relayed.Destination != send.Link.Peer
            // Whether he lives is asked of those too who do not hear him.
            && relayed.Inner is not (Message.LifeProbe or Message.LifeReply)
            && hearing.Of(sighting.Node) is { } here
            && here.Told.TryGetValue(send.Link.Peer, out var told)
            && !Hears(told.Vector, relayed.Destination)
            ? $"{sighting.Node} gives {send.Link.Peer} a message for {relayed.Destination}, whom that one does not hear"
            : null;
    }

    private bool Hears(EquatableArray<Heard> vector, NodeId node)
    {
        foreach (ref readonly var said in vector.AsSpan())
        {
            if (said.Node == node && said.AgoMs >= 0 && said.AgoMs <= options.SilentAfter.TotalMilliseconds)
            {
                return true;
            }
        }

        return false;
    }
}
