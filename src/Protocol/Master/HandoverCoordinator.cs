using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>An operator has another node made master: first the wish is committed, then leadership moves (protocol.md 5).</summary>
/// <remarks>One at a time. The wish stands in the log whatever comes of it; the next term says what came.</remarks>
internal sealed class HandoverCoordinator(
    NodeId self,
    ActiveTopology activeTopology,
    ProtocolOptions options,
    StepContext step,
    IReplicatedLog raft,
    StateVersions states
)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(20);

    private EntryPayload.HandoverAsked? appended;
    private EntryPayload.HandoverAsked? running;
    private Instant giveUpAt;
    private Instant nextLook;
    private bool hasLeft;
    private (EntryPayload.HandoverAsked Proposal, string Reason)? failed;

    public Instant NextWake => running is null ? Instant.Never : Instant.Min(giveUpAt, nextLook);

    /// <summary>A wish, for the first time or again.</summary>
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
    public MasterReply OnProposal(EntryPayload.HandoverAsked proposal)
    {
        if (states.Appended.Audit.Find(proposal) is { } entry)
        {
            // A wish of this term that is over has failed, though only the last one's reason is kept.
            return entry.Term != raft.Term || proposal == (running ?? appended) ? ""
                : failed is { } ended && ended.Proposal == proposal ? ended.Reason
                : $"the handover failed and another has started; {Name(self)} is still master";
        }

        if ((running ?? appended) is not null)
        {
            return "another handover is in progress; try again in a second";
        }

        if (WhyNot(proposal.To, isBegun: false) is { } reason)
        {
            return new(reason, IsAnyBehind(proposal.To) ? RefusalCode.SuccessorBehind : RefusalCode.Final);
        }

        if (!raft.Propose(proposal))
        {
            return MasterReply.Busy;
        }

        appended = proposal;
        return "";
    }

    /// <summary>The wish is committed: leadership may move.</summary>
    public void Begin(EntryPayload.HandoverAsked proposal)
    {
        (appended, running, hasLeft, failed) = (null, proposal, false, null);
        giveUpAt = step.Now + options.ElectionTimeoutMin;
        raft.AwaitSuccessor();
        Wake();
    }

    /// <summary>Moves it as soon as the successor has the whole log, and looks whether it went.</summary>
    public void Wake()
    {
        if (running is not { } proposal)
        {
            return;
        }

        nextLook = step.Now + LookEvery;
        if (!hasLeft && raft.TransferAway(proposal.To))
        {
            hasLeft = true;
            giveUpAt = step.Now + options.ElectionTimeoutMin;
        }
        else if (step.Now >= giveUpAt)
        {
            running = null;
            var reason = hasLeft
                ? $"no voter took over within {options.ElectionTimeoutMin.TotalMilliseconds} ms"
                : WhyNot(proposal.To, isBegun: true) ?? "no voter could take over in time";
            failed = (proposal, $"{reason}; {Name(self)} is still master");
        }
    }

    /// <summary>Another term: whatever was going on is over.</summary>
    public void Clear() => (appended, running, failed) = (null, null, null);

    private string? WhyNot(NodeId? to, bool isBegun)
    {
        if (to == self)
        {
            return $"{Name(self)} is master already";
        }

        var reasons = new List<string>();
        foreach (var voter in raft.Successors(isBegun))
        {
            if (voter.Node == self || (to is not null && voter.Node != to))
            {
                continue;
            }

            if (voter.Obstacle is not { } reason)
            {
                return null;
            }

            reasons.Add($"{Name(voter.Node)} cannot take over: {reason}");
        }

        return reasons.Count > 0 ? string.Join("; ", reasons)
            : to is { } node ? $"{Name(node)} is not a voter; voters are {VoterNames()}"
            : $"{Name(self)} is the only voter";
    }

    private bool IsAnyBehind(NodeId? to) =>
        raft.Successors(isBegun: false).Any(voter => voter.IsBehind && (to ?? voter.Node) == voter.Node);

    private string VoterNames() => string.Join(", ", raft.Successors(isBegun: true).Select(voter => Name(voter.Node)));

    private string Name(NodeId node) => activeTopology.Name(node);
}
