namespace ClusterRas.Protocol;

/// <summary>What the leader knows of one other node's log.</summary>
internal sealed class Progress
{
    // One that is pushed out before its answer comes is no sign of life: enough for 1,700 a second over a round trip of 300 ms.
    private const int ProbesMax = 512;
    private const int ResendsInFlightMax = 8;
    private static readonly TimeSpan SnapshotWithin = TimeSpan.FromSeconds(1);

    private readonly List<SentProbe> probes = [];
    private int snapshotsSent;

    // The last entry that had left when a refusal set it back.
    private LogIndex resendsUpTo;

    /// <summary>The disk that the counts below are about; another disk starts from nothing.</summary>
    public DiskId Disk { get; set; }

    /// <summary>The last request that had left when that disk was seen to have replaced another: the former one may have answered it. Null: it has not.</summary>
    public ulong? LastProbeOfFormerDisk { get; private set; }

    /// <summary>Fsynced there and equal to ours up to here.</summary>
    public LogIndex Match { get; set; }

    /// <summary>What to send next; runs ahead of <see cref="Match"/> while replies are on their way.</summary>
    public LogIndex Next { get; set; }

    /// <summary>Last answer to a beat of this term; null: none yet.</summary>
    public Instant? RepliedAt { get; set; }

    /// <summary>The last beat or entries went out then.</summary>
    public Instant SentAt { get; set; }

    /// <summary>A snapshot is on its way and not given up before then.</summary>
    public Instant SnapshotUntil { get; private set; }

    /// <summary>Where the last request that it refused began, if it took nothing since; null: it takes what it is sent.</summary>
    public LogIndex? Refused { get; private set; }

    /// <summary>The first request since <see cref="Next"/> was set back. What left before it is being sent again, however often it is refused.</summary>
    public ulong FirstProbeAgain { get; private set; }

    /// <summary>More entries may leave before the next beat. While it is sent again what it has refused, few requests are on their way: the next
    /// refusal would have all of them sent once more (S12).</summary>
    public bool HasRoom => !IsStuck && (probes.Count < ResendsInFlightMax || Match.CompareTo(resendsUpTo) >= 0);

    /// <summary>It refuses the same place again and again: it is tried with the beats, and not at once (S12).</summary>
    private bool IsStuck { get; set; }

    /// <summary>Highest commit index that was told.</summary>
    public LogIndex SentCommit { get; set; }

    /// <summary>True while it answers; one that does not gets beats only.</summary>
    public bool IsAnswering(Instant now, TimeSpan within) => RepliedAt is { } at && now - at <= within;

    /// <summary>The newest beat that its present process has answered in this term went out then; null: none.</summary>
    public Instant? AnsweredBeatOf { get; set; }

    /// <summary>It reported less on its disk than it had acknowledged (B5): its copies do not count.</summary>
    public bool WentBack { get; set; }

    /// <summary>A snapshot up to here was sent: until it is on the disk there, less may be reported than before.</summary>
    private LogIndex Refilling { get; set; }

    /// <summary>No snapshot is on its way that is not on its disk.</summary>
    public bool IsFilled => Match.CompareTo(Refilling) >= 0;

    /// <summary>Its copies count for this seat.</summary>
    public bool Holds(Voter voter) => Disk == voter.Disk && !WentBack;

    /// <summary>Another disk has acknowledged nothing, whatever the old one had.</summary>
    public void TakeDisk(DiskId disk, ulong lastProbe)
    {
        if (Disk != default)
        {
            LastProbeOfFormerDisk = lastProbe;
            AnsweredBeatOf = null;
            probes.Clear();
        }

        Disk = disk;
        Match = default;
        WentBack = false;
        (Refused, IsStuck) = (null, false);
        (SnapshotUntil, snapshotsSent, Refilling) = (default, 0, default);
    }

    /// <summary>It has refused a request: what follows the entry that it names is sent again.</summary>
    /// <param name="nextProbe">The number of the next request.</param>
    public void SetBack(LogIndex named, ulong nextProbe)
    {
        FirstProbeAgain = nextProbe;
        resendsUpTo = LogIndex.Max(resendsUpTo, Next.Previous);
        Next = LogIndex.Max(named, Match).Next;
        IsStuck = Refused == Next;
        Refused = Next;
    }

    /// <summary>It has taken what it was sent.</summary>
    public void NoteTaken(Instant now)
    {
        (Refused, IsStuck) = (null, false);

        // Who has a snapshot and not yet on its disk takes what follows it, says that it has little, and needs no other one.
        (SnapshotUntil, snapshotsSent) = IsFilled ? (default, 0) : (now + SnapshotWithin, snapshotsSent);
    }

    /// <summary>A snapshot leaves. The more is in it, and the more have left for nothing, the longer it may take: up to 16 ms an entry, as on
    /// a rail of 20 kB/s. One with little in it was lost, and a majority may be waiting for who needs it.</summary>
    public void NoteSnapshot(ulong number, Instant now, Snapshot snapshot)
    {
        SnapshotUntil = now + SnapshotWithin + TimeSpan.FromMilliseconds((long)snapshot.Entries.Count << snapshotsSent);
        snapshotsSent = Math.Min(snapshotsSent + 1, 4);
        Refilling = snapshot.LastIndex;
        probes.Clear();

        // Its answer is a sign of life like any other, and may be the only kind while the log is compacted faster than it is sent.
        probes.Add(new SentProbe(number, now, Previous: default, Known: default));
    }

    /// <summary>A snapshot that is on its way may be lost: it gets no more time than the smallest.</summary>
    public void DoubtSnapshot(Instant now) => SnapshotUntil = Instant.Min(SnapshotUntil, now + SnapshotWithin);

    public void NoteProbe(ulong number, Instant now, LogIndex previous)
    {
        if (probes.Count == ProbesMax)
        {
            probes.RemoveAt(0);
        }

        probes.Add(new SentProbe(number, now, previous, IsFilled ? Match : default));
    }

    /// <summary>The request that a reply answers, if it is the first answer to it or any later one; null: it is not.</summary>
    public SentProbe? TakeProbe(ulong number)
    {
        SentProbe? taken = null;
        var at = 0;
        for (; at < probes.Count && probes[at].Number <= number; at++)
        {
            if (probes[at].Number == number)
            {
                taken = probes[at];
                AnsweredBeatOf = probes[at].SentAt;
            }
        }

        probes.RemoveRange(0, at);
        return taken;
    }
}

/// <summary>A request on its way to another node's log.</summary>
/// <param name="Previous">The entry that it builds on.</param>
/// <param name="Known">What was known to be fsynced there when it left: no honest answer to it reports less.</param>
internal readonly record struct SentProbe(ulong Number, Instant SentAt, LogIndex Previous, LogIndex Known);
