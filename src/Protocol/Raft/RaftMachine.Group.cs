using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The safety rules for changing the voters (protocol.md 5, 6, 7). <see cref="MembershipController"/> decides which changes to
/// make.</summary>
internal sealed partial class RaftMachine
{
    /// <summary>When the uncommitted voter change was fsynced here, and so could first be sent; null: not yet.</summary>
    private Instant? changeLeftAt;

    /// <summary>The group as far as it is committed.</summary>
    public EquatableArray<Voter> CommittedVoters => log.VotersAt(CommitIndex);

    /// <summary>A change that is appended and not committed; null: none.</summary>
    public EntryPayload.GroupChanged? OpenChange =>
        log.GroupFrom.CompareTo(CommitIndex) > 0 ? log.Find(log.GroupFrom)!.Payload as EntryPayload.GroupChanged : null;

    /// <summary>This node's disk is keeping up. A voter change is fsynced before it is sent, so on a slow disk it would delay all later
    /// entries.</summary>
    public bool IsDiskPrompt =>
        !host.IsDiskStalled && (stuckSince is not { } since || step.Now - since < options.BeatEvery);

    /// <summary>The open change has not committed within an election timeout of its fsync here, and should be undone (G2).</summary>
    /// <remarks>The undo is a second change that restores the committed voters. Before the fsync, the change has not been sent, and an undo
    /// could not be sent either. A change from an even number of voters is never undone, because nodes that could commit the undo could
    /// also commit the change: any three of four voters, for example, still make a majority if a voter is added or removed.</remarks>
    public bool IsChangeOverdue =>
        OpenChange is { Cause: not GroupCause.Undone }
        && CommittedVoters.Count % 2 == 1
        && changeLeftAt is { } at
        && step.Now - at >= options.ElectionTimeoutMin;

    /// <summary>Appends a change of the group as leader (G1, G2).</summary>
    /// <returns>False: it may not be changed now; nothing happened.</returns>
    public bool ChangeGroup(EquatableArray<Voter> voters, Voter changed, GroupCause cause, IncidentId? incident = null)
    {
        var mayChange = IsReady && (OpenChange is null || (cause == GroupCause.Undone && IsChangeOverdue));
        if (!mayChange || !Propose(new EntryPayload.GroupChanged(voters, changed, cause, incident)))
        {
            return false;
        }

        changeLeftAt = null;

        // An undo may restore a voter that the leader has stopped tracking since its removal.
        FollowAll();
        return true;
    }

    /// <summary>Sets the nodes that get the log in addition to the voters: every node that this one has a link to.</summary>
    public void Follow(EquatableArray<NodeId> others)
    {
        nodes = others;
        if (IsLeader)
        {
            foreach (var node in progress.Keys.ToArray())
            {
                if (!nodes.Contains(node) && !IsVoterNode(node))
                {
                    progress.Remove(node);
                }
            }

            FollowAll();
        }
    }

    // Voters always get the log, even if they are not in the topology, because the two change at different times.
    private void FollowAll()
    {
        foreach (var node in nodes.Concat(Voters.Select(voter => voter.Node)))
        {
            if (node != self && !progress.ContainsKey(node))
            {
                progress[node] = new Progress { Next = log.LastIndex.Next, RepliedAt = step.Now };
            }
        }
    }

    /// <summary>The voter has answered, with the disk that it votes under, a beat sent within the last three beat intervals.</summary>
    public bool IsLive(Voter voter) =>
        voter.Node == self
            ? voter.Disk == disk
            : progress.TryGetValue(voter.Node, out var peer)
                && peer.Holds(voter)
                && peer.AnsweredBeatOf is { } at
                && step.Now - at <= options.BeatEvery * 3;

    /// <summary>A majority has answered a beat that was sent after that instant, as in Raft's ReadIndex. So no later term had a leader
    /// then, and this log has every entry that was committed by then.</summary>
    public bool HasLedAt(Instant then)
    {
        var answered = 0;
        foreach (var voter in Voters)
        {
            if (
                voter.Node == self
                    ? voter.Disk == disk
                    : progress.TryGetValue(voter.Node, out var peer) && peer.Holds(voter) && peer.AnsweredBeatOf > then
            )
            {
                answered++;
            }
        }

        return IsReady && answered >= Majority;
    }

