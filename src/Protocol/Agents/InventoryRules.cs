using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The master's rules for declaring agents before they join (docs/guides/agents.md).</summary>
public static class InventoryRules
{
    /// <summary>Why the cluster cannot take this many further agents; null: it can.</summary>
    public static string? WhyNot(ClusterState state, Topology members, int count)
    {
        if (members.Tuning[ClusterOption.AgentPort] == 0)
        {
            return "this cluster takes no agents: set limits.agent_port in its topology";
        }

        var total = state.Agents.Count + count;
        return total > Limits.AgentCountMax
            ? $"the cluster would have {total} agents, and the limit is {Limits.AgentCountMax}"
            : null;
    }

    /// <summary>A name that was declared with IP addresses is bound to them, as if it had joined from there.</summary>
    internal static JoinRefusal? Refusal(ClusterState state, EntryPayload.AgentJoinRequested request)
    {
        var declared = state.Agents.IdOf(request.Name) is { } node ? state.Agents.Listed(node)!.Addresses : [];
        var isBound = declared.Count > 0 && !declared.Any(static address => address.IsName);
        if (!isBound || request.IsApproved || request.Terms.HasDynamicAddresses || declared.Any(IsSource))
        {
            return null;
        }

        var address = declared[0].ToShortString(declared[0].Port);
        return new(
            JoinRefusalCause.Moved,
            $"the inventory has {request.Name} at {address}: if this machine is {request.Name}, run rasctl nodes approve {request.Name}"
        );

        bool IsSource(HostPort one) => one.Host == request.Source;
    }

    /// <summary>Whether the state already has what the request asks for, so that it needs no entry.</summary>
    internal static bool Holds(ClusterState state, Topology members, EntryPayload.NodesDeclared request) =>
        IsCorrection(request)
            ? AreExpected(state, request)
                && request
                    .Ids()
                    .Zip(request.Nodes)
                    .All(one => state.Agents.Expected[one.First].Addresses == one.Second.Addresses)
            : !Missing(state, members, request).Any();

    /// <summary>Gives ids to the nodes that the cluster does not have. One may have joined since the request was made.</summary>
    /// <returns>Why the master refuses the request; empty: it is appended.</returns>
    internal static MasterReply Decide(
        StateVersions states,
        Topology members,
        IReplicatedLog log,
        EntryPayload.NodesDeclared request
    )
    {
        var state = states.Appended;
        if (IsCorrection(request))
        {
            if (!AreExpected(state, request))
            {
                return "one of the nodes has just joined or been removed; repeat the command";
            }

            return Holds(state, members, request) || log.Propose(request) ? "" : MasterReply.Outdated;
        }

        EquatableArray<DeclaredNode> added = [.. Missing(state, members, request).DistinctBy(static node => node.Name)];
        if (added.Count == 0)
        {
            return "";
        }

        if ((WhyNot(states.Committed, members, 0) ?? WhyNot(state, members, added.Count)) is { } refusal)
        {
            return refusal;
        }

        return log.Propose(request with { First = state.Agents.NextId, Nodes = added }) ? "" : MasterReply.Outdated;
    }

    /// <summary>A request that already has agent ids corrects the addresses of declared nodes, and adds none.</summary>
    private static bool IsCorrection(EntryPayload.NodesDeclared request) => request.First.IsAgent;

    private static bool AreExpected(ClusterState state, EntryPayload.NodesDeclared request) =>
        request
            .Ids()
            .Zip(request.Nodes)
            .All(one => state.Agents.Expected.GetValueOrDefault(one.First)?.Name == one.Second.Name);

    private static IEnumerable<DeclaredNode> Missing(
        ClusterState state,
        Topology members,
        EntryPayload.NodesDeclared request
    )
    {
        // An automatic request, such as the import of the inventory file, must not bring back agents that were removed.
        var removed = request.KeepsRemovals ? state.Agents.Former.Values.Select(static agent => agent.Name) : [];
        return request
            .Nodes.Where(node => members.FindNode(node.Name) is null && state.Agents.IdOf(node.Name) is null)
            .ExceptBy(removed, static node => node.Name);
    }
}
