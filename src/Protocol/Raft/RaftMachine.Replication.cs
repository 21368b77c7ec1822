using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class RaftMachine
{
    // A peer that has not replied for this many beat intervals gets only empty beats.
    private const int AnsweringBeats = 10;

    // Every peer gets a beat this often. That leaves two intervals for the round trip before it counts as not answering.
    private const int UnaskedBeatsMax = AnsweringBeats - 2;

    // A committed failure is announced to all nodes ahead of the next beat. The delay lets the ack go first, and batches other failures.
    private static readonly TimeSpan AnnounceFailureAfter = TimeSpan.FromMilliseconds(5);

    private readonly SortedList<NodeId, Progress> progress = [];

    /// <summary>The index of this leader's no-op.</summary>
    private LogIndex firstOfTerm;

    /// <summary>On a follower: the log is known to match this term's leader up to here. Nothing later may be acknowledged or
    /// committed.</summary>
    private LogIndex verifiedIndex;

    /// <summary>The number of the last AppendEntries or InstallSnapshot sent. A reply cites it to say which request it answers.</summary>
    private ulong probe;

    /// <summary>On a follower: the number of the last accepted request, which the reply after the fsync cites.</summary>
    private ulong lastProbeSeen;
    private Instant nextBeat = Instant.Never;

    /// <summary>When to send the commit index ahead of the next beat, because a failure was committed.</summary>
    private Instant announceAt = Instant.Never;
    private Instant quorumDeadline = Instant.Never;

    /// <summary>The end of the last pause of this process that was long enough for an election; null: none, or a majority has since
    /// confirmed this leader.</summary>
    private Instant? pausedUntil;
    private Instant lastBeatToAllAt;

    private void BecomeLeader()
    {
        Role = RaftRole.Leader;
        failedCandidacies = 0;
        progress.Clear();
        announceAt = Instant.Never;
        FollowAll();

        SetLeader(self);
        step.Note(new DiagnosticEvent.RoleChanged(Role, term));
        firstOfTerm = log.LastIndex.Next;
        quorumDeadline = step.Now + options.ElectionTimeoutMax + host.MasterGrace;
        nextBeat = step.Now + options.BeatEvery;
        AppendAsLeader(new EntryPayload.NoOp());
        lastBeatToAllAt = step.Now;
        listener.OnLeadership(true);
    }

    private void AppendAsLeader(EntryPayload payload)
    {
        var entry = Entry.After(log.LastIndex, term, payload, listener.EntryTime());
        AppendToLog(entry);
        listener.OnAppended(entry);
    }

    /// <summary>Sends new entries. It is called once after a step or a batch of steps, so that their entries share a message.</summary>
    public void Replicate()
    {
        if (!IsLeader)
        {
            return;
        }

        for (var at = 0; at < progress.Count; at++)
        {
            var peer = progress.GetValueAtIndex(at);
            if (peer.Next.CompareTo(log.LastIndex) > 0)
            {
                // The common case: the peer has been sent everything.
                continue;
            }

            var node = progress.GetKeyAtIndex(at);
            var takesMore = IsAnswering(peer) && peer.HasRoom && step.Now >= peer.SnapshotUntil;
            var needsSnapshot = peer.Next.CompareTo(log.SnapshotIndex) <= 0;
            if (takesMore && (IsVoterNode(node) ? needsSnapshot || BatchFor(node, peer.Next) > 0 : IsFarBehind(peer)))
            {
                SendAppend(node, peer);
            }
        }
    }

    /// <summary>The peer lacks committed entries, or has them but has not been sent the commit index.</summary>
    private bool HasNews(Progress peer) =>
        (peer.Next.CompareTo(CommitIndex) <= 0 && IsAnswering(peer))
        || (peer.SentCommit.CompareTo(CommitIndex) < 0 && peer.Match.CompareTo(CommitIndex) >= 0);

    /// <summary>No commit waits for a non-voter, so it normally gets entries with the beats. It gets them at once if it lacks a full
    /// batch.</summary>
    private bool IsFarBehind(Progress peer) =>
        log.CountAfter(peer.Next.Previous) - UncommittedCount >= options.EntriesPerAppendMax;

    private bool IsAnswering(Progress peer) => peer.IsAnswering(step.Now, options.BeatEvery * AnsweringBeats);

    private void WakeLeader(bool isHeartbeat)
    {
        if (step.Now >= quorumDeadline)
        {
            CheckQuorum();
            if (!IsLeader)
            {
                return;
            }
        }

        if (IsDiskStuck && step.Now >= nextStuckHandover)
        {
            HandOverStuckDisk();
        }

        if (isHeartbeat || step.Now >= nextBeat)
        {
            nextBeat = step.Now + options.BeatEvery;

            // Non-voters normally get a beat only with each heartbeat. If heartbeats are slow, send them extra beats, or they would count
            // as not answering.
            var gap = nextBeat - lastBeatToAllAt;
            var isForAll =
                isHeartbeat || gap >= options.ElectionTimeoutMin || gap >= options.BeatEvery * UnaskedBeatsMax;
            lastBeatToAllAt = isForAll ? step.Now : lastBeatToAllAt;
            foreach (var (node, peer) in progress)
            {
                // Non-voters have no election timer, so they need the other beats only when something was committed.
                if (isForAll || IsVoterNode(node) || HasNews(peer))
                {
                    SendAppend(node, peer);
                }
            }
        }

        if (step.Now >= announceAt)
        {
            announceAt = Instant.Never;
            foreach (
                var (node, peer) in progress.Where(pair =>
                    pair.Value.SentCommit != CommitIndex && IsAnswering(pair.Value)
                )
            )
            {
                SendAppend(node, peer);
            }
        }
    }

    private bool IsVoterNode(NodeId node)
    {
        foreach (var voter in Voters)
        {
            if (voter.Node == node)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Steps down if no majority answers, because the other voters may have elected another leader.</summary>
    private void CheckQuorum()
    {
        quorumDeadline = step.Now + (options.ElectionTimeoutMin / 2);
        var heard = 0;
        foreach (var voter in Voters)
        {
            if (
                voter.Node == self
                || (
                    progress.TryGetValue(voter.Node, out var peer)
                    && peer.Holds(voter)
                    && peer.IsAnswering(step.Now, options.ElectionTimeoutMax + host.MasterGrace)
                )
            )
            {
                heard++;
            }
        }

        if (heard < Majority && !StaysAloneOfTwo)
        {
            BecomeFollower(term, null);
        }
    }

    private void SendAppend(NodeId to, Progress peer)
    {
        var previous = log.Before(peer.Next);
        var isBehindLog = previous.CompareTo(log.SnapshotIndex) < 0;
        if (isBehindLog)
        {
            if (IsAnswering(peer) && step.Now >= peer.SnapshotUntil)
            {
                SendSnapshot(to, peer);
                return;
            }

            // Send an empty beat instead. The peer keeps hearing its leader, and its reply shows that it can receive a snapshot.
            previous = log.SnapshotIndex;
        }

        var entries = !isBehindLog && IsAnswering(peer) ? log.Slice(peer.Next, EntriesAllowedFor(to, peer)) : [];
        var previousTerm = log.TermAt(previous) ?? throw new InvalidOperationException($"no term at {previous}");
        peer.SentAt = step.Now;
        peer.SentCommit = CommitIndex;
        peer.NoteProbe(probe + 1, step.Now, previous);
        var append = new Message.AppendEntries(term, disk, previous, previousTerm, CommitIndex, ++probe, entries)
        {
            PreviousUnixMs = log.Find(previous)?.UnixMs,
        };
        Say(to, append, SpreadOf(to, entries));
        if (entries.Count > 0)
        {
            peer.Next = entries[^1].Index.Next;
        }
    }

    /// <summary>Until its first commit, a new leader sends small appends on every rail, because detecting a cut rail would delay the
    /// failover.</summary>
    private Spread SpreadOf(NodeId to, EquatableArray<Entry> entries) =>
        !IsReady && IsVoterNode(to) && EntrySize.AreSmall(entries) ? Spread.All : Spread.One;

    /// <summary>Non-voters get only committed entries. Otherwise they would fsync at the same moment as the voters that the commit waits
    /// for.</summary>
    private int EntriesAllowedFor(NodeId to, Progress peer)
    {
        var batch = BatchFor(to, peer.Next);
        return IsVoterNode(to) ? batch : Math.Min(log.CountBetween(peer.Next.Previous, CommitIndex), batch);
    }

    private void OnAppendEntriesReply(NodeId from, Message.AppendEntriesReply reply)
    {
        if (reply.Term.CompareTo(term) > 0)
        {
            BecomeFollower(reply.Term, null);
        }

        if (!IsLeader || reply.Term != term || !progress.TryGetValue(from, out var peer))
        {
            return;
        }

        if (peer.Disk != reply.Disk)
        {
            if (reply.Probe <= peer.LastProbeOfFormerDisk)
            {
                // This may be a delayed reply from the former disk. Accepting it would reset the progress and resend everything, even a
                // snapshot.
                return;
            }

            peer.TakeDisk(reply.Disk, probe);
        }

        peer.RepliedAt = step.Now;
        NoteIfWentBack(from, peer, reply);
        if (reply.Accepted)
        {
            if (reply.Matched.CompareTo(peer.Match) > 0)
            {
                peer.Match = reply.Matched;
                if (peer.Next.CompareTo(reply.Matched) <= 0)
                {
                    peer.Next = reply.Matched.Next;
                }

                AdvanceCommit();
            }

            peer.NoteTaken(step.Now);
        }
        else if (reply.Matched.Next.CompareTo(peer.Next) < 0 && reply.Probe >= peer.FirstProbeAgain)
        {
            // Move back only once for all requests that were in flight. Resending the log for each rejection would cause more rejections
            // (S12).
            peer.SetBack(reply.Matched, probe + 1);
        }

        // Once a majority has confirmed this leader after its pause, forget the pause. The proof holds even if those voters fail later.
        pausedUntil = MayBeReplaced ? pausedUntil : null;
    }

    private void AdvanceCommit()
    {
        var matches = new List<LogIndex>(Voters.Count);
        foreach (var voter in Voters)
        {
            if (voter.Node == self)
            {
                matches.Add(voter.Disk == disk ? durableIndex : default);
            }
            else
            {
                matches.Add(progress.TryGetValue(voter.Node, out var peer) && peer.Holds(voter) ? peer.Match : default);
            }
        }

        matches.Sort();
        var held = matches[matches.Count - Majority];

        // Only an entry of this term is committed by counting; older ones come with it (Raft, figure 8).
        if (held.CompareTo(CommitIndex) > 0 && log.TermAt(held) == term)
        {
            Commit(held);
        }
    }

    /// <summary>Commits entries that this node's log itself proves to be committed, without waiting for a leader. For example, a second
    /// topology change proves that the first was committed (<see cref="ImpliedTopology"/>).</summary>
    public void CommitProven(LogIndex upTo)
    {
        if (upTo.CompareTo(CommitIndex) > 0)
        {
            Commit(upTo);
        }
    }

    private void Commit(LogIndex upTo)
    {
        var entries = log.Slice(CommitIndex.Next, log.CountBetween(CommitIndex, upTo));
        CommitIndex = upTo;
        if (
            IsLeader
            && entries.Any(static entry => entry.Payload is EntryPayload.Opened opened && opened.Kind.IsFatal())
        )
        {
            announceAt = Instant.Min(announceAt, step.Now + AnnounceFailureAfter);
        }

        listener.OnCommitted(entries);
    }

    private void OnAppendEntries(NodeId from, Message.AppendEntries append)
    {
        if (append.Term.CompareTo(term) < 0)
        {
            // Reply with probe 0. The reply carries our term, whose leader may have used the same probe number for another request, and
            // could mistake the reply for a rolled-back disk (B5).
            Say(from, new Message.AppendEntriesReply(term, disk, false, log.LastIndex, 0));
            return;
        }

        if (!FollowLeader(from, append.Term, IsLate(from, append)))
        {
            return;
        }

        if (HasDiverged(append.Entries, append.PreviousIndex, append.PreviousTerm, append.PreviousUnixMs))
        {
            return;
        }

        // This is Raft's consistency check. Committed entries may be compacted, and HasDiverged has checked them as far as possible.
        if (append.PreviousIndex.CompareTo(CommitIndex) >= 0 && log.TermAt(append.PreviousIndex) != append.PreviousTerm)
        {
            // Tell the leader where to resume: after our last entry if our log is too short, or else after the last committed one.
            var hint = append.PreviousIndex.CompareTo(log.LastIndex) > 0 ? log.LastIndex : CommitIndex;
            Say(from, new Message.AppendEntriesReply(term, disk, false, hint, append.Probe));
            return;
        }

        var wasDiskIdle = appendsInFlight.Count == 0 && termTicket.CompareTo(step.Persisted) <= 0;
        if (!TakeEntries(append.Entries))
        {
            Say(from, new Message.AppendEntriesReply(term, disk, false, log.LastIndex, append.Probe));
            return;
        }

        // Set this only after accepting. The reply after the fsync cites this probe, and must not cite a rejected request.
        lastProbeSeen = append.Probe;
        var last = append.Entries.Count > 0 ? append.Entries[^1].Index : append.PreviousIndex;
        verifiedIndex = LogIndex.Max(verifiedIndex, last);
        var commit = LogIndex.Min(append.CommitIndex, verifiedIndex);
        if (commit.CompareTo(CommitIndex) > 0)
        {
            Commit(commit);
        }

        // If the entries are not on disk yet, OnPersisted replies. A reply now would acknowledge nothing new.
        if (append.Entries.Count == 0 || durableIndex.CompareTo(last) >= 0)
        {
            TellDurable(from, append.Probe);
        }
        else if (wasDiskIdle && DurableSpread == Spread.One)
        {
            // An ack may be waiting for this write, so save it the step after the fsync.
            step.ReplyAfterWrite(from, new Message.AppendEntriesReply(term, disk, true, last, append.Probe));
        }
    }

    /// <summary>Appends what is new, and drops what contradicts the leader.</summary>
    /// <returns>False: too many entries are waiting for the disk, and the remaining ones were not appended.</returns>
    private bool TakeEntries(EquatableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Index.CompareTo(log.SnapshotIndex) <= 0 || log.TermAt(entry.Index) == entry.Term)
            {
                continue;
            }

            if (entry.Previous.CompareTo(log.LastIndex) < 0)
            {
                if (entry.Previous.CompareTo(CommitIndex) < 0)
                {
                    throw new InvalidOperationException($"a committed entry would be dropped: {entry.Index}");
                }

                TruncateAfter(entry.Previous);
            }

            if (IsDiskFarBehind)
            {
                return false;
            }

            AppendToLog(entry);
        }

        return true;
    }

    /// <summary>A beat that was delayed for an election timeout does not reset the election timer, so that a congested leader is
    /// replaced.</summary>
    /// <remarks>This applies only if a majority without that leader is heard promptly. If the whole network is slow, no other leader would
    /// be better.</remarks>
    private bool IsLate(NodeId leader, Message.AppendEntries append) =>
        append.Held >= options.ElectionTimeoutMin && IsVoter && CanElectInTime(without: leader);

    private bool CanElectInTime(NodeId without)
    {
        var count = 0;
        foreach (var voter in Voters)
        {
            if (voter.Node == self || (voter.Node != without && host.IsHeardInTime(voter.Node)))
            {
                count++;
            }
        }

        return count >= Majority;
    }

    /// <summary>Accepts the sender as leader. Returns whether its entries may be stored.</summary>
    private bool FollowLeader(NodeId from, Term leaderTerm, bool isLate = false)
    {
        if (IsLeader && leaderTerm == term)
        {
            throw new InvalidOperationException($"two leaders in term {term}: {self} and {from}");
        }

        if (isLate && leaderTerm == term && Role == RaftRole.PreCandidate)
        {
            // This node campaigns because the beats are late. Accept the entries, but remain a pre-candidate.
            return !cluster.IsNone;
        }

        if (leaderTerm != term || Role != RaftRole.Follower || Leader != from)
        {
            BecomeFollower(leaderTerm, from);
        }

        if (!isLate)
        {
            failedCandidacies = 0;
            lastLeaderBeat = leaderHeardAt = step.Now;
            ResetElectionDeadline(step.Now);
        }

        // An empty disk accepts no entries until it has joined a cluster (B2).
        return !cluster.IsNone;
    }

    /// <summary>A voter replies on every rail until the term's first commit. The new leader sends on all of them, and the rail that
    /// brought the last copy is the slowest.</summary>
    private Spread DurableSpread => IsVoter && log.TermAt(CommitIndex) != term ? Spread.All : Spread.One;

    private void TellLeaderDurable()
    {
        if (
            Leader is { } leader
            && leader != self
            && DurableReply(lastProbeSeen) is var reply
            && reply != step.SentReply
        )
        {
            Say(leader, reply, DurableSpread);
        }
    }

    private void TellDurable(NodeId leader, ulong answering) => Say(leader, DurableReply(answering));

    private Message.AppendEntriesReply DurableReply(ulong answering) =>
        new(term, disk, true, LogIndex.Min(durableIndex, verifiedIndex), answering);
}