    /// <summary>This process was paused for long enough that another leader may have been elected, and no majority has confirmed it
    /// since.</summary>
    public bool MayBeReplaced => pausedUntil is { } at && !HasLedAt(at);

    /// <summary>The disk with which a node answers in this term; null: it does not answer.</summary>
    /// <remarks>A non-voter may get only one beat per minimum election timeout, so the three beats of <see cref="IsLive"/> would be too
    /// short.</remarks>
    public DiskId? AnsweringDisk(NodeId node)
    {
        if (node == self)
        {
            return disk;
        }

        return
            progress.TryGetValue(node, out var peer)
            && peer.AnsweredBeatOf is { } at
            && step.Now - at <= options.ElectionTimeoutMin + options.BeatEvery
            ? peer.Disk
            : null;
    }

    /// <summary>Resets a node's progress if it announces another disk, since the old disk's acknowledgements no longer count.</summary>
    public void NoteDisk(NodeId node, DiskId now)
    {
        if (progress.TryGetValue(node, out var peer) && peer.Disk != default && peer.Disk != now)
        {
            peer.TakeDisk(now, probe);
        }
    }

    /// <summary>Stops counting a restarted node as live until its new process answers. Its machine may have crashed and lost
    /// writes.</summary>
    public void NoteRestarted(NodeId node)
    {
        if (progress.TryGetValue(node, out var peer))
        {
            peer.AnsweredBeatOf = null;
            peer.DoubtSnapshot(step.Now);
        }
    }

    /// <summary>In this term, the node has reported fewer entries than it had fsynced, so its disk was rolled back (B5).</summary>
    public bool HasGoneBack(NodeId node) => progress.TryGetValue(node, out var peer) && peer.WentBack;

    /// <summary>A node has fsynced the log up to here (G4).</summary>
    /// <remarks>A node that rejects entries does not count. It may have lost what it acknowledged, which the next request will
    /// show.</remarks>
    public bool HasFsynced(NodeId node, LogIndex upTo) =>
        progress.TryGetValue(node, out var peer) && peer.Refused is null && peer.Match.CompareTo(upTo) >= 0;

    /// <summary>The leader of two voters ignores check-quorum while the other is reported to be going down or has lost its disk.</summary>
    /// <remarks>Nothing can commit until that voter returns or is removed. Only a leader can remove it, and none could be elected
    /// again.</remarks>
    private bool StaysAloneOfTwo =>
        OtherOfTwo is { } other && (host.ReportOn(other.Node) is not null || IsLostToBoth(other));

    /// <summary>The votes needed to win. In a group of two, one is enough if the other's disk is lost: that voter can never lead, and only
    /// a leader can remove it.</summary>
    private int VotesWanted => OtherOfTwo is { } other && IsLostToBoth(other) ? 1 : Majority;

    /// <summary>This node is one of two voters, and its disk is lost. The other may elect itself at any time, so adding a third voter could
    /// give one term two leaders.</summary>
    public bool IsLostOfTwo => Voters.Count == 2 && IsOut;

    private Voter? OtherOfTwo => Voters.Count == 2 ? Voters[Voters[0].Node == self ? 1 : 0] : null;

    /// <summary>The loss of the other voter's disk is committed. In a group of two, both have every committed entry, so the other voter has
    /// that one too and does not vote.</summary>
    private bool IsLostToBoth(Voter other) => OpenChange is null && host.IsLost(other);

    private void NoteDurableChange(LogIndex before)
    {
        if (IsLeader && log.GroupFrom.CompareTo(before) > 0 && log.GroupFrom.CompareTo(durableIndex) <= 0)
        {
            changeLeftAt = step.Now;
        }
    }

