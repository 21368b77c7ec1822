using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (b): a voter of which peers have lately passed something on to the master is not silent there, and keeps its seat.</summary>
internal sealed class HeardThroughPeers(ProtocolOptions options, RelayedCopies copies) : IOracle
{
    private readonly ProcessTable<Dictionary<NodeId, Instant>> heard = new(static _ => []);

    public string Name => "G";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.FrameTaken | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (heard.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Relayed passed } } took
                when copies.NewsIn(took) is not null:
                here[passed.Origin] = took.Now;
                return null;
            case Sighting.Decided
            {
                Effect: Effect.TopologyTaken or Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped }
            }:
                here.Clear();
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.GroupChanging({ Cause: GroupCause.Died, Changed.Node: var dead })
                }
            } decided when here.TryGetValue(dead, out var at) && decided.Now - at <= options.SilentAfter:
                return $"G3: {decided.Node} removes {dead} as dead, and has just heard of it through a peer";
            default:
                return null;
        }
    }
}
