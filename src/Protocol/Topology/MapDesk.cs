using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Judges as master whether another map may take the place of the present one, and appends it (protocol.md 15).</summary>
/// <remarks>One change at a time, and none while the control group changes: what is refused changes nothing (S10).</remarks>
internal sealed class MapDesk(MapInForce map, IReplicatedLog raft, ClusterState state, ITopologyRules? backendRules)
{
    /// <summary>A wish, for the first time or again. It holds the text, the parent as only ancestor, and the warrant.</summary>
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
    public MasterReply OnWish(EntryPayload.MapChanged wish)
    {
        if (state.Appended.Audit.FindMap(wish) is not null)
        {
            return "";
        }

        if (WhyNotNow(wish) is { } busy)
        {
            return busy;
        }

        if (wish.Text.Length > MapRecord.TextLengthMax)
        {
            return $"the topology has {wish.Text.Length} characters; the limit is {MapRecord.TextLengthMax}";
        }

        if (MapInForce.Read(wish.Text, out var problem) is not { } next)
        {
            return $"invalid topology: {problem}";
        }

        if (WhyNot(next) is { } reason)
        {
            return reason;
        }

        var entry = Change(map.Topology, map.Version, map.Ancestors, map.Former, next, wish.Text, wish.Warrant);
        return raft.Propose(entry) ? "" : MasterReply.Busy;
    }

    /// <summary>The entry that replaces the topology <paramref name="now"/>, whose version, ancestors and former nodes are given.</summary>
    public static EntryPayload.MapChanged Change(
        Topology now,
        long version,
        EquatableArray<string> ancestors,
        EquatableArray<FormerNode> former,
        Topology next,
        string text,
        Warrant warrant
    )
    {
        var gone = former
            .Concat(now.Nodes.Select(node => new FormerNode(node.Id, node.Name)))
            .Where(node => next.FindNode(node.Node) is null)
            .OrderBy(node => node.Node);
        return new(
            version + 1,
            [.. ancestors.TakeLast(MapRecord.AncestorsMax - 1), now.Digest.ToString()],
            text,
            [.. gone],
            warrant
        );
    }

    private string? WhyNotNow(EntryPayload.MapChanged wish)
    {
        if (state.Appended.Map.Version != map.Version)
        {
            return state.Committed.Map.Version == state.Appended.Map.Version
                ? "the master cannot parse the topology in its ledger; upgrade rasd on the master"
                : "another topology change is in progress; try again in a second";
        }

        if (wish.Ancestors.Count == 0 || wish.Ancestors[^1] != map.Digest)
        {
            var built = wish.Ancestors.Count == 0 ? "(none)" : MapInForce.Short(wish.Ancestors[^1]);
            var by = state.Committed.Map.Change?.Warrant.By is { Length: > 0 } name ? $", applied by {name}" : "";
            return $"the change is based on topology {built}, but the cluster now has {MapInForce.Short(map.Digest)} (version {map.Version}){by}; "
                + "review the differences and apply it again";
        }

        return backendRules?.WhyNotNow();
    }

    private string? WhyNot(Topology next)
    {
        var now = map.Topology;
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
            && !state.Appended.Agents.Active.IsEmpty
        )
        {
            return "agent_port cannot change while the cluster has agents, whose kernels report to it; remove them first (rasctl nodes remove)";
        }

        if (next.DieCount != now.DieCount)
        {
            return $"the number of rails per node cannot change from {now.DieCount} to {next.DieCount} in a running cluster: stop all nodes, then start them with the new file and empty data directories";
        }

        if (next.Nodes.FirstOrDefault(node => state.Appended.Agents.IdOf(node.Name) is not null) is { } agent)
        {
            return $"{agent.Name} is an agent; stop it and run rasctl nodes remove {agent.Name} first";
        }

        return MemberIds.WhyNot(now, map.Former, next) ?? backendRules?.WhyNot(next);
    }
}
