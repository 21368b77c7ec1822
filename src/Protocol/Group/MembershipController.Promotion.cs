using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MembershipController
{
    /// <summary>As many seats as give most safety for their price.</summary>
    private const int VotersMax = 5;

    private const int VotersMin = 3;

    private readonly Queue<(Instant At, LogIndex Index)> marks = new();

    /// <summary>G6: five, else the largest odd number of live nodes, and two when two are left. Who is to stop or to leave does not count.</summary>
    private int VotersWanted
    {
        get
        {
            var live = activeTopology.Topology.Nodes.Count(node => IsLiveNode(node.Id) && !IsLeaving(node.Id));
            return Math.Min(VotersMax, live % 2 == 0 && live != 2 ? live - 1 : live);
        }
    }

    /// <summary>Seats of those who are not to stop or to leave, dead ones too: silence alone takes no seat.</summary>
    private int StayingVoters => raft.Voters.Count(voter => !IsLeaving(voter.Node));

    /// <summary>G5: a live voter is to go, and the others cannot do without it, as so many of them are silent without a word. Who sits in its
    /// place is one beyond the aim, since the silent ones keep their seats.</summary>
    /// <remarks>With an even number it could go, so there is never more than one.</remarks>
    private bool IsSomebodyNeeded =>
        raft.Voters.Count % 2 == 1
        && raft.Voters.Any(voter => IsLeaving(voter.Node) && raft.IsLive(voter) && !MayGo(voter));

    private void TryPromote()
    {
        var isFull = StayingVoters - raft.Voters.Count(AwaitsReplacement) >= VotersWanted && !IsSomebodyNeeded;
        if (raft.IsLostOfTwo || (isFull && !MayExchange))
        {
            return;
        }

        // The seeded nodes first: where they are up, the group is the one that people know.
        var candidates = activeTopology
            .Topology.ControlGroup.Concat(activeTopology.Topology.Nodes.Select(node => node.Id))
            .Distinct();
        foreach (var node in candidates)
        {
            if ((!isFull || activeTopology.Topology.IsControl(node)) && EligibleVoter(node) is { } voter)
            {
                Change(new([.. raft.Voters, voter]), voter, GroupCause.Seated, null);
                return;
            }
        }
    }

    /// <summary>G8: a control list that was applied is a wish, beyond the seed that it is at first. Where the group has its aim, and
    /// all of it is sound, a node of the list is seated beside it, and a voter that is not in the list yields.</summary>
    private bool MayExchange =>
        activeTopology.Version > 0
        && StayingVoters == VotersWanted
        && raft.Voters.Count == StayingVoters
        && raft.Voters.All(IsHealthy)
        && raft.Voters.Any(voter => !activeTopology.Topology.IsControl(voter.Node));

    /// <summary>G8, the second step: one more seat than is wanted, all of them sound, and the list does not have this node.</summary>
    /// <remarks>From an even number of live voters to an odd one: as many may be lost afterwards as before.</remarks>
    private bool IsToYield(Voter voter) =>
        activeTopology.Version > 0
        && !activeTopology.Topology.IsControl(voter.Node)
        && raft.Voters.Count == VotersWanted + 1
        && raft.Voters.All(IsHealthy)
        && IsLastOutside(voter);

    // The highest id goes first, as the lowest are seeded first; and one at a time.
    private bool IsLastOutside(Voter voter) =>
        !raft.Voters.Any(other =>
            other.Node.CompareTo(voter.Node) > 0 && !activeTopology.Topology.IsControl(other.Node)
        );

    private bool IsHealthy(Voter voter) =>
        raft.IsLive(voter) && !IsToLeave(voter.Node) && !HasOpenIncident(states.Appended, voter.Node);

    /// <summary>G4; null: the node may not be seated now.</summary>
    private Voter? EligibleVoter(NodeId node)
    {
        if (
            VoterOf(node) is not null
            || PromotableVoter(node) is not { } voter
            || IsDrainedOrRemoved(node)
            || nonVoters.Bars(peers.PreferenceOf(node))
            || !peers.IsHeard(node)
            // Who has come back with the disk of another cluster is refused, and what it has acknowledged is of a disk that is gone.
            || !peers.IsLinked(node)
            || HasOpenIncident(states.Committed, node)
            || HasOpenIncident(states.Appended, node)
            || !IsCaughtUp(node)
        )
        {
            return null;
        }

        // G6: no step, of whatever cause, leaves fewer live voters than a majority.
        var live = raft.Voters.Count(raft.IsLive) + 1;
        return live >= ((raft.Voters.Count + 1) / 2) + 1 ? voter : null;
    }

    /// <summary>The seat that a follower could have with the disk with which it answers; null: it does not, or nothing can be built on that disk.</summary>
    private Voter? PromotableVoter(NodeId node) =>
        raft.AnsweringDisk(node) is { } disk
        && !states.Appended.Group.WasEverLost(new Voter(node, disk))
        && !raft.HasGoneBack(node)
            ? new Voter(node, disk)
            : null;

    /// <summary>What is on its disk reached the commit index within the least election timeout.</summary>
    private bool IsCaughtUp(NodeId node) => marks.TryPeek(out var mark) && raft.HasFsynced(node, mark.Index);

    /// <summary>Keeps the commit index of up to the least election timeout ago; the oldest is what followers are measured by.</summary>
    private void NoteCommitIndex()
    {
        while (marks.TryPeek(out var oldest) && step.Now - oldest.At > options.ElectionTimeoutMin - options.BeatEvery)
        {
            marks.Dequeue();
        }

        marks.Enqueue((step.Now, raft.CommitIndex));
    }

    private static bool HasOpenIncident(ClusterState state, NodeId node) =>
        state.Open.TryGetValue(node, out var open) && open.Any(id => !state.Incidents[id].IsDrill);

    private bool IsLiveNode(NodeId node) =>
        VoterOf(node) is { } voter
            ? raft.IsLive(voter)
            : PromotableVoter(node) is not null && peers.IsHeard(node) && states.Appended.OpenFatal(node) is null;

    private bool HasSuccessor(NodeId node)
    {
        var without = NonVotersWithout(node);
        return activeTopology.Topology.Nodes.Any(other =>
            other.Id != node
            && VoterOf(other.Id) is null
            && !IsDrainedOrRemoved(other.Id)
            && !without.Bars(peers.PreferenceOf(other.Id))
            && IsLiveNode(other.Id)
        );
    }

    /// <summary>G9. A follower counts only once it is caught up, so that no vote is given up for a node with a full disk.</summary>
    private NonVoters NonVotersWithout(NodeId? drained) =>
        NonVoters.Among(
            activeTopology
                .Topology.Nodes.Select(static node => node.Id)
                .Where(node => node != drained && IsAvailable(node)),
            peers.PreferenceOf
        );

    private bool IsAvailable(NodeId node) =>
        !IsDrainedOrRemoved(node)
        && IsLiveNode(node)
        && (
            VoterOf(node) is { } voter ? !states.Appended.Group.IsLost(voter) : peers.IsLinked(node) && IsCaughtUp(node)
        );
}
