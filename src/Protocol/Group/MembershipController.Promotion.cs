using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MembershipController
{
    /// <summary>Five voters tolerate two failures. More would make every commit more expensive.</summary>
    private const int VotersMax = 5;

    /// <summary>The smallest group that tolerates a failure. It keeps a dead voter until a replacement is added (G3 d).</summary>
    private const int VotersMin = 3;

    /// <summary>Recent samples of the commit index, oldest first. A follower that has fsynced the oldest counts as caught up
    /// (G4).</summary>
    private readonly Queue<(Instant At, LogIndex Index)> marks = new();

    /// <summary>The target size of the group: the largest odd number up to five that the live nodes can fill, or two if exactly two are
    /// live (G6). Nodes that are leaving do not count.</summary>
    private int VotersWanted
    {
        get
        {
            var live = activeTopology.Topology.Nodes.Count(node => IsLiveNode(node.Id) && !IsLeaving(node.Id));
            return Math.Min(VotersMax, live % 2 == 0 && live != 2 ? live - 1 : live);
        }
    }

    /// <summary>The voters that are not leaving. Dead ones count too, because silence alone never removes a voter.</summary>
    private int StayingVoters => raft.Voters.Count(voter => !IsLeaving(voter.Node));

    /// <summary>A live voter is leaving, but so many others are unresponsive that removing it would lose the quorum (G5). Those keep their
    /// votes, so its replacement has to be added beyond the target size.</summary>
    /// <remarks>A voter can always leave an even group that has a quorum, so at most one extra voter is added.</remarks>
    private bool NeedsExtraVoter =>
        raft.Voters.Count % 2 == 1
        && raft.Voters.Any(voter => IsLeaving(voter.Node) && raft.IsLive(voter) && !MayGo(voter));

    private void TryPromote()
    {
        var isFull = StayingVoters - raft.Voters.Count(AwaitsReplacement) >= VotersWanted && !NeedsExtraVoter;

        // If this master is one of two voters and its disk is lost, the other may elect itself alone. Adding a third voter could then give
        // one term two leaders.
        if (raft.IsLostOfTwo || (isFull && !MayExchange))
        {
            return;
        }

        // Prefer the topology's control nodes, which are the voters that the operator expects.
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

    /// <summary>The first step of an exchange (G8): a control node may be added to a complete, healthy group that has a voter outside the
    /// control list. <see cref="IsToYield"/> then removes that voter.</summary>
    /// <remarks>The first topology's control list only picks the first voters. The list becomes a preference once a topology change has
    /// been applied.</remarks>
    private bool MayExchange =>
        activeTopology.Version > 0
        && StayingVoters == VotersWanted
        && raft.Voters.Count == StayingVoters
        && raft.Voters.All(IsHealthy)
        && raft.Voters.Any(voter => !activeTopology.Topology.IsControl(voter.Node));

    /// <summary>The second step of an exchange (G8): the group is healthy and has one voter too many, and this one is not in the control
    /// list.</summary>
    /// <remarks>Going from an even number of live voters to the odd number below tolerates as many failures as before.</remarks>
    private bool IsToYield(Voter voter) =>
        activeTopology.Version > 0
        && !activeTopology.Topology.IsControl(voter.Node)
        && raft.Voters.Count == VotersWanted + 1
        && raft.Voters.All(IsHealthy)
        && IsLastOutside(voter);

    // Selects one voter at a time. The highest id leaves first, because the lowest ids are the first to be seeded.
    private bool IsLastOutside(Voter voter) =>
        !raft.Voters.Any(other =>
            other.Node.CompareTo(voter.Node) > 0 && !activeTopology.Topology.IsControl(other.Node)
        );

    private bool IsHealthy(Voter voter) =>
        raft.IsLive(voter) && !IsToLeave(voter.Node) && !HasOpenIncident(states.Appended, voter.Node);

    /// <summary>The voter that this node would become; null: it may not be promoted now (G4).</summary>
    private Voter? EligibleVoter(NodeId node)
    {
        if (
            VoterOf(node) is not null
            || PromotableVoter(node) is not { } voter
            || IsDrainedOrRemoved(node)
            || nonVoters.Bars(peers.PreferenceOf(node))
            || !peers.IsHeard(node)
            // A node that returns with another cluster's disk is heard but not linked. Its earlier acknowledgements are for a disk that is
            // gone.
            || !peers.IsLinked(node)
            || HasOpenIncident(states.Committed, node)
            || HasOpenIncident(states.Appended, node)
            || !IsCaughtUp(node)
        )
        {
            return null;
        }

        // The live voters, including the new one, must be a majority of the larger group (G6).
        var live = raft.Voters.Count(raft.IsLive) + 1;
        return live >= ((raft.Voters.Count + 1) / 2) + 1 ? voter : null;
    }

    /// <summary>A follower with the disk that it answers with; null: it does not answer, or that disk was lost or rolled back.</summary>
    private Voter? PromotableVoter(NodeId node) =>
        raft.AnsweringDisk(node) is { } disk
        && !states.Appended.Group.WasEverLost(new Voter(node, disk))
        && !raft.HasGoneBack(node)
            ? new Voter(node, disk)
            : null;

    /// <summary>The node has fsynced everything that was committed about one minimum election timeout ago.</summary>
    private bool IsCaughtUp(NodeId node) => marks.TryPeek(out var mark) && raft.HasFsynced(node, mark.Index);

    /// <summary>Samples the commit index over the last minimum election timeout. <see cref="IsCaughtUp"/> compares with the oldest
    /// sample.</summary>
    private void NoteCommitIndex()
    {
        // This runs once per beat, so drop samples one beat early. The oldest then stays within the timeout until the next call.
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

    /// <summary>A live follower could replace this voter if it were drained.</summary>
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

    /// <summary>Which vote preferences would keep a node out of the group if the given node were drained (G9).</summary>
    /// <remarks>A follower counts only once it is caught up, so that no vote is given up for a node with a full disk.</remarks>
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
