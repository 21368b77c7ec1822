using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Moves leadership at an operator's request: it commits the request first, and then transfers (protocol.md 14).</summary>
/// <remarks>One handover runs at a time. The request stays in the log even if it fails; the next term's leader shows the result.</remarks>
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

    // The request is in "appended" until it commits, and then in "running".
    private EntryPayload.HandoverAsked? appended;
    private EntryPayload.HandoverAsked? running;
    private Instant giveUpAt;
    private Instant nextLook;

    // The transfer has begun, and it remains for the successor to win its election.
    private bool hasLeft;
    private (EntryPayload.HandoverAsked Proposal, string Reason)? failed;

    public Instant NextWake => running is null ? Instant.Never : Instant.Min(giveUpAt, nextLook);

    /// <summary>Takes a handover request, or a repeat of it.</summary>
    /// <returns>The refusal; empty if the request is appended or under way, or if the term has changed since.</returns>
    public MasterReply OnProposal(EntryPayload.HandoverAsked proposal)
    {
        if (states.Appended.Audit.Find(proposal) is { } entry)
        {
            if (entry.Term != raft.Term || proposal == (running ?? appended))
            {
                return "";
            }

            // The handover is over and the term is the same, so it failed. Only the last failure's reason is kept.
            return failed is { } ended && ended.Proposal == proposal
                ? ended.Reason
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

    /// <summary>Starts the handover, once its request is committed.</summary>
    public void Begin(EntryPayload.HandoverAsked proposal)
    {
        (appended, running, hasLeft, failed) = (null, proposal, false, null);
        giveUpAt = step.Now + options.ElectionTimeoutMin;

        // For one election timeout, entries that can wait stay out of the log, so that the successor can catch up.
        raft.AwaitSuccessor();
        Wake();
    }

    /// <summary>Transfers leadership as soon as the successor has the whole log.</summary>
    /// <remarks>The successor gets one election timeout to catch up, and another to win its election.</remarks>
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

    /// <summary>Call when leadership changes, which ends any handover.</summary>
    public void Clear() => (appended, running, failed) = (null, null, null);

    /// <summary>Why that voter cannot take over, or why none can if no voter is named; null if the handover is possible.</summary>
    /// <param name="isBegun">Before the handover begins, a voter needs only the committed entries. Afterwards it needs all of them.</param>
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

        if (reasons.Count > 0)
        {
            return string.Join("; ", reasons);
        }

        return to is { } node
            ? $"{Name(node)} is not a voter; voters are {VoterNames()}"
            : $"{Name(self)} is the only voter";
    }

    private bool IsAnyBehind(NodeId? to) =>
        raft.Successors(isBegun: false).Any(voter => voter.IsBehind && (to ?? voter.Node) == voter.Node);

    private string VoterNames() => string.Join(", ", raft.Successors(isBegun: true).Select(voter => Name(voter.Node)));

    private string Name(NodeId node) => activeTopology.Name(node);
}
