using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Runs on the master, and decides which voters to remove and which followers to promote (protocol.md 6 and B4).</summary>
/// <remarks>It makes one change at a time. This file has the removals, and MembershipController.Promotion.cs the promotions. A beat is the
/// leader's Raft heartbeat, and a voter is live if it has answered one of the last three.</remarks>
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
    /// <summary>How long an announced disk is believed. Nodes repeat it in a presence message to the master every two seconds.</summary>
    private static readonly TimeSpan PresenceLasts = TimeSpan.FromSeconds(4);

    /// <summary>The time between handover attempts. Each blocks proposals for a minimum election timeout, so they need time in
    /// between.</summary>
    private TimeSpan HandOverEvery =>
        TimeSpan.FromSeconds(Math.Max(5, options.ElectionTimeoutMin.TotalSeconds * 5 / 3));

    /// <summary>The disk that each node last announced, and when. Another disk than the one it votes under means that the old one is lost
    /// (B4).</summary>
    private readonly Dictionary<NodeId, (DiskId Disk, Instant At)> present = [];

    /// <summary>Why each voter's removal is waiting. It is used only for logging.</summary>
    private readonly Dictionary<NodeId, (string Reason, Instant Since, bool IsReported)> waits = [];
    private Instant? readySince;
    private Instant nextReview;
    private Instant nextHandOver;

    /// <summary>The earliest time to prepare another handover. While one is prepared, entries that are not urgent stay out of the log so
    /// that a successor can catch up, and that must not last indefinitely.</summary>
    private Instant nextAwait;
    private NonVoters nonVoters;

    /// <summary>As of the last review, the node's <see cref="VotePreference"/> keeps it out of the group (G9). This is not true of every
    /// node without a vote.</summary>
    public bool IsNonVoter(NodeId node) => nonVoters.Removes(peers.PreferenceOf(node));

    /// <summary>Records the disk that a node says it has. Only the node itself can report that its disk was replaced (B4).</summary>
    public void OnPresence(NodeId node, DiskId disk) => present[node] = (disk, step.Now);

    /// <summary>Reviews the group once per beat interval, when the leader wakes anyway.</summary>
    public void Wake()
    {
        if (!raft.IsReady)
        {
            waits.Clear();

            // A master that was deposed without knowing it has sampled stale commit indexes, which would make lagging nodes look caught up
            // (G4).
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

    /// <summary>Tries a pending handover after each reply. A voter that has the whole log now may be behind again by the next
    /// review.</summary>
    public void OnReply()
    {
        if (raft.AwaitsSuccessor && raft.IsReady && raft.OpenChange is null && raft.IsDiskPrompt)
        {
            _ = TryHandOver();
        }
    }

    /// <summary>Called when a change commits. If a voter with a lost disk remains, reviews again at once, because that voter cannot
    /// vote.</summary>
    public void OnChanged()
    {
        if (raft.Voters.Any(states.Committed.Group.IsLost))
        {
            nextReview = step.Now;
        }
    }

    /// <summary>Handles a request to drain a node, or to cancel its drain.</summary>
    /// <returns>Why it is refused; empty: it was appended, or is already in effect.</returns>
    public MasterReply OnProposal(EntryPayload.StopPlanned proposal) =>
        DrainRules.OnProposal(proposal, states.Appended, activeTopology, raft, () =>
            VoterOf(proposal.Node) is { } voter && !HasSuccessor(proposal.Node) && !MayGo(voter)
                ? "the cluster would lose quorum, and no other node can replace it as voter; start the nodes that are down first"
                : null
        );

    /// <summary>The request has taken effect: it is committed, and a drained node is no longer a voter.</summary>
    /// <remarks>No uncommitted entry may reverse it, because the next master could commit that entry without ever seeing this
    /// request.</remarks>
    public bool IsTrue(EntryPayload.StopPlanned proposal) =>
        DrainRules.IsCommitted(proposal, states.Committed, raft)
        && (
            proposal.IsOff
            || (VoterOf(proposal.Node) is null && !raft.CommittedVoters.Any(voter => voter.Node == proposal.Node))
        );

    private void Review()
    {
        nonVoters = NonVotersWithout(null);
        DeclareLostDisks();
        DeclareRolledBackNonVoters();
        if (raft.OpenChange is { } open)
        {
            // Only one change may be uncommitted. If it has not committed within an election timeout, append the former group again (G2).
            if (raft.IsChangeOverdue)
            {
                Change(raft.CommittedVoters, open.Changed, GroupCause.Undone, null);
            }

            return;
        }

        // A change is fsynced here before it is sent, so on a slow disk it would delay all later entries.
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

    // A master never removes itself. It hands over, and its successor adds a replacement and removes it (G5, B4). Attempts are spaced out,
    // because a master accepts no entries during a handover.
    private bool TryHandOver()
    {
        if (IsToHandOver && step.Now >= nextHandOver && raft.TransferAway())
        {
            nextHandOver = step.Now + HandOverEvery;
            return true;
        }

        return false;
    }

    /// <summary>This master has to leave the group, or its disk was retired or declared lost (<c>IsOut</c>), so another node must lead
    /// first.</summary>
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

        if (ReportedFailureOf(voter.Node) is { } incident)
        {
            if (WhyNotSilent(voter.Node) is not { } reason)
            {
                return Remove(voter, GroupCause.Died, incident.Id);
            }

            // The report alone removes nobody, since it may be false. A voter that has left the topology has to go in any case.
            return activeTopology.Has(voter.Node) ? Wait(voter.Node, reason) : TryStop(voter);
        }

        if ((IsLeaving(voter.Node) && !IsToStay(voter)) || IsToYield(voter))
        {
            return TryStop(voter);
        }

        waits.Remove(voter.Node);
        return false;
    }

    /// <summary>One of three voters is down. It is kept until a replacement has been added, or it returns with its disk (G3 d).</summary>
    /// <remarks>Two voters would tolerate no failure either, and after a shutdown of all three they could not start without the last one. A
    /// fallback voter is not kept, because its data is in memory and it cannot return with it.</remarks>
    private bool AwaitsReplacement(Voter voter) =>
        raft.Voters.Count == VotersMin
        && !IsLeaving(voter.Node)
        && peers.PreferenceOf(voter.Node) != VotePreference.Fallback
        && ReportedFailureOf(voter.Node) is not null
        && WhyNotSilent(voter.Node) is null;

    /// <summary>The node is drained, removed from the topology or excluded by its vote preference, so it should end up without a
    /// vote.</summary>
    private bool IsLeaving(NodeId node) =>
        states.Committed.Group.IsStopping(node) || !activeTopology.Has(node) || IsNonVoter(node);

    /// <summary>An uncommitted entry cancels this voter's drain, and it is still live.</summary>
    /// <remarks>A voter that has stopped is removed anyway: in a group of two, the cancellation could not commit otherwise.</remarks>
    private bool IsToStay(Voter voter) =>
        activeTopology.Has(voter.Node)
        && !states.Appended.Group.IsStopping(voter.Node)
        && !IsNonVoter(voter.Node)
        && raft.IsLive(voter);

    /// <summary>Like <see cref="IsLeaving"/>, but also counts uncommitted entries.</summary>
    private bool IsToLeave(NodeId node) => IsDrainedOrRemoved(node) || IsNonVoter(node);

    private bool IsDrainedOrRemoved(NodeId node) =>
        states.Committed.Group.IsStopping(node)
        || !activeTopology.Has(node)
        || states.Appended.Group.IsStopping(node)
        || states.Appended.TopologyRecord.IsFormer(node);

    /// <summary>Removes a voter that is to leave although it may still run, once the group can spare it (G5).</summary>
    private bool TryStop(Voter voter)
    {
        if (!raft.IsLive(voter) && WhyNotSilent(voter.Node) is { } reason)
        {
            return Wait(voter.Node, reason);
        }

        var isNonVoter = IsNonVoter(voter.Node) && !IsDrainedOrRemoved(voter.Node);
        var cause = isNonVoter ? GroupCause.NonVoter : GroupCause.Stopped;

        // If a follower can replace this voter, promote it first, so that the group does not shrink in between (G5).
        if (StayingVoters < VotersWanted || !KnowsFollowers)
        {
            return Wait(voter.Node, "a replacement voter must be added first");
        }

        return raft.IsLive(voter) && !CanCommitWithout(voter)
            ? Wait(voter.Node, "too few other voters are writing their logs; check their disks")
            : Remove(voter, cause, null);
    }

    /// <summary>Without this voter, a majority is still caught up. A voter with a full disk answers beats, but cannot help to
    /// commit.</summary>
    private bool CanCommitWithout(Voter voter) =>
        raft.Voters.Count(other => other != voter && (other.Node == self || IsCaughtUp(other.Node)))
        >= ((raft.Voters.Count - 1) / 2) + 1;

    /// <summary>Nodes without a vote get beats only with the heartbeats, so a new master needs two heartbeat intervals to learn which could
    /// be promoted.</summary>
    private bool KnowsFollowers => step.Now - readySince >= options.HeartbeatEvery * 2;

    private bool Remove(Voter voter, GroupCause cause, IncidentId? incident) =>
        MayGo(voter)
            ? Change(new([.. raft.Voters.Where(other => other != voter)]), voter, cause, incident)
            : Wait(voter.Node, "the remaining voters would have no quorum");

    /// <summary>The other live voters are a majority of the group without this one. Every removal requires this (G3 c).</summary>
    /// <remarks>A voter whose rasd has just exited does not count: it still seems live, and may return without its disk. Nor does this
    /// master count if its own disk is lost, because the others must be able to elect a leader without its vote.</remarks>
    private bool MayGo(Voter voter) =>
        raft.Voters.Count(other =>
            other != voter
            && raft.IsLive(other)
            && !peers.IsAgentDown(other.Node)
            && !(other.Node == self && states.Appended.Group.IsLost(other))
        )
        >= ((raft.Voters.Count - 1) / 2) + 1;

    /// <summary>The open incident that reports the failure of the node's current boot; null: there is none (G3 a).</summary>
    /// <remarks>In a group of two, an uncommitted incident is enough, because it cannot commit until the dead voter is removed.</remarks>
    private Incident? ReportedFailureOf(NodeId node)
    {
        var isOfTwo = raft.Voters.Count == 2;
        var state = isOfTwo ? states.Appended : states.Committed;
        var incident = state.OpenFatal(node) ?? (isOfTwo ? DismissedFailureOf(node) : null);
        return incident is { IsFailureReported: true } && state.IsCurrentBoot(incident, peers.AnnouncedBoot(node))
            ? incident
            : null;
    }

    /// <summary>An incident that an operator has closed in an entry that is not committed yet.</summary>
    /// <remarks>In a group of two it must still count. Otherwise the dead voter would stay, and nothing could commit again, not even the
    /// closing.</remarks>
    private Incident? DismissedFailureOf(NodeId node) =>
        states.Committed.OpenFatal(node) is { } incident
        && states.Appended.Incidents.GetValueOrDefault(incident.Id)?.Closed == CloseReason.Operator
            ? incident
            : null;

    /// <summary>Why the node is not confirmed as unresponsive; null: the master and, if there is one, another live voter both miss it (G3
    /// b).</summary>
    private string? WhyNotSilent(NodeId node)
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

    /// <summary>Proposes to declare a voter's disk lost if the voter announces another disk (B4), or its disk was rolled back
    /// (B5).</summary>
    private void DeclareLostDisks()
    {
        foreach (var voter in raft.Voters)
        {
            if (voter.Node == self || states.Appended.Group.IsLost(voter))
            {
                continue;
            }

            // A voter that was missing at bootstrap has no disk id, so it can never vote. Declare that lost too, to have it removed.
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

    /// <summary>Declares the rolled-back disks of nodes without a vote lost, so that they take a new disk id. Otherwise such a node could
    /// not replace a failed voter for the rest of this term.</summary>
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

    /// <summary>Logs why a removal waits, once the reason has lasted longer than is normal. Always returns false.</summary>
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