    /// <summary>How many entries from an index on may be sent to a node now.</summary>
    /// <remarks>A voter change is fsynced here before it is sent. A removed node does not get its removal before the commit (G1). If the
    /// leader died then, that node would have the longest log but could not campaign, and would refuse the vote that the others need. A
    /// removal that was undone is sent in one batch with the entry that restores the voter.</remarks>
    private int BatchFor(NodeId to, LogIndex from)
    {
        var groups = log.Groups;
        var first = groups.Count;
        while (first > 1 && groups[first - 1].From.CompareTo(DurableCommitIndex) > 0)
        {
            first--;
        }

        var last = LastToLeave;
        var end = EndOfBatch(from, last);
        for (var at = first; at < groups.Count && groups[at].From.Value <= end; at++)
        {
            var isRemoval = IsInGroup(groups[at - 1].Voters, to) && !IsInGroup(groups[at].Voters, to);
            if (isRemoval && groups[at].From.CompareTo(from) >= 0 && groups[at].From.CompareTo(CommitIndex) > 0)
            {
                // If the removal and its undo do not both fit, end this batch before the removal, so that the next one starts with it. Only
                // a batch that starts with the removal may exceed the limit to include the undo (S12).
                var isWhole =
                    PromotedAgainAt(to, at, last) is { } again && (again.Value <= end || groups[at].From == from);
                end = isWhole ? Math.Max(end, PromotedAgainAt(to, at, last)!.Value.Value) : groups[at].From.Value - 1;
            }
        }

        return log.CountBetween(from.Previous, new(end));
    }

    /// <summary>The last index that fits into one message, by count and by size. The first entry always fits.</summary>
    private long EndOfBatch(LogIndex from, LogIndex last)
    {
        var (count, bytes) = (0, 0);
        foreach (var entry in log.From(from))
        {
            bytes += EntrySize.BytesAtMost(entry.Payload);
            if (count == options.EntriesPerAppendMax || (count > 0 && bytes > EntrySize.BatchBytesMax))
            {
                return Math.Min(last.Value, entry.Previous.Value);
            }

            count++;
        }

        return last.Value;
    }

    /// <summary>The last index that may be sent. It precedes the first voter change that is not fsynced here yet (G1).</summary>
    private LogIndex LastToLeave
    {
        get
        {
            var groups = log.Groups;
            var last = log.LastIndex;
            for (var at = groups.Count - 1; at >= 1 && groups[at].From.CompareTo(durableIndex) > 0; at--)
            {
                last = groups[at].From.Previous;
            }

            return last;
        }
    }

    /// <summary>The index of the first later change that makes a removed node a voter again; null: there is none that may be
    /// sent.</summary>
    private LogIndex? PromotedAgainAt(NodeId node, int after, LogIndex last)
    {
        for (var at = after + 1; at < log.Groups.Count && log.Groups[at].From.CompareTo(last) <= 0; at++)
        {
            if (IsInGroup(log.Groups[at].Voters, node))
            {
                return log.Groups[at].From;
            }
        }

        return null;
    }

    /// <summary>Up to here the log is both committed and on the own disk.</summary>
    private LogIndex DurableCommitIndex => LogIndex.Min(CommitIndex, durableIndex);

    private static bool IsInGroup(EquatableArray<Voter> voters, NodeId node)
    {
        foreach (var voter in voters)
        {
            if (voter.Node == node)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Detects a rolled-back disk: the peer reports less than it had fsynced when the request was sent (B5).</summary>
    /// <remarks>Comparing with the send time rules out reordered replies. A request never starts below that known index, so a peer that
    /// accepts it must report at least as much. A rejection is proof only if the request started exactly there.</remarks>
    private void NoteIfWentBack(NodeId from, Progress peer, Message.AppendEntriesReply reply)
    {
        if (
            peer.TakeProbe(reply.Probe) is { } asked
            // A disk can roll back twice, but replies to requests from before the first detection must not count as a second time.
            && (!peer.WentBack || peer.Match.CompareTo(asked.Known) >= 0)
            && reply.Matched.CompareTo(asked.Known) < 0
            && (reply.Accepted || asked.Previous == asked.Known)
        )
        {
            if (!peer.WentBack)
            {
                step.Note(new DiagnosticEvent.DiskWentBack(from, asked.Known, reply.Matched));
            }

            peer.WentBack = true;
            peer.Match = default;
            peer.Next = reply.Matched.Next;
        }
    }
}
