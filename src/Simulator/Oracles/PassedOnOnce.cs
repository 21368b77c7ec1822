using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a peer passes a message on once by each rail, however many copies of it come.</summary>
internal sealed class PassedOnOnce : IOracle
{
    /// <summary>A process remembers only so many of those that have come by.</summary>
    private const int RememberedMax = 1024;

    private readonly ProcessTable<Messenger> messengers = new(static _ => new Messenger());

    public string Name => "S12";

    public Topic Sees => Topic.FrameTaken | Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (messengers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Relayed } }:
                here.TakenCount++;
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Relayed passed } send }
                when passed.Origin != sighting.Node:
                var name = (passed.Origin, passed.Sequence, send.Link.Die);
                var isAgain =
                    here.PassedAfter.TryGetValue(name, out var count) && here.TakenCount - count < RememberedMax;
                here.PassedAfter[name] = here.TakenCount;
                return isAgain
                    ? $"{sighting.Node} passes a message of {passed.Origin} on over {send.Link} a second time"
                    : null;
            default:
                return null;
        }
    }

    private sealed class Messenger
    {
        public int TakenCount { get; set; }

        /// <summary>So many had been taken when each was passed on.</summary>
        public Dictionary<(NodeId Origin, ulong Sequence, Die Die), int> PassedAfter { get; } = [];
    }
}
