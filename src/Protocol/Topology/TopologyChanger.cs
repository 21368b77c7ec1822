using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Validates a proposed topology on the master, and appends it to the log (protocol.md 15).</summary>
/// <remarks>Only one change runs at a time, and none while the voters are changing. A refused change has no effect (S10).</remarks>
internal sealed class TopologyChanger(
    ActiveTopology activeTopology,
    IReplicatedLog raft,
    StateVersions states,
    ITopologyRules? backendRules
)
{
    /// <summary>Handles a new or retransmitted proposal. A proposal has only the text, the audit details and one ancestor: the digest of
    /// the topology that it is based on. The master fills in the rest.</summary>
    /// <returns>The reason for a refusal. Empty if the change was appended, now or earlier.</returns>
    public MasterReply OnProposal(EntryPayload.TopologyChanged proposal)
    {
        if (states.Appended.Audit.FindTopology(proposal) is not null)
        {
            return "";
        }

        if (WhyNotNow(proposal) is { } busy)
        {
            return busy;
        }

        if (proposal.Text.Length > TopologyRecord.TextLengthMax)
        {
            return $"the topology has {proposal.Text.Length} characters; the limit is {TopologyRecord.TextLengthMax}";
        }

        if (ActiveTopology.Read(proposal.Text, out var problem) is not { } next)
        {
            return $"invalid topology: {problem}";
        }

        if (WhyNot(next) is { } reason)
        {
            return reason;
        }

        var entry = Change(
            activeTopology.Topology,
            activeTopology.Version,
            activeTopology.Ancestors,
            activeTopology.Former,
            next,
            proposal.Text,
            proposal.Audit
        );
        return raft.Propose(entry with { Ticket = proposal.Ticket }) ? "" : MasterReply.Busy;
    }

    /// <summary>The entry that replaces the topology <paramref name="now"/>, whose version, ancestors and former nodes are given.</summary>
    public static EntryPayload.TopologyChanged Change(
        Topology now,
        long version,
        EquatableArray<string> ancestors,
        EquatableArray<FormerNode> former,
        Topology next,
        string text,
        AuditDetails audit
    )
    {
        var gone = former
            .Concat(now.Nodes.Select(node => new FormerNode(node.Id, node.Name)))
            .Where(node => next.FindNode(node.Node) is null)
            .OrderBy(node => node.Node);
        return new(
            version + 1,
            [.. ancestors.TakeLast(TopologyRecord.AncestorsMax - 1), now.Digest.ToString()],
            text,
            [.. gone],
            audit
        );
    }

    private string? WhyNotNow(EntryPayload.TopologyChanged proposal)
    {
        // The log is ahead of the active topology if a change is still uncommitted, or if this node could not parse the committed one.
        if (states.Appended.TopologyRecord.Version != activeTopology.Version)
        {
            return states.Committed.TopologyRecord.Version == states.Appended.TopologyRecord.Version
                ? "the master cannot parse the topology in its ledger; upgrade rasd on the master"
                : "another topology change is in progress; try again in a second";
        }

        if (proposal.Ancestors.Count == 0 || proposal.Ancestors[^1] != activeTopology.Digest)
        {
            var built = proposal.Ancestors.Count == 0 ? "(none)" : ActiveTopology.Short(proposal.Ancestors[^1]);
            var by = states.Committed.TopologyRecord.Change?.Audit.By is { Length: > 0 } name
                ? $", applied by {name}"
                : "";
            return $"the change is based on topology {built}, but the cluster now has {ActiveTopology.Short(activeTopology.Digest)} (version {activeTopology.Version}){by}; "
                + "review the differences and apply it again";
        }

        return backendRules?.WhyNotNow();
    }

    private string? WhyNot(Topology next)
    {
        var now = activeTopology.Topology;
        if (next.Cluster != now.Cluster)
        {
            return $"the topology is for cluster \"{next.Cluster}\", but this is \"{now.Cluster}\"";
        }

        if (next.Digest == now.Digest)
        {
            return "the cluster already uses this topology";
        }

        if (
            next.Tuning[ClusterOption.AgentPort] != now.Tuning[ClusterOption.AgentPort]
            && !states.Appended.Agents.Active.IsEmpty
        )
        {
            return "agent_port cannot change while the cluster has agents, whose kernels report to it; remove them first (rasctl nodes remove)";
        }

        if (next.DieCount != now.DieCount)
        {
            return $"the number of rails per node cannot change from {now.DieCount} to {next.DieCount} in a running cluster: stop all nodes, then start them with the new file and empty data directories";
        }

        if (next.Nodes.FirstOrDefault(node => states.Appended.Agents.IdOf(node.Name) is not null) is { } agent)
        {
            return $"{agent.Name} is an agent; stop it and run rasctl nodes remove {agent.Name} first";
        }

        return MemberIds.WhyNot(now, activeTopology.Former, next) ?? backendRules?.WhyNot(next);
    }
}
