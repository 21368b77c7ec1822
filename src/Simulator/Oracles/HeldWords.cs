using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, what it is for: a new master appends the words on deaths that it has heard before in the very step in which it begins; and none is left out by the end.</summary>
/// <remarks>Mostly their witnesses say them again half a second later. One that has died since does not.</remarks>
internal sealed class HeldWords(ProtocolOptions options) : IOracle
{
    // What is older may be forgotten, where the log has it.
    private static readonly TimeSpan HeldFor = TimeSpan.FromSeconds(55);

    private readonly ProcessTable<Voter> voters = new(static started => new Voter(started.State));

    public string Name => "L4";

    public Topic Sees => Topic.NewsTaken | Topic.Persist | Topic.Note | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Settled)
        {
            return AtTheEnd(sighting.At, chronicle);
        }

        if (voters.See(sighting) is not { } voter)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                var left =
                    voter.BeginsToLead && !voter.WasFull
                        ? voter.Forgotten(took.At - HeldFor, took.At, chronicle.Log)
                        : null;
                voter.BeginsToLead = false;
                voter.Hear(took, chronicle.Shape);
                return left is { } word
                    ? $"{took.Node} begins to lead, and does not append {word}, which it has heard"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                voter.Unhear(sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } }:
                voter.Leads = changed.Role == RaftRole.Leader;
                voter.BeginsToLead = voter.Leads && chronicle.Maps.Newest is null;
                voter.WasFull = false;
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                voter.Write((persist.Write.Snapshot?.Entries ?? []).Concat(persist.Write.Append));
                if (persist.Write.Append.Count > 0)
                {
                    // What has just been written counts from the end of the step that hears of it. Routine steps, which are not seen here, may write after that one.
                    voter.WasFull |=
                        persist.Write.Append[^1].Index.Value - voter.Fsynced.Value >= options.UnpersistedMax;
                }

                return null;
            case Sighting.Stored { Write.Append: { Count: > 0 } stored }:
                voter.Fsynced = stored[^1].Index;
                return null;
            default:
                return null;
        }
    }

    // Its log may have taken nothing when the word came.
    private string? AtTheEnd(TimeSpan end, Chronicle chronicle) =>
        chronicle is { Master: { } master, Maps.Newest: null }
        && voters.Of(master) is { Leads: true } voter
        && voter.Forgotten(end - HeldFor, end - Settling.Lately(options), chronicle.Log) is { } word
            ? $"{master} leads at the end, and has never appended {word}, which it has heard"
            : null;

    private sealed class Voter
    {
        private readonly Dictionary<ReportId, TimeSpan> heard = [];
        private readonly HashSet<ReportId> written = [];

        // A word may be in two: an entry that did not last had it first.
        private readonly HashSet<(IncidentId Incident, ReportId Word)> stored = [];
        private ReportId? last;

        public Voter(StoredState state)
        {
            Fsynced = state.Entries.Count > 0 ? state.Entries[^1].Index : default;
            Write((state.Snapshot?.Entries ?? []).Concat(state.Entries));
        }

        public bool Leads { get; set; }

        public bool BeginsToLead { get; set; }

        public LogIndex Fsynced { get; set; }

        /// <summary>Since its role has changed, so much waited for the disk that it took no more until that had written (S12).</summary>
        public bool WasFull { get; set; }

        public void Hear(Sighting.Took took, Shape shape)
        {
            last = null;
            if (
                (took.Input as Input.Arrived)?.HeardBy(took.Node).Message
                    is Message.Reporting { Report: { Id.Kind: EventKind.Panic or EventKind.KernelReboot } report }
                && MapHistory.VictimOf(report.Words, shape.Topology) is not null
                && heard.TryAdd(report.Id, took.At)
            )
            {
                last = report.Id;
            }
        }

        public void Unhear(TimeSpan at)
        {
            if (last is { } word && heard.GetValueOrDefault(word) == at)
            {
                heard.Remove(word);
            }
        }

        public void Write(IEnumerable<Entry> entries)
        {
            foreach (var entry in entries)
            {
                var (word, incident) = entry.Payload switch
                {
                    EntryPayload.Opened opened => (opened.Words?.Id, new IncidentId(entry.Index)),
                    EntryPayload.Reported reported => (reported.Words.Id, reported.Incident),
                    _ => (null, default),
                };
                if (word is { } id)
                {
                    written.Add(id);
                    stored.Add((incident, id));
                }
            }
        }

        /// <summary>A word that is not in the log, while no incident is full; null: none.</summary>
        /// <param name="log">What it has forgotten is in no snapshot: who had it sent to him never wrote the word.</param>
        public ReportId? Forgotten(TimeSpan since, TimeSpan to, CommittedLog log)
        {
            foreach (var (word, at) in heard)
            {
                var isForgotten = log.Find(word) is { } place && log.IsForgotten(place.Incident);
                if (
                    at > since
                    && at <= to
                    && !isForgotten
                    && !written.Contains(word)
                    && !stored.CountBy(pair => pair.Incident).Any(words => words.Value >= CommittedLog.WordsStoredMax)
                )
                {
                    return word;
                }
            }

            return null;
        }
    }
}
