using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The master's rules for joining (docs/guides/agents.md).</summary>
public static class AgentRules
{
    /// <summary>Why the state rules out a join; null: it does not. Any server can check this before it asks the master.</summary>
    public static string? WhyNot(IncidentBook book, Topology members, EntryPayload.AgentJoinRequested request) =>
        Refusal(book, members, request)?.Reason;

    /// <summary>The same with its cause. Only the master knows whether other nodes are down, so this assumes that they are.</summary>
    public static JoinRefusal? Refusal(IncidentBook book, Topology members, EntryPayload.AgentJoinRequested request) =>
        Refusal(book, members, request, static _ => AgentPresence.Gone);

    internal static JoinRefusal? Refusal(
        IncidentBook book,
        Topology members,
        EntryPayload.AgentJoinRequested request,
        Func<NodeId, AgentPresence> presenceOf
    ) =>
        Misconfiguration(book, members, request) is { } reason
            ? new(JoinRefusalCause.Configuration, reason)
            : IdentityRules.Refusal(book, request, presenceOf);

    /// <summary>The state shows what was requested.</summary>
    public static bool Holds(IncidentBook book, EntryPayload.AgentJoinRequested join) =>
        book.Agents.Find(join.Name) is { } agent
        && agent.Node == (join.Holder ?? agent.Node)
        && agent.Addresses == join.Addresses
        && agent.Addresses.Any(address => address.Host == join.Source)
        && book.Lives.GetValueOrDefault(agent.Node)?.Current.Boot == join.Boot;

    /// <summary>The agent whose current boot this join would end; null: none.</summary>
    internal static NodeId? EndsBootOf(IncidentBook book, Topology members, EntryPayload.AgentJoinRequested join) =>
        book.Agents.Find(join.Name) is { } agent
        && book.Lives.GetValueOrDefault(agent.Node) is { } lives
        && lives.Current.Boot != join.Boot
        && lives.CurrentIndex == join.After
        && WhyNot(book, members, join) is null
            ? agent.Node
            : null;

    /// <returns>Why the master refuses the request; empty: it is appended.</returns>
    internal static MasterReply Decide(
        ClusterState state,
        Topology members,
        IReplicatedLog log,
        EntryPayload.AgentJoinRequested join
    ) => Holds(state.Appended, join) ? "" : WhyNot(state.Appended, members, join) ?? Join(state, log, join);

    private static string? Misconfiguration(
        IncidentBook book,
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

        if (name == "localhost" && book.Agents.Find(name) is null)
        {
            return "localhost is not a node's name: set the host name before the agent starts, or upgrade the agent";
        }

        if (!request.Addresses.Any(address => address.Host == request.Source))
        {
            return $"{name} connects from {request.Source}, which is not one of its addresses: agents cannot join through NAT";
        }

        return book.Agents.IdOf(name) is null && book.Agents.Count >= Limits.AgentCountMax
            ? $"the cluster has {Limits.AgentCountMax} agents, which is the limit"
            : null;
    }

    private static MasterReply Join(ClusterState state, IReplicatedLog log, EntryPayload.AgentJoinRequested request)
    {
        var known = state.Appended.Agents.Find(request.Name);
        var node = state.Appended.Agents.IdOf(request.Name) ?? state.Appended.Agents.NextId;
        var lives = state.Appended.Lives.GetValueOrDefault(node);
        var isNewBoot = lives?.Current.Boot != request.Boot;

        // A delayed request must not end the boot that has joined since.
        if (isNewBoot && (lives?.CurrentIndex ?? default) != request.After)
        {
            return MasterReply.Outdated;
        }

        var token = request.Holder is null ? request.Token : known!.Token;
        var terms = IdentityRules.TermsOf(request, known);
        var isRegistered =
            known?.Addresses == request.Addresses
            && known.Terms == terms
            && known.Addresses.All(address => state.Appended.Agents.Has(node, address.Host));
        if (
            !isRegistered
            && !log.Propose(
                new EntryPayload.AgentRegistered(node, request.Name, request.Addresses, token) { Terms = terms }
            )
        )
        {
            return MasterReply.Outdated;
        }

        // The master counts the boots, so an agent's "disk" never changes.
        var life = new Life(request.Boot, ((lives?.Current.Tag ?? 0) % Life.TagMax) + 1);
        return !isNewBoot || log.Propose(new EntryPayload.Joined(node, life, new DiskId((UInt128)node.Value)))
            ? ""
            : MasterReply.Outdated;
    }
}
