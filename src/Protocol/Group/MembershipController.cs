using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides as ready master who leaves the control group and who is seated (protocol.md 6 and B4).</summary>
/// <remarks>One change at a time, whatever its cause; each is appended only under its rule's exact conditions. This file
/// takes seats away; giving them is in Seating.</remarks>
internal sealed partial class MembershipController(
    NodeId self,
    ActiveTopology activeTopology,
    ProtocolOptions options,
    StepContext step,
    RaftMachine raft,
    StateVersions states,
    IPeerView peers
)
{
    /// <summary>Presence comes each two seconds.</summary>
    private static readonly TimeSpan PresenceLasts = TimeSpan.FromSeconds(4);

    /// <summary>A handover holds entries up for the least election timeout, and they must have their turn in between.</summary>
    private TimeSpan HandOverEvery =>
        TimeSpan.FromSeconds(Math.Max(5, options.ElectionTimeoutMin.TotalSeconds * 5 / 3));

    private readonly Dictionary<NodeId, (DiskId Disk, Instant At)> present = [];
    private readonly Dictionary<NodeId, (string Reason, Instant Since, bool IsReported)> waits = [];
    private Instant? readySince;
    private Instant nextReview;
    private Instant nextHandOver;
    private Instant nextAwait;
    private NonVoters nonVoters;

    /// <summary>G9: the node is to have no vote, as of the last review.</summary>
    public bool IsNonVoter(NodeId node) => nonVoters.Removes(peers.PreferenceOf(node));

    /// <summary>A node tells which disk it has, by itself: no other word of a lost disk counts (B4).</summary>
    public void OnPresence(NodeId node, DiskId disk) => present[node] = (disk, step.Now);

    /// <summary>By the rhythm of the leader's beat, at which consensus wakes anyway.</summary>
    public void Wake()
    {
        if (!raft.IsReady)
        {
            waits.Clear();

            // A master that was deposed without knowing it has noted a commit index that was long passed (G4).
            marks.Clear();
            readySince = null;
            nonVoters = default;
            return;
        }

        readySince ??= step.Now;

        if (step.Now >= nextReview)
        {
            nextReview = step.Now + options.BeatEvery;
            NoteCommitIndex();
            Review();
        }
    }

    /// <summary>A voter may have the whole log just now, and lack the next entry by the next review (ADR 48).</summary>
    public void OnReply()
    {
        if (raft.AwaitsSuccessor && raft.IsReady && raft.OpenChange is null && raft.IsDiskPrompt)
        {
            _ = TryHandOver();
        }
    }

    /// <summary>A change is committed. The seat of a lost disk, which has no vote, goes with the next one, and that at once.</summary>
    public void OnChanged()
    {
        if (raft.Voters.Any(states.Committed.Group.IsLost))
        {
            nextReview = step.Now;
        }
    }

    /// <summary>A wish that a node stop, or stop not after all.</summary>
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
    public MasterReply OnProposal(EntryPayload.StopPlanned proposal) =>
        DrainRules.OnProposal(proposal, states.Appended, activeTopology, raft, () =>
            VoterOf(proposal.Node) is { } voter && !HasSuccessor(proposal.Node) && !MayGo(voter)
                ? "the cluster would lose quorum, and no other node can replace it as voter; start the nodes that are down first"
                : null
        );

    /// <summary>The committed log shows what was wished: whoever is to stop has no seat any more.</summary>
    /// <remarks>And nothing says otherwise that is only appended: the next master may commit that, and never have this wish.</remarks>
    public bool IsTrue(EntryPayload.StopPlanned proposal) =>
        DrainRules.IsCommitted(proposal, states.Committed, raft)
        && (
            proposal.IsOff
            || (VoterOf(proposal.Node) is null && !raft.CommittedVoters.Any(voter => voter.Node == proposal.Node))
        );

    private void Review()
    {
        nonVoters = NonVotersWithout(null);
        TellLostDisks();
        DeclareRolledBackNonVoters();
        if (raft.OpenChange is { } open)
        {
            if (raft.IsChangeOverdue)
            {
                Change(raft.CommittedVoters, open.Changed, GroupCause.Undone, null);
            }

            return;
        }

        if (raft.IsTransferring || !raft.IsDiskPrompt)
        {
            return;
        }

        if (IsToHandOver && step.Now >= Instant.Max(nextAwait, nextHandOver))
        {
            nextAwait = step.Now + HandOverEvery;
            raft.AwaitSuccessor();
        }

        if (TryHandOver())
        {
            return;
        }

        foreach (var voter in raft.Voters)
        {
            if (voter.Node != self && TryRemove(voter))
            {
                return;
            }
        }

        TryPromote();
    }

    // A live voter: transfer, add, remove (G5). Another master will do the rest, and takes the seat of a lost disk (B4). Not again at once:
    // while it hands over, a master takes no entries.
    private bool TryHandOver()
    {
        if (IsToHandOver && step.Now >= nextHandOver && raft.TransferAway())
        {
            nextHandOver = step.Now + HandOverEvery;
            return true;
        }

        return false;
    }

    /// <summary>Its seat is to be taken, which nobody does himself.</summary>
    private bool IsToHandOver => IsLeaving(self) || raft.IsOut || (VoterOf(self) is { } voter && IsToYield(voter));

    private bool TryRemove(Voter voter)
    {
        if (states.Committed.Group.IsLost(voter))
        {
            return Remove(voter, GroupCause.DiskLost, null);
        }

        if (AwaitsReplacement(voter))
        {
            waits.Remove(voter.Node);
            return false;
        }

        if (EndOf(voter.Node) is { } incident)
        {
            return NotSilent(voter.Node) is not { } reason ? Remove(voter, GroupCause.Died, incident.Id)
                : activeTopology.Has(voter.Node) ? Wait(voter.Node, reason)
                : TryStop(voter);
        }

        if ((IsLeaving(voter.Node) && !IsToStay(voter)) || IsToYield(voter))
        {
            return TryStop(voter);
        }

        waits.Remove(voter.Node);
        return false;
    }

    /// <summary>G3 (d): one of three voters is down, and will return with its vote. Two voters would tolerate no more failures, and
    /// after a shutdown of all three they could not start without the last one.</summary>
    private bool AwaitsReplacement(Voter voter) =>
        raft.Voters.Count == VotersMin
        && !IsLeaving(voter.Node)
        && peers.PreferenceOf(voter.Node) != VotePreference.Fallback
        && EndOf(voter.Node) is not null
        && NotSilent(voter.Node) is null;

    /// <summary>It is to stop, the map has it no more, or it does not vote: in each case it has no seat in the end.</summary>
    private bool IsLeaving(NodeId node) =>
        states.Committed.Group.IsStopping(node) || !activeTopology.Has(node) || IsNonVoter(node);

    /// <summary>Its stop is taken back by what this leader has appended. One that has stopped by then goes all the same: of two, only its removal could
    /// commit that.</summary>
    private bool IsToStay(Voter voter) =>
        activeTopology.Has(voter.Node)
        && !states.Appended.Group.IsStopping(voter.Node)
        && !IsNonVoter(voter.Node)
        && raft.IsLive(voter);

    /// <summary>It is leaving, or will be as soon as what this leader has appended is committed: no seat is given or kept for it.</summary>
    private bool IsToLeave(NodeId node) => IsDrainedOrRemoved(node) || IsNonVoter(node);

    private bool IsDrainedOrRemoved(NodeId node) =>
        states.Committed.Group.IsStopping(node)
        || !activeTopology.Has(node)
        || states.Appended.Group.IsStopping(node)
        || states.Appended.TopologyRecord.IsFormer(node);

    private bool TryStop(Voter voter)
    {
        if (!raft.IsLive(voter) && NotSilent(voter.Node) is { } reason)
        {
            return Wait(voter.Node, reason);
        }

        var isNonVoter = IsNonVoter(voter.Node) && !IsDrainedOrRemoved(voter.Node);
        var cause = isNonVoter ? GroupCause.NonVoter : GroupCause.Stopped;

        // Add, then remove: while there is somebody to take the seat, it is kept for him.
        return StayingVoters < VotersWanted || !KnowsFollowers
                ? Wait(voter.Node, "a replacement voter must be added first")
            : raft.IsLive(voter) && !WriteWithout(voter)
                ? Wait(voter.Node, "too few other voters are writing their logs; check their disks")
            : Remove(voter, cause, null);
    }

    /// <summary>Whoever has a full disk answers, and commits nothing: without a sound voter all would wait for it.</summary>
    private bool WriteWithout(Voter voter) =>
        raft.Voters.Count(other => other != voter && (other.Node == self || IsCaughtUp(other.Node)))
        >= ((raft.Voters.Count - 1) / 2) + 1;

    /// <summary>Without a seat a node is beaten by the rhythm of heartbeats: a master that has just begun knows of none that could have one.</summary>
    private bool KnowsFollowers => step.Now - readySince >= options.HeartbeatEvery * 2;

    private bool Remove(Voter voter, GroupCause cause, IncidentId? incident) =>
        MayGo(voter)
            ? Change(new([.. raft.Voters.Where(other => other != voter)]), voter, cause, incident)
            : Wait(voter.Node, "the remaining voters would have no quorum");

    /// <summary>(c) of G3, and of every other removal.</summary>
    /// <remarks>An agent that has just ended seems live for a moment, and may come back without its disk. A master that finds its own disk lost has
    /// no vote: while nobody can take over, the others must be able to elect without it.</remarks>
    private bool MayGo(Voter voter) =>
        raft.Voters.Count(other =>
            other != voter
            && raft.IsLive(other)
            && !peers.IsAgentDown(other.Node)
            && !(other.Node == self && states.Appended.Group.IsLost(other))
        )
        >= ((raft.Voters.Count - 1) / 2) + 1;

    /// <summary>(a) of G3: an open incident in the log says that the node's present life is ending.</summary>
    private Incident? EndOf(NodeId node)
    {
        var isOfTwo = raft.Voters.Count == 2;
        var state = isOfTwo ? states.Appended : states.Committed;
        var incident = state.OpenFatal(node) ?? (isOfTwo ? DismissedEndOf(node) : null);
        return incident is { IsFailureReported: true } && state.IsCurrentBoot(incident, peers.AnnouncedBoot(node))
            ? incident
            : null;
    }

    /// <summary>In a group of two appended is enough, since only the removal can commit it. But an operator's closing counts once it is committed:
    /// else the dead one would stay, and nothing ever be.</summary>
    private Incident? DismissedEndOf(NodeId node) =>
        states.Committed.OpenFatal(node) is { } incident
        && states.Appended.Incidents.GetValueOrDefault(incident.Id)?.Closed == CloseReason.Operator
            ? incident
            : null;

    /// <summary>(b) of G3: null, or why the node is not known to be silent.</summary>
    private string? NotSilent(NodeId node)
    {
        if (!peers.IsSilentHere(node))
        {
            return "the master still receives its heartbeats";
        }

        var hasWitness = false;
        foreach (var other in raft.Voters)
        {
            if (other.Node != self && other.Node != node && raft.IsLive(other))
            {
                if (peers.IsSilentAt(other.Node, node))
                {
                    return null;
                }

                hasWitness = true;
            }
        }

        return hasWitness ? "no second voter has confirmed that it is unresponsive" : null;
    }

    /// <summary>B4 and B5: what a node itself says of its disk, by its presence or by what it acknowledges.</summary>
    private void TellLostDisks()
    {
        foreach (var voter in raft.Voters)
        {
            if (voter.Node == self || states.Appended.Group.IsLost(voter))
            {
                continue;
            }

            // A seat without a disk is of a node that was missing when the cluster was founded.
            if (voter.Disk.IsNone || raft.HasGoneBack(voter.Node))
            {
                raft.Propose(new EntryPayload.DiskLost(voter.Node, voter.Disk, voter.Disk));
            }
            else if (
                present.TryGetValue(voter.Node, out var reported)
                && reported.Disk != voter.Disk
                && step.Now - reported.At <= PresenceLasts
                && raft.AnsweringDisk(voter.Node) == reported.Disk
            )
            {
                raft.Propose(new EntryPayload.DiskLost(voter.Node, voter.Disk, reported.Disk));
            }
        }
    }

    /// <summary>Otherwise such a node could not replace a failed voter for the rest of this term.</summary>
    private void DeclareRolledBackNonVoters()
    {
        if (raft.OpenChange is not null)
        {
            return;
        }

        foreach (var node in activeTopology.Topology.Nodes)
        {
            if (
                raft.HasGoneBack(node.Id)
                && VoterOf(node.Id) is null
                && raft.AnsweringDisk(node.Id) is { } disk
                && !states.Appended.Group.WasEverLost(new Voter(node.Id, disk))
            )
            {
                raft.Propose(new EntryPayload.DiskLost(node.Id, disk, disk));
            }
        }
    }

    private bool Change(EquatableArray<Voter> voters, Voter changed, GroupCause cause, IncidentId? incident)
    {
        if (!raft.ChangeGroup(voters, changed, cause, incident))
        {
            return false;
        }

        waits.Remove(changed.Node);
        step.Note(new DiagnosticEvent.GroupChanging(new EntryPayload.GroupChanged(voters, changed, cause, incident)));
        return true;
    }

    /// <summary>Tells people why nothing happens, once it has lasted longer than it takes in good order.</summary>
    private bool Wait(NodeId node, string reason)
    {
        var known = waits.GetValueOrDefault(node);
        if (known.Reason != reason)
        {
            known = (reason, step.Now, false);
        }

        if (!known.IsReported && step.Now - known.Since >= options.SilentAfter * 2)
        {
            known.IsReported = true;
            step.Note(new DiagnosticEvent.GroupChangeWaits(node, reason));
        }

        waits[node] = known;
        return false;
    }

    private Voter? VoterOf(NodeId node)
    {
        foreach (var voter in raft.Voters)
        {
            if (voter.Node == node)
            {
                return voter;
            }
        }

        return null;
    }
}
