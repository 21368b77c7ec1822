using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: a master makes no news of a local event that was over and forgotten before, unless it has heard the word again since.</summary>
internal sealed class OldReports : IOracle
{
    // Whoever sends a snapshot need not have had a word yet that has only just come here.
    private static readonly TimeSpan ReachesAllWithin = TimeSpan.FromSeconds(1.1);

    private readonly ProcessTable<Memory> memories = new(static _ => new Memory());

    public string Name => "S6";

    public Topic Sees => Topic.FrameTaken | Topic.Persist | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (memories.See(sighting) is not { } memory)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Reporting reported } }:
                memory.Hear(reported.Report.Id, sighting.At);
                return null;
            case Sighting.Took
            {
                Input: Input.Arrived { Frame.Message: Message.Relayed { Inner: Message.Reporting reported } }
            }:
                memory.Hear(reported.Report.Id, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                memory.LeadsIn = changed.Role == RaftRole.Leader ? changed.Term : null;
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                memory.Read(committed.Entries);
                return null;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                memory.Read(restored.Snapshot.Entries);
                memory.RestoredAt = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                if (persist.Write.Snapshot is { } snapshot)
                {
                    memory.Forget(snapshot, sighting.At, chronicle.Log);
                }

                return persist.Write.Append.FirstOrDefault(memory.IsOld) is { } entry
                    ? $"{sighting.Node} opens incident {entry.Index} for a word whose incident it has forgotten, and which nobody has said again"
                    : null;
            default:
                return null;
        }
    }

    /// <summary>The words that one process has heard, and which of them are over.</summary>
    private sealed class Memory
    {
        private readonly Dictionary<ReportId, TimeSpan> heard = [];
        private readonly HashSet<ReportId> over = [];
        private readonly HashSet<ReportId> read = [];

        public Term? LeadsIn { get; set; }

        public TimeSpan? RestoredAt { get; set; }

        public void Read(EquatableArray<Entry> entries) =>
            read.UnionWith(
                entries
                    .Select(entry =>
                        entry.Payload switch
                        {
                            EntryPayload.Opened opened => opened.Report,
                            EntryPayload.Reported reported => reported.Report,
                            _ => null,
                        }
                    )
                    .OfType<EventReport>()
                    .Select(report => report.Id)
            );

        public void Hear(ReportId reportId, TimeSpan at)
        {
            heard[reportId] = at;
            // Whoever says it after that is to have an answer: it is news again.
            over.Remove(reportId);
        }

        // Of its own snapshot a node knows what it drops. Of another's it knows only what it had heard long before.
        public void Forget(Snapshot snapshot, TimeSpan now, CommittedLog log)
        {
            var kept = snapshot.Entries.Select(entry => entry.Index).ToHashSet();
            foreach (
                var reportId in read.Union(heard.Keys)
                    .Where(reportId => IsDropped(reportId, snapshot, kept, log))
                    .ToArray()
            )
            {
                var isKnown = read.Remove(reportId) || (RestoredAt == now && heard[reportId] < now - ReachesAllWithin);
                if (isKnown && heard.ContainsKey(reportId) && !reportId.Kind.IsFatal())
                {
                    over.Add(reportId);
                }
            }
        }

        private static bool IsDropped(ReportId reportId, Snapshot snapshot, HashSet<LogIndex> kept, CommittedLog log) =>
            log.Find(reportId) is { Index: var index }
            && index.CompareTo(snapshot.LastIndex) <= 0
            && !kept.Contains(index);

        public bool IsOld(Entry entry) =>
            entry.Term == LeadsIn
            && entry.Payload is EntryPayload.Opened { Report: { } report }
            && over.Contains(report.Id);
    }
}
