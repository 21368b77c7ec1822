using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G2: a master undoes a change of an odd group that it could not commit in its time, not before, and instead of waiting for ever.</summary>
internal sealed class OverdueChange(ProtocolOptions options) : IOracle
{
    // The least election timeout and a beat, at which it looks. Soon after, a master without a majority is none any more.
    private readonly TimeSpan undoneWithin = options.ElectionTimeoutMin + (options.BeatEvery * 1.5);
    private readonly TimeSpan handOverLasts = options.ElectionTimeoutMin + options.BeatEvery;
    private const int WakesToReview = 3;

    // Clocks drift.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);
    private readonly NodeTable<Change> open = new();

    public string Name => "G";

    public Topic Sees => Topic.Woke | Topic.InputTaken | Topic.AppendDecided | Topic.FrameDecided | Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist persist }:
                var wrong = WrongUndo(sighting, chronicle);
                if (persist.Write.Append.Count > 0 && open.TryGetValue(sighting.Node, out var before))
                {
                    before.Appended = persist.Write.Append[^1].Index;
                }

                foreach (var entry in chronicle.Groups.Fresh)
                {
                    open[sighting.Node] = new Change(entry, persist.Ticket) { WokeAt = sighting.At };
                }

                return wrong;
            case Sighting.Stopped or Sighting.Started:
                open.Remove(sighting.Node);
                return null;
            case Sighting.Took { Input: Input.Persisted persisted }
                when open.TryGetValue(sighting.Node, out var change):
                if (persisted.Ticket.CompareTo(change.Ticket) >= 0)
                {
                    change.LeftAt ??= sighting.At;
                    change.OnDiskAt ??= sighting.At;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when open.TryGetValue(sighting.Node, out var change):
                // One that a link only repeats says nothing about who leads now.
                if (beat.Probe > change.LastProbe)
                {
                    change.LastProbe = beat.Probe;
                    change.IsLeading = beat.Term == change.Entry.Term;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.TimeoutNow } }
                when open.TryGetValue(sighting.Node, out var change):
                // While it hands over it takes no entries, this one neither.
                change.BeginAnew(sighting.At + handOverLasts);
                return null;
            case Sighting.Took { Input: Input.Woke } when open.TryGetValue(sighting.Node, out var change):
                return Judge(sighting, change, chronicle);
            default:
                return null;
        }
    }

    // Before the change is on its disk it could not leave, and then it has the least election timeout to be committed.
    private string? WrongUndo(Sighting sighting, Chronicle chronicle) =>
        chronicle.Groups.Fresh.FirstOrDefault(static entry =>
            entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Undone }
        )
            is not { Payload: EntryPayload.GroupChanged { Voters.Count: var former } } undo
            ? null
        : former % 2 == 0
            ? $"G2: {sighting.Node} undoes its change by entry {undo.Index}, though whoever could commit that could commit the change"
        : open.TryGetValue(sighting.Node, out var change)
        && !(sighting.At - change.OnDiskAt >= options.ElectionTimeoutMin - Blur)
            ? $"G2: {sighting.Node} undoes its change at {change.Entry.Index} before that had its time"
        : null;

    // It adds or removes one seat, so the former number was even if this one is odd. Such a change waits as long as it takes.
    private static bool IsOfEvenGroup(Entry entry) =>
        entry.Payload is EntryPayload.GroupChanged { Voters.Count: var voters } && voters % 2 == 1;

    private string? Judge(Sighting sighting, Change change, Chronicle chronicle)
    {
        if (sighting.At - change.WokeAt > options.ElectionTimeoutMin)
        {
            // It stood still, and looks after its group in its own time.
            change.BeginAnew(sighting.At);
        }

        change.WokeAt = sighting.At;
        var isNeverUndone =
            change.Entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Undone }
            || IsOfEvenGroup(change.Entry);
        if (isNeverUndone || chronicle.Log.Find(change.Entry.Index) is not null)
        {
            open.Remove(sighting.Node);
            return null;
        }

        if (change.Appended.Value - chronicle.Disk(sighting.Node)?.LastIndex.Value >= options.UnpersistedMax)
        {
            // A disk that stands still, with as much before it as may be, takes no undo either (S12).
            change.BeginAnew(sighting.At);
            return null;
        }

        // Whoever was paused, or is deposed and only does not know it yet, has not had the time.
        if (change.LeftAt is not { } left || sighting.At - left < undoneWithin)
        {
            change.IsLeading = false;
            return null;
        }

        return change.IsLeading && ++change.Wakes >= WakesToReview
            ? $"G2: {sighting.Node} neither commits nor undoes its change at {change.Entry.Index}"
            : null;
    }

    private sealed class Change(Entry entry, Ticket ticket)
    {
        public Entry Entry => entry;

        public Ticket Ticket => ticket;

        /// <summary>From when on its master has the time to commit it; null: it could not leave yet.</summary>
        public TimeSpan? LeftAt { get; set; }

        public TimeSpan? OnDiskAt { get; set; }

        /// <summary>Or when it was appended.</summary>
        public TimeSpan WokeAt { get; set; }

        public LogIndex Appended { get; set; }

        public bool IsLeading { get; set; }

        public ulong LastProbe { get; set; }

        public int Wakes { get; set; }

        /// <summary>What was in its master's way ends its time, if that has begun.</summary>
        public void BeginAnew(TimeSpan at) => LeftAt = LeftAt is null ? null : at;
    }
}
