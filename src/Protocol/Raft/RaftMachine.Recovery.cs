using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Raft's part of a quorum recovery (protocol.md 14): one survivor continues, the others follow it, and lost disks are
/// retired.</summary>
internal sealed partial class RaftMachine
{
    /// <summary>How far a recovery advances the term.</summary>
    /// <remarks>The lost nodes may have had terms that no survivor saw. Reusing one would give it two masters (S1), also for external
    /// systems that use the term as a fencing token. This many elections would take days.</remarks>
    internal const long TermsApart = 1_000_000;

    /// <summary>The known recoveries, from this node's disk or from a peer's hello. The list never shrinks.</summary>
    /// <remarks>This node's own recovery is listed only after its fsync. Peers must not learn of a recovery that a crash could
    /// undo.</remarks>
    public EquatableArray<RecoveryMark> Recoveries
    {
        get;
        private set
        {
            field = value;
            Lineage = Lineage.Of(cluster, value);
        }
    }

    /// <summary>A hash of <see cref="Recoveries"/>.</summary>
    public Lineage Lineage { get; private set; }

    /// <summary>The number of the newest known recovery; 0: there was none.</summary>
    public long Epoch => Recoveries.Count > 0 ? Recoveries[^1].Epoch : 0;

    /// <summary>The number of the newest recovery in this node's log, fsynced or not.</summary>
    public long LogEpoch => log.Epoch;

    /// <summary>See <see cref="HardState.RetiredBy"/>.</summary>
    public long RetiredBy { get; private set; }

    /// <summary>This node's disk is out of the cluster, so it can neither campaign nor be the base of a recovery.</summary>
    /// <remarks>Either the committed log declares the disk lost, or this node has retired it on finding that a recovery excluded it or that
    /// its log has diverged. A retired disk ignores all Raft messages.</remarks>
    public bool IsOut => RetiredBy != 0 || host.IsLost(new Voter(self, disk));

    /// <summary>Like <see cref="LeaderHeardAt"/>, but the leader of two that ignores check-quorum gives the other voter's last reply. Null:
    /// no leader is known, or that voter no longer has its disk.</summary>
    /// <remarks>If the other voter never returns, such a leader may stay for ever without committing anything. It must not block a
    /// recovery.</remarks>
    public Instant? LeaderFollowedAt
    {
        get
        {
            if (!IsLeader || !StaysAloneOfTwo || OtherOfTwo is not { } other)
            {
                return LeaderHeardAt;
            }

            var peer = progress[other.Node];
            return peer.Disk == default || peer.Holds(other) ? peer.RepliedAt : null;
        }
    }

    /// <summary>The last entry's term and index, which recoveries compare.</summary>
    public (Term Term, LogIndex Index) Last => (log.LastTerm, log.LastIndex);

    /// <summary>Makes this node the only voter, with the log that it has. The caller has checked the plan.</summary>
    /// <param name="seen">The highest term that any survivor has seen.</param>
    /// <param name="isRestore">The log comes from a backup.</param>
    /// <param name="skipsAhead">The entry gets an index above those that lost entries may have had; see <see cref="LostHistory"/>.</param>
    /// <remarks>The entry, term and vote are one write, so a crash cannot leave half a recovery (R3). No peer gets the entry before the
    /// fsync, because all peers are now non-voters and get only committed entries.</remarks>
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

        // The entry belongs to the term that StartElection begins below, in which this node elects itself.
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

    /// <summary>Cancels this node's recovery if it is not on disk yet, so that no peer knows of it. The term stays, since it may have been
    /// written.</summary>
    public void TakeBackRecovery()
    {
        if (LogEpoch > Epoch)
        {
            BecomeFollower(term, null);
            TruncateAfter(log.Recoveries[^1].BaseIndex);
        }
    }

    /// <summary>Checks that a peer has no conflicting recovery, and that no recovery has declared its disk lost.</summary>
    /// <returns>Why the peer is refused; null: it is accepted.</returns>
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

    /// <summary>Adopts the recoveries that an accepted peer knows and this node does not (R5).</summary>
    /// <remarks>This disk is retired if one of them declared it lost, or if the first discarded an entry that is committed here.</remarks>
    /// <returns>Why this disk is retired; null: it is not.</returns>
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

    /// <summary>Tells the operator why this disk is retired and what to do; null: it is not retired.</summary>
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
    /// <param name="index">The index of another of the leader's entries, of which only the term and time are known.</param>
    private bool HasDiverged(EquatableArray<Entry> entries, LogIndex index, Term indexTerm, long? unixMs)
    {
        var isDiverged = Contradicts(index, indexTerm, unixMs);
        foreach (var entry in entries)
        {
            // After a loss, the leader's log skips indexes. If that gap contains our commit index, the leader lacks a committed entry.
            var skipsCommitted = entry.Previous.CompareTo(CommitIndex) < 0 && entry.Index.CompareTo(CommitIndex) > 0;
            isDiverged |= skipsCommitted || Contradicts(entry.Index, entry.Term, entry.UnixMs);
        }

        if (isDiverged)
        {
            // If the log lacks a known recovery, blame that. It may have discarded a committed entry that RecoveryMark.Keeps could not
            // detect.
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

    /// <summary>Adopts a peer's recoveries, stops following the old leader, and drops the uncommitted entries that the recovery
    /// discarded.</summary>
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
