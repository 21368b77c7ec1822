using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Faults.Episodes;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G4, G6: one rail is enough to be given the seat of a dead voter.</summary>
/// <remarks><see cref="VotersAtTheEnd"/> looks only when all rails are whole again.</remarks>
internal sealed class PromptPromotion(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan within = options.SilentAfter + (options.ElectionTimeoutMax * 2);

    public string Name => "G";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Booted
        && chronicle.Faults
            is [.., Fault.Series { Name: $"episode: {PromotionEpisodes.OneRail}" }, Fault.Cut, Fault.Panic]
        && chronicle.Shape is { NodeCount: > 5, DieCount: > 1 }
        && chronicle
            .Log.UpTo(chronicle.Log.Last)
            .LastOrDefault(static entry => entry.Payload is EntryPayload.GroupChanged)
            is { Payload: EntryPayload.GroupChanged { Cause: GroupCause.Died } } removal
        && removal.Index.CompareTo(chronicle.Log.LastAt(sighting.At - within)) <= 0
            ? $"G6: the seat that entry {removal.Index} has taken is given to nobody, and all nodes have one rail"
            : null;
}
