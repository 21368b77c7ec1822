using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Every node says the same about every place of the log, in order, and never less than before; and what it keeps behind a snapshot
/// follows from that.</summary>
internal sealed class LogMatching : IOracle
{
    private readonly Dictionary<(int Node, int Run), LogIndex> reached = [];

    public string Name => "log";

    public Topic Sees => Topic.Commit | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var run = (sighting.Node.Value, chronicle.Run(sighting.Node));
        switch (sighting)
        {
            case Sighting.Started started:
                return AnyDiffers(sighting, Committed(started.State), chronicle);
            case Sighting.Stored { Write.Snapshot: { } snapshot }
                when chronicle.Disk(sighting.Node)?.Find(snapshot.LastIndex.Next) is { } next
                    && next.Term.CompareTo(snapshot.LastTerm) < 0:
                return $"{sighting.Node} keeps entry {next.Index} of term {next.Term} behind a snapshot that ends in term {snapshot.LastTerm}";
            case Sighting.Decided { Effect: Effect.Restored restored }
                when reached.TryGetValue(run, out var last) && restored.Snapshot.LastIndex.CompareTo(last) < 0:
                return $"{sighting.Node} goes back to a snapshot up to {restored.Snapshot.LastIndex}, and has committed {last}";
            case Sighting.Decided { Effect: Effect.Restored restored }:
                reached[run] = restored.Snapshot.LastIndex;
                return AnyDiffers(sighting, restored.Snapshot.Entries, chronicle);
            case Sighting.Decided { Effect: Effect.Committed committed }:
                return Compare(sighting, run, committed, chronicle);
            default:
                return null;
        }
    }

    private string? Compare(Sighting sighting, (int, int) run, Effect.Committed committed, Chronicle chronicle)
    {
        foreach (var entry in committed.Entries)
        {
            if (reached.TryGetValue(run, out var last) && entry.Previous != last)
            {
                return $"{sighting.Node} commits {entry.Index} after {last}";
            }

            reached[run] = entry.Index;
            if (Differs(sighting, entry, chronicle) is { } reason)
            {
                return reason;
            }
        }

        return committed.Entries.Count > 0 && committed.Entries[^1].Index != committed.CommitIndex
            ? $"{sighting.Node} commits up to {committed.Entries[^1].Index} and says {committed.CommitIndex}"
            : null;
    }

    private static IEnumerable<Entry> Committed(StoredState state) =>
        state.Entries.Where(entry => entry.Index.CompareTo(state.CommitIndex) <= 0);

    private static string? AnyDiffers(Sighting sighting, IEnumerable<Entry> entries, Chronicle chronicle) =>
        entries.Select(entry => Differs(sighting, entry, chronicle)).FirstOrDefault(reason => reason is not null);

    private static string? Differs(Sighting sighting, Entry entry, Chronicle chronicle) =>
        chronicle.Log.Find(entry.Index) is { } first && first != entry
            ? $"{sighting.Node} commits {entry}, where {first} was committed before"
            : null;
}
