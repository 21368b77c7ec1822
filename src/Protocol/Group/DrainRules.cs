namespace ClusterRas.Protocol;

/// <summary>The rules for drain requests that do not depend on voters.</summary>
internal static class DrainRules
{
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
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

        var isSo = appended.Group.IsStopping(proposal.Node) != proposal.IsOff;
        var isAppended = appended.Audit.Find(proposal) is not null;

        // A stop is appended also where an earlier one stands: somebody will switch a machine off by the answer, and only a commit shows that it stands still.
        if (isSo && (proposal.IsOff || isAppended))
        {
            return "";
        }

        // Its asker says it again until his own book shows it. By now somebody else may have wished the contrary, and has been told that it is so.
        if (isAppended)
        {
            return proposal.IsOff
                ? $"a later request drained {activeTopology.Name(proposal.Node)} again"
                : $"a later request cancelled the drain of {activeTopology.Name(proposal.Node)}";
        }

        if (!isSo && !proposal.IsOff && whyNot() is { } reason)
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
