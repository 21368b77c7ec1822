using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, M6: who has left the map and has a seat yet is no stranger, for its vote may be needed.</summary>
internal sealed class LeavingVoters : IOracle
{
    public string Name => "L2";

    public Topic Sees => Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.PeerRefused refused } }
        && refused.Reason.Contains("is not a peer in topology", StringComparison.Ordinal)
        && chronicle.Groups.Of(sighting.Node).Select(static voter => voter.Node).Contains(refused.Link.Peer)
            ? $"{sighting.Node} refuses {refused.Link.Peer} as a stranger, who has a seat by its own log"
            : null;
}
