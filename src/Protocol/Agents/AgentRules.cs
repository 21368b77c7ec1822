using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The master's rules for joining (docs/guides/agents.md).</summary>
/// <remarks>A request's <c>Holder</c> is the node whose own credential the caller has shown, or null if it has only a join token. Its
/// <c>After</c> is the entry of the node's current boot at the time when a server accepted the call.</remarks>
public static class AgentRules
{
    /// <summary>Why the state rules out a join; null: it does not. Any server can check this before it asks the master.</summary>
    public static string? WhyNot(ClusterState state, Topology members, EntryPayload.AgentJoinRequested request) =>
        Refusal(state, members, request)?.Reason;

    /// <summary>
    /// Like <see cref="WhyNot"/>, with the cause. Only the master knows whether the previous holder of a name or address is down, so
    /// this assumes that it is.
    /// </summary>
    public static JoinRefusal? Refusal(ClusterState state, Topology members, EntryPayload.AgentJoinRequested request) =>
        Refusal(state, members, request, static _ => AgentPresence.Gone);

    internal static JoinRefusal? Refusal(
        ClusterState state,
        Topology members,
        EntryPayload.AgentJoinRequested request,
        Func<NodeId, AgentPresence> presenceOf
    ) =>
        Misconfiguration(state, members, request) is { } reason
            ? new(JoinRefusalCause.Configuration, reason)
            : IdentityRules.Refusal(state, request, presenceOf);

    /// <summary>Whether this boot has already joined with this name and these addresses, so that the request needs no entry.</summary>
    /// <remarks>An agent whose address another has taken since, as after a pause of its VM, needs an entry to take it back.</remarks>
    public static bool Holds(ClusterState state, EntryPayload.AgentJoinRequested join) =>
        state.Agents.Find(join.Name) is { } agent
        && agent.Node == (join.Holder ?? agent.Node)
        && agent.Addresses == join.Addresses
        && state.Agents.Has(agent.Node, join.Source)
        && state.NodeBoots.GetValueOrDefault(agent.Node)?.Current.Id == join.Boot;

    /// <summary>The agent whose current boot this join would end; null: none.</summary>
    internal static NodeId? EndsBootOf(ClusterState state, Topology members, EntryPayload.AgentJoinRequested join) =>
        state.Agents.Find(join.Name) is { } agent
        && state.NodeBoots.GetValueOrDefault(agent.Node) is { } boots
        && boots.Current.Id != join.Boot
        && boots.CurrentIndex == join.After
        && WhyNot(state, members, join) is null
            ? agent.Node
            : null;

    /// <summary>Appends a join. <c>AgentAdmission</c> has already checked it against the presence of previous holders.</summary>
    /// <returns>Why the master refuses the request; empty: it is appended.</returns>
    internal static MasterReply Decide(
        StateVersions states,
        Topology members,
        IReplicatedLog log,
        EntryPayload.AgentJoinRequested join
    ) => Holds(states.Appended, join) ? "" : WhyNot(states.Appended, members, join) ?? Join(states, log, join);

    private static string? Misconfiguration(
        ClusterState state,
        Topology members,
        EntryPayload.AgentJoinRequested request
    )
    {
        var name = request.Name;
        if (members.Tuning[ClusterOption.AgentPort] == 0)
        {
            return "this cluster takes no agents: set limits.agent_port in its topology";
        }

        if (members.FindNode(name) is not null)
        {
            return $"{name} is a server of this cluster: give the agent another name";
        }

        if (name == "localhost" && state.Agents.Find(name) is null)
        {
            return "localhost is not a node's name: set the host name before the agent starts, or upgrade the agent";
        }

        if (!request.Addresses.Any(address => address.Host == request.Source))
        {
            return $"{name} connects from {request.Source}, which is not one of its addresses: agents cannot join through NAT";
        }

        return state.Agents.IdOf(name) is null && state.Agents.Count >= Limits.AgentCountMax
            ? $"the cluster has {Limits.AgentCountMax} agents, which is the limit"
            : null;
    }

    private static MasterReply Join(StateVersions states, IReplicatedLog log, EntryPayload.AgentJoinRequested request)
    {
        // Find knows only agents that have joined. IdOf also knows those that the inventory declares, which already have an id.
        var known = states.Appended.Agents.Find(request.Name);
        var node = states.Appended.Agents.IdOf(request.Name) ?? states.Appended.Agents.NextId;
        var boots = states.Appended.NodeBoots.GetValueOrDefault(node);
        var isNewBoot = boots?.Current.Id != request.Boot;

        // A delayed request must not end the boot that has joined since.
        if (isNewBoot && (boots?.CurrentIndex ?? default) != request.After)
        {
            return MasterReply.Outdated;
        }

        // The terms are what the join token allows: dynamic addresses and expiry. Register the agent again if they or its addresses have
        // changed, or to take back an address that another agent has taken since, which its own record still lists.
        var token = request.Holder is null ? request.Token : known!.Token;
        var terms = IdentityRules.TermsOf(request, known);
        var isRegistered =
            known?.Addresses == request.Addresses
            && known.Terms == terms
            && known.Addresses.All(address => states.Appended.Agents.Has(node, address.Host));
        if (
            !isRegistered
            && !log.Propose(
                new EntryPayload.AgentRegistered(node, request.Name, request.Addresses, token) { Terms = terms }
            )
        )
        {
            return MasterReply.Outdated;
        }

        // A member keeps its boot counter on its disk, and a new disk id tells that the counter has restarted. The master counts an agent's
        // boots itself, so that counter never restarts, and the node's id serves as a constant disk id.
        var boot = new BootIdentity(request.Boot, ((boots?.Current.Counter ?? 0) % BootIdentity.CounterMax) + 1);
        return !isNewBoot || log.Propose(new EntryPayload.Joined(node, boot, new DiskId((UInt128)node.Value)))
            ? ""
            : MasterReply.Outdated;
    }
}
