namespace ClusterRas.Protocol;

/// <summary>What the leader knows of one other node's log.</summary>
internal sealed class Progress
{
    // A probe is a numbered AppendEntries or InstallSnapshot request. If it is evicted before its reply comes, the reply does not show that
    // the peer is live. This limit allows 1,700 requests a second at a round trip of 300 ms.
    private const int ProbesMax = 512;
    private const int ResendsInFlightMax = 8;
    private static readonly TimeSpan SnapshotWithin = TimeSpan.FromSeconds(1);

    private readonly List<SentProbe> probes = [];

    // How often the timeout for the next snapshot is doubled, because earlier ones were not fsynced.
    private int snapshotsSent;

    // The last entry that had been sent when a rejection moved Next back.
    private LogIndex resendsUpTo;

    /// <summary>The peer's disk that this progress describes.</summary>
    public DiskId Disk { get; set; }

    /// <summary>The last request sent before the peer's disk was seen to change; null: it has not changed.</summary>
    /// <remarks>Replies up to this number may come from the former disk.</remarks>
    public ulong? LastProbeOfFormerDisk { get; private set; }

    /// <summary>The peer has fsynced the log up to here, and it matches the leader's.</summary>
    public LogIndex Match { get; set; }

    /// <summary>What to send next; runs ahead of <see cref="Match"/> while replies are on their way.</summary>
    public LogIndex Next { get; set; }

    /// <summary>When the peer last replied in this term. It starts at the time that the leader began to track the peer.</summary>
    public Instant? RepliedAt { get; set; }

    /// <summary>When the last beat or entries were sent.</summary>
    public Instant SentAt { get; set; }

    /// <summary>Until then, a snapshot is assumed to be in transit, and no other one is sent.</summary>
    public Instant SnapshotUntil { get; private set; }

    /// <summary>Where <see cref="Next"/> was set by the last rejection; null: the peer has accepted a request since.</summary>
    public LogIndex? Refused { get; private set; }

    /// <summary>The first request since <see cref="Next"/> was moved back. Rejections of earlier requests are ignored, because their
    /// entries are already being resent.</summary>
    public ulong FirstProbeAgain { get; private set; }

    /// <summary>More entries may be sent before the next beat.</summary>
    /// <remarks>While rejected entries are being resent, few requests may be in flight, because another rejection would repeat them all
    /// (S12).</remarks>
    public bool HasRoom => !IsStuck && (probes.Count < ResendsInFlightMax || Match.CompareTo(resendsUpTo) >= 0);

    /// <summary>The peer has rejected the same index twice in a row, so it is retried only with each beat (S12).</summary>
    private bool IsStuck { get; set; }

    /// <summary>The highest commit index that was sent to the peer.</summary>
    public LogIndex SentCommit { get; set; }

    /// <summary>A peer that does not answer gets only empty beats.</summary>
    public bool IsAnswering(Instant now, TimeSpan within) => RepliedAt is { } at && now - at <= within;

    /// <summary>The send time of the newest request that the peer's current process has answered in this term; null if there is none. It
    /// shows that the peer is live, and that it still followed this leader after that time, as Raft's ReadIndex needs.</summary>
    public Instant? AnsweredBeatOf { get; set; }

    /// <summary>The peer's disk was rolled back: it reported less than it had acknowledged. It no longer counts for a majority
    /// (B5).</summary>
    public bool WentBack { get; set; }

    /// <summary>The last index of the last snapshot sent. Until the peer has fsynced it, the peer may validly report less than before: if
    /// the snapshot replaces its log, it counts nothing as durable meanwhile.</summary>
    private LogIndex Refilling { get; set; }

    /// <summary>The peer has fsynced the last snapshot that it was sent, if any.</summary>
    public bool IsFilled => Match.CompareTo(Refilling) >= 0;

    /// <summary>The peer counts as this voter: it runs with the voter's disk, and that disk was not rolled back.</summary>
    public bool Holds(Voter voter) => Disk == voter.Disk && !WentBack;

    /// <summary>Resets the progress for a new disk, which has none of the entries that the old disk acknowledged.</summary>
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

    /// <summary>Handles a rejection: resends the entries after the index that the peer named.</summary>
    /// <param name="nextProbe">The number of the next request.</param>
    public void SetBack(LogIndex named, ulong nextProbe)
    {
        FirstProbeAgain = nextProbe;
        resendsUpTo = LogIndex.Max(resendsUpTo, Next.Previous);
        Next = LogIndex.Max(named, Match).Next;
        IsStuck = Refused == Next;
        Refused = Next;
    }

    /// <summary>Handles an accepted request.</summary>
    public void NoteTaken(Instant now)
    {
        (Refused, IsStuck) = (null, false);

        // A peer that has the snapshot in memory accepts the requests that follow it, but reports a low index until its fsync. It needs no
        // second snapshot, so each such reply sets the timeout to SnapshotWithin from now.
        (SnapshotUntil, snapshotsSent) = IsFilled ? (default, 0) : (now + SnapshotWithin, snapshotsSent);
    }

    /// <summary>Records a sent snapshot and sets the timeout for resending it.</summary>
    /// <remarks>The timeout grows with the size and doubles with each failed attempt, up to 16 ms an entry, which suits a rail of 20 kB/s.
    /// A small snapshot is resent soon, because it was probably lost and a majority may depend on this peer.</remarks>
    public void NoteSnapshot(ulong number, Instant now, Snapshot snapshot)
    {
        SnapshotUntil = now + SnapshotWithin + TimeSpan.FromMilliseconds((long)snapshot.Entries.Count << snapshotsSent);
        snapshotsSent = Math.Min(snapshotsSent + 1, 4);
        Refilling = snapshot.LastIndex;
        probes.Clear();

        // The reply to a snapshot also shows that the peer is live. It may be the only kind of reply if the log is compacted faster than it
        // is sent.
        probes.Add(new SentProbe(number, now, Previous: default, Known: default));
    }

    /// <summary>Cuts the snapshot timeout to the minimum, because the snapshot in transit may have been lost.</summary>
    public void DoubtSnapshot(Instant now) => SnapshotUntil = Instant.Min(SnapshotUntil, now + SnapshotWithin);

    public void NoteProbe(ulong number, Instant now, LogIndex previous)
    {
        if (probes.Count == ProbesMax)
        {
            probes.RemoveAt(0);
        }

        probes.Add(new SentProbe(number, now, previous, IsFilled ? Match : default));
    }

    /// <summary>Removes and returns the request that a reply answers, and forgets all older ones. Null: it is no longer tracked.</summary>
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
/// <param name="Previous">The index that precedes its entries.</param>
/// <param name="Known">What the peer was known to have fsynced when the request was sent. A reply with less reveals a rolled-back
/// disk.</param>
internal readonly record struct SentProbe(ulong Number, Instant SentAt, LogIndex Previous, LogIndex Known);
