using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5: what a snapshot keeps tells the same story as the whole log that it stands for.</summary>
/// <remarks>Both are folded by the product's own book, all at one instant: the clocks in it are no part of the story.</remarks>
internal sealed class SnapshotMatchesLog(ProtocolOptions options) : IOracle
{
    private readonly StateChecker checker = new(options);

    // Nodes make the same one at the same place, and send it on: nearly all have been held against the log before.
    private readonly Dictionary<LogIndex, EquatableArray<Entry>> sound = [];

    public string Name => "S5";

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Decided { Effect: Effect.Persist { Write.Snapshot: { } snapshot } })
        {
            return null;
        }

        if (chronicle.Log.Find(snapshot.LastIndex) is { } last && last.Term != snapshot.LastTerm)
        {
            return $"{sighting.Node} makes a snapshot up to {last.Index} of term {snapshot.LastTerm}, and that entry is of term {last.Term}";
        }

        if (sound.TryGetValue(snapshot.LastIndex, out var known) && known == snapshot.Entries)
        {
            return null;
        }

        if (checker.Difference(snapshot.LastIndex, StateOf(snapshot.Entries), chronicle.Log) is { } part)
        {
            return $"{sighting.Node} makes a snapshot up to {snapshot.LastIndex} that tells another story than the log: {part}";
        }

        sound[snapshot.LastIndex] = snapshot.Entries;
        return null;
    }

    private static ClusterState StateOf(EquatableArray<Entry> entries) =>
        entries.Aggregate(ClusterState.Empty, static (state, entry) => state.Apply(entry, Instant.Zero));
}
