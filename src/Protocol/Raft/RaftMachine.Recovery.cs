using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What consensus keeps around a recovery (protocol.md 14): who goes on, who follows, and who takes part no more.</summary>
internal sealed partial class RaftMachine
{
    /// <summary>The lost ones may have had masters of whom no survivor has heard, and a term has one master only (S1), also for those
    /// outside who are fenced by it. More elections than this take days.</summary>
    internal const long TermsApart = 1_000_000;

    /// <summary>The recoveries of this cluster: those on the own disk, or what a peer told before the log has it. Never fewer.</summary>
    /// <remarks>One that is not on the own disk yet is told to nobody: after a crash it never was.</remarks>
    public EquatableArray<RecoveryMark> Recoveries
    {
        get;
        private set
        {
            field = value;
            Lineage = Lineage.Of(cluster, value);
        }
    }

    /// <summary>Names them all.</summary>
    public Lineage Lineage { get; private set; }

    /// <summary>Of the newest of them; 0: there was none.</summary>
    public long Epoch => Recoveries.Count > 0 ? Recoveries[^1].Epoch : 0;

    /// <summary>Of the newest that the own log has, on disk or not.</summary>
    public long LogEpoch => log.Epoch;

    /// <summary>See <see cref="HardState.RetiredBy"/>.</summary>
    public long RetiredBy { get; private set; }

    /// <summary>Its own disk is lost, by whatever word: nothing can be built on it.</summary>
    public bool IsOut => RetiredBy != 0 || host.IsLost(new Voter(self, disk));

    /// <summary>When there was last somebody whom the leader that is known here could lead; null: no leader is known, or it leads nobody.</summary>
    /// <remarks>One that stays alone of two does so for ever if the other never comes back, and commits nothing: a recovery is its way out.</remarks>
    public Instant? LeaderFollowedAt =>
        !IsLeader || !StaysAloneOfTwo || OtherOfTwo is not { } other ? LeaderHeardAt
        : progress[other.Node] is var peer && (peer.Disk == default || peer.Holds(other)) ? peer.RepliedAt
        : null;

    /// <summary>The last entry's term and index, which recoveries compare.</summary>
    public (Term Term, LogIndex Index) Last => (log.LastTerm, log.LastIndex);

    /// <summary>Goes on alone with what the own log holds. The caller has judged that it may.</summary>
    /// <param name="seen">The highest term that any survivor has seen.</param>
    /// <remarks>Entry, term and vote are one write: after a crash the recovery is done or it never was. Nobody is sent any
    /// of it before that write is fsynced, since others get only what is committed.</remarks>
    public EntryPayload.Recovered Recover(
        RecoveryPlan plan,
        AuditDetails audit,
        Term seen,
        bool isRestore = false,
        bool skipsAhead = false
    )
    {
        var above = seen.CompareTo(term) > 0 ? seen : term;
        BecomeFollower(new Term(above.Value + TermsApart), null);
        var recovered = new EntryPayload.Recovered(plan.Epoch, log.LastTerm, new Voter(self, disk), plan.Lost, audit)
        {
            IsRestore = isRestore,
        };
        var next = new Term(term.Value + 1);
        AppendToLog(
            skipsAhead
                ? LostHistory.FirstEntryAfter(log.LastIndex, next, recovered, audit.UnixMs)
                : new Entry(log.LastIndex.Next, next, recovered)
        );
        because = null;
        StartElection(transfer: false);
        return recovered;
    }

    /// <summary>Drops the own recovery if it is not on disk yet: nobody has heard of it. The term stays, since it may be written.</summary>
    public void TakeBackRecovery()
    {
        if (LogEpoch > Epoch)
        {
            BecomeFollower(term, null);
            TruncateAfter(log.Recoveries[^1].BaseIndex);
        }
    }

    /// <summary>What a peer of this cluster tells of recoveries, against what is known here.</summary>
    /// <returns>Why the two cannot go together; null: they can.</returns>
    public string? WhyApart(EquatableArray<RecoveryMark> theirs, Voter peer)
    {
        var ours = Recoveries;
        for (var at = 0; at < Math.Min(ours.Count, theirs.Count); at++)
        {
            if (ours[at] != theirs[at])
            {
                return $"conflicting recovery {ours[at].Epoch}: theirs continued from {host.NameOf(theirs[at].Survivor.Node)}, ours from {host.NameOf(ours[at].Survivor.Node)}; "
                    + "choose one side to discard, stop its nodes and empty their data directories";
            }
        }

        foreach (var mark in ours)
        {
            if (mark.Lost.Contains(peer))
            {
                return $"disk {peer.Disk} of {host.NameOf(peer.Node)} was declared lost by recovery {mark.Epoch}: stop rasd there, empty its data directory and start it again";
            }
        }

        return null;
    }

