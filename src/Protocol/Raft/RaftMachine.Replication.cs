using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class RaftMachine
{
    private const int AnsweringBeats = 10;

    // Two are left for the question and its answer to travel.
    private const int UnaskedBeatsMax = AnsweringBeats - 2;

    // After the ack has left, and together with failures that commit meanwhile.
    private static readonly TimeSpan AnnounceFailureAfter = TimeSpan.FromMilliseconds(5);

    private readonly SortedList<NodeId, Progress> progress = [];
    private LogIndex firstOfTerm;
    private LogIndex verifiedIndex;
    private ulong probe;
    private ulong lastProbeSeen;
    private Instant nextBeat = Instant.Never;
    private Instant announceAt = Instant.Never;
    private Instant quorumDeadline = Instant.Never;
    private Instant? pausedUntil;
    private Instant allBeatenAt;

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
        allBeatenAt = step.Now;
        listener.OnLeadership(true);
    }

    private void AppendAsLeader(EntryPayload payload)
    {
        var entry = Entry.After(log.LastIndex, term, payload, listener.EntryTime());
        AppendToLog(entry);
        listener.OnAppended(entry);
    }

    /// <summary>Sends what is new; called once at the end of a step, or of several that come together, so that their
    /// entries travel together.</summary>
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
                // It has been sent all that there is: so it is after nearly every step.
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

    /// <summary>Something is committed that this node does not know to be.</summary>
    private bool HasNews(Progress peer) =>
        (peer.Next.CompareTo(CommitIndex) <= 0 && IsAnswering(peer))
        || (peer.SentCommit.CompareTo(CommitIndex) < 0 && peer.Match.CompareTo(CommitIndex) >= 0);

    /// <summary>Without a vote nobody waits for its copy: it gets what is committed with the beats, unless that is much.</summary>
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

        if (stuckSince is { } since && step.Now - since >= options.ElectionTimeoutMin && log.LastIndex != durableIndex)
        {
            HandOverStuckDisk();
        }

        if (isHeartbeat || step.Now >= nextBeat)
        {
            nextBeat = step.Now + options.BeatEvery;

            // However slow heartbeats are: who is not asked in time counts as one that does not answer (ADR 66).
            var gap = nextBeat - allBeatenAt;
            var isForAll =
                isHeartbeat || gap >= options.ElectionTimeoutMin || gap >= options.BeatEvery * UnaskedBeatsMax;
            allBeatenAt = isForAll ? step.Now : allBeatenAt;
            foreach (var (node, peer) in progress)
            {
                // Without a vote nobody waits for the beat; the rhythm of heartbeats is enough to be followed.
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

    /// <summary>A leader that does not hear a majority is none: it steps down before somebody else is elected for long.</summary>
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

            // It hears its leader meanwhile, and what it answers says that it is there to take one.
            previous = log.SnapshotIndex;
        }

        var entries = !isBehindLog && IsAnswering(peer) ? log.Slice(peer.Next, MostOf(to, peer)) : [];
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

    /// <summary>Until its first commit a leader has no time to find out that a rail is cut (ADR 63).</summary>
    private Spread SpreadOf(NodeId to, EquatableArray<Entry> entries) =>
        !IsReady && IsVoterNode(to) && EntrySize.AreSmall(entries) ? Spread.All : Spread.One;

    /// <summary>What is not committed goes to those only who can commit it: others would fsync at that very moment.</summary>
    private int MostOf(NodeId to, Progress peer)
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
                // Held on its way: taken, it would have all sent again, a snapshot too.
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
            // Once for all that were on their way: each would have the rest of the log sent again, and breed more refusals (S12).
            peer.SetBack(reply.Matched, probe + 1);
        }

        // That it has led since its pause stays true, whatever becomes of those who have said so.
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

    /// <summary>Commits what the own log proves to be committed, whoever leads.</summary>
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
            // It answers no request of this term: whoever leads now may have started anew and come to the same number (B5).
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

        if (append.PreviousIndex.CompareTo(CommitIndex) >= 0 && log.TermAt(append.PreviousIndex) != append.PreviousTerm)
        {
            var hint = append.PreviousIndex.CompareTo(log.LastIndex) > 0 ? log.LastIndex : CommitIndex;
            Say(from, new Message.AppendEntriesReply(term, disk, false, hint, append.Probe));
            return;
        }

        if (!TakeEntries(append.Entries))
        {
            Say(from, new Message.AppendEntriesReply(term, disk, false, log.LastIndex, append.Probe));
            return;
        }

        // Only now: what the disk tells later must not be an answer to a request that was refused.
        lastProbeSeen = append.Probe;
        var last = append.Entries.Count > 0 ? append.Entries[^1].Index : append.PreviousIndex;
        verifiedIndex = LogIndex.Max(verifiedIndex, last);
        var commit = LogIndex.Min(append.CommitIndex, verifiedIndex);
        if (commit.CompareTo(CommitIndex) > 0)
        {
            Commit(commit);
        }

        // What is not on disk yet is told when it is; a reply before that says no more than one to a beat.
        if (append.Entries.Count == 0 || durableIndex.CompareTo(last) >= 0)
        {
            TellDurable(from, append.Probe);
        }
    }

    /// <summary>Appends what is new, and drops what contradicts the leader.</summary>
    /// <returns>False: too much is waiting for the disk; nothing was taken.</returns>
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

    /// <summary>A beat that was held for longer than it takes to miss a leader says nothing of now, if others could elect
    /// one that is heard in time. Where everything is slow there is nobody better, and it counts.</summary>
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

    private bool FollowLeader(NodeId from, Term leaderTerm, bool isLate = false)
    {
        if (IsLeader && leaderTerm == term)
        {
            throw new InvalidOperationException($"two leaders in term {term}: {self} and {from}");
        }

        if (isLate && leaderTerm == term && Role == RaftRole.PreCandidate)
        {
            // It stands because of such beats; what they carry is taken.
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

        // An empty disk belongs to no cluster yet and takes no log before it does (B2).
        return !cluster.IsNone;
    }

    private void TellLeaderDurable()
    {
        if (Leader is { } leader && leader != self)
        {
            // A new leader has asked on every rail, and the one that brought the last copy is the slowest (ADR 63).
            TellDurable(leader, lastProbeSeen, IsVoter && log.TermAt(CommitIndex) != term ? Spread.All : Spread.One);
        }
    }

    private void TellDurable(NodeId leader, ulong answering, Spread spread = Spread.One)
    {
        var matched = LogIndex.Min(durableIndex, verifiedIndex);
        Say(leader, new Message.AppendEntriesReply(term, disk, true, matched, answering), spread);
    }
}
