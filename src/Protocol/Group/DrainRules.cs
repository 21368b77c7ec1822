namespace ClusterRas.Protocol;

/// <summary>The rules for drain requests that do not depend on voters.</summary>
internal static class DrainRules
{
    /// <returns>Why it is refused; empty: it was appended, or is already in effect.</returns>
    /// <param name="whyNot">Why a node that is not draining yet may not start to; null: it may.</param>
    public static MasterReply OnProposal(
        EntryPayload.StopPlanned proposal,
        ClusterState appended,
        ActiveTopology activeTopology,
        IReplicatedLog log,
        Func<string?> whyNot
    )
    {
        if (appended.NodeBoots.GetValueOrDefault(proposal.Node)?.Current != proposal.Boot)
        {
            return $"{activeTopology.Name(proposal.Node)} is no longer in boot {proposal.Boot}; try again";
        }

        var isInEffect = appended.Group.IsStopping(proposal.Node) != proposal.IsOff;
        var isAppended = appended.Audit.Find(proposal) is not null;

        // A new drain request is appended even if the node is already drained. The operator may power it off on this answer, and only a
        // commit proves that this master's state is current.
        if (isInEffect && (proposal.IsOff || isAppended))
        {
            return "";
        }

        // The requesting node resends the request until its own state shows it. A later request has since reversed it, and may have been
        // confirmed to its caller, so do not apply this one again.
        if (isAppended)
        {
            return proposal.IsOff
                ? $"a later request drained {activeTopology.Name(proposal.Node)} again"
                : $"a later request cancelled the drain of {activeTopology.Name(proposal.Node)}";
        }

        if (!isInEffect && !proposal.IsOff && whyNot() is { } reason)
        {
            return reason;
        }

        return log.Propose(proposal) ? "" : MasterReply.Busy;
    }

    /// <summary>The committed log shows the request, and no uncommitted entry reverses it.</summary>
    public static bool IsCommitted(EntryPayload.StopPlanned proposal, ClusterState state, IReplicatedLog log) =>
        state.Group.IsStopping(proposal.Node) != proposal.IsOff
        && !log.Uncommitted.Any(entry =>
            entry.Payload is EntryPayload.StopPlanned other
            && other.Node == proposal.Node
            && other.IsOff != proposal.IsOff
        );
}