    /// <summary>Takes over what an accepted peer tells of recoveries that are not known here.</summary>
    /// <returns>Why this node is out; null: it takes part.</returns>
    public string? Learn(EquatableArray<RecoveryMark> theirs)
    {
        if (RetiredBy == 0 && theirs.Count > Recoveries.Count)
        {
            var first = theirs[Recoveries.Count];
            var lostBy = theirs.FirstOrDefault(mark => mark.Lost.Contains(new Voter(self, disk)));
            var isKept = first.Keeps(log.TermAt(CommitIndex) ?? default, CommitIndex);
            if (lostBy is not null || !isKept)
            {
                Retire((lostBy ?? first).Epoch);
            }
            else
            {
                Follow(theirs, first);
            }
        }

        return WhyRetired;
    }

    /// <summary>For people: why, and what to do; null: this disk takes part.</summary>
    public string? WhyRetired =>
        RetiredBy switch
        {
            0 => null,
            HardState.Diverged =>
                $"the log of {host.NameOf(self)} has diverged: it committed entries that the master lacks, as when another server returns from an old disk image; "
                    + $"repeat the orders that only rasctl audit --node {host.NameOf(self)} lists, then stop rasd there, empty its data directory and start it again",
            _ =>
                $"disk {disk} of {host.NameOf(self)} was excluded by recovery {RetiredBy}, which declared it lost or discarded entries that it had committed: "
                    + "stop rasd here, empty its data directory and start it again",
        };

    /// <summary>Retires this disk if the leader's log contradicts what is committed here (B9). It keeps its data for the operator.</summary>
    /// <param name="entries">Some of the leader's entries.</param>
    /// <param name="index">One more of its entries, of which only the term and time are known.</param>
    private bool HasDiverged(EquatableArray<Entry> entries, LogIndex index, Term indexTerm, long? unixMs)
    {
        var isDiverged = Contradicts(index, indexTerm, unixMs);
        foreach (var entry in entries)
        {
            var skipsCommitted = entry.Previous.CompareTo(CommitIndex) < 0 && entry.Index.CompareTo(CommitIndex) > 0;
            isDiverged |= skipsCommitted || Contradicts(entry.Index, entry.Term, entry.UnixMs);
        }

        if (isDiverged)
        {
            // A recovery may have discarded an entry that is committed here, which its mark could not tell.
            Retire(log.Epoch < Epoch ? Recoveries[log.Recoveries.Count].Epoch : HardState.Diverged);
        }

        return isDiverged;
    }

    private bool Contradicts(LogIndex index, Term indexTerm, long? unixMs)
    {
        // A rolled-back voter votes again in a term that it has forgotten, so two leaders can write the same index and term.
        if (log.Find(index) is { UnixMs: { } ownMs } same && same.Term == indexTerm && (unixMs ?? ownMs) != ownMs)
        {
            return true;
        }

        // Terms never decrease along a log, so even an index that this log lacks can contradict its last committed entry.
        var order = indexTerm.CompareTo(log.TermAt(CommitIndex) ?? default);
        if (index.CompareTo(CommitIndex) > 0)
        {
            return order < 0;
        }

        return log.TermAt(index) is { } own ? own != indexTerm : order > 0;
    }

    private void NoteDurableRecovery()
    {
        if (log.Recoveries.Count > Recoveries.Count && log.Recoveries[^1].BaseIndex.CompareTo(durableIndex) < 0)
        {
            Recoveries = log.Recoveries;
        }
    }

    private void Retire(long cause)
    {
        RetiredBy = cause;
        BecomeFollower(term, null);
        WriteHardState();
        step.Note(new DiagnosticEvent.Retired(WhyRetired!));
    }

    /// <summary>The group of before leads no more, and what it had not committed is not to be taken for the new one's.</summary>
    private void Follow(EquatableArray<RecoveryMark> theirs, RecoveryMark first)
    {
        Recoveries = theirs;
        BecomeFollower(term, null);
        if (Uncommitted.FirstOrDefault(entry => !first.Keeps(entry.Term, entry.Index)) is { } discarded)
        {
            TruncateAfter(discarded.Previous);
        }

        step.Note(new DiagnosticEvent.RecoveryLearned(theirs[^1]));
    }
}
