using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The master's rules for joining, removing and labelling (docs/agents.md).</summary>
public static class AgentRules
{
    /// <summary>The refusal of a request that may succeed if it is made again from the current state.</summary>
    public const string Retry = AttachmentRules.Retry;

    /// <summary>Why the state rules out a join; null: it does not. Any server can check this before it asks the master.</summary>
    public static string? WhyNot(IncidentBook book, Topology members, EntryPayload.AgentJoinRequested request)
    {
        var (name, known) = (request.Name, book.Agents.Find(request.Name));
        if (book.FeatureLevel < FeatureLevels.Agents || members.Tuning[ClusterOption.AgentPort] == 0)
        {
            return "this cluster takes no agents: set limits.agent_port in its topology";
        }

        if (members.FindNode(name) is not null)
        {
            return $"{name} is a server of this cluster: give the agent another name";
        }

        if (!request.Addresses.Any(address => address.Host == request.Source))
        {
            return $"{name} connects from {request.Source}, which is not one of its addresses: agents cannot join through NAT";
        }

        if (known is not null && book.Lives.GetValueOrDefault(known.Node)?.Previous?.Boot == request.Boot)
        {
            return $"boot {request.Boot} of {name} has ended: another machine has joined with this name";
        }

        if (request.Holder is { } holder && known?.Node != holder)
        {
            return $"the credential is not that of {name}, or the node was removed";
        }

        if (
            request.Holder is null
            && known is not null
            && !known.Addresses.Any(address => address.Host == request.Source)
        )
        {
            return $"the name {name} is bound to other addresses: if the machine has moved, run rasctl nodes remove {name}";
        }

        // A node with a credential may move to an address that another has left, since its call comes from there.
        foreach (var address in request.Addresses.Where(one => request.Holder is null || one.Host != request.Source))
        {
            if (book.Agents.At(address.Host) is { IsEmpty: false } owners && !owners.Contains(known?.Node ?? default))
            {
                return $"{address.Host} belongs to another node: find it with rasctl nodes, and remove it if it is gone";
            }
        }

        return known is null && book.Agents.Active.Count >= Limits.AgentCountMax
            ? $"the cluster has {Limits.AgentCountMax} agents, which is the limit"
            : null;
    }

    /// <summary>The state shows what was requested.</summary>
    internal static bool Holds(IncidentBook book, EntryPayload request) =>
        request switch
        {
            EntryPayload.AgentJoinRequested join => book.Agents.Find(join.Name) is { } agent
                && agent.Node == (join.Holder ?? agent.Node)
                && agent.Addresses == join.Addresses
                && agent.Addresses.Any(address => address.Host == join.Source)
                && book.Lives.GetValueOrDefault(agent.Node)?.Current.Boot == join.Boot,
            EntryPayload.AgentsRemoved or EntryPayload.NodesLabelled => book.Audit.Find(request) is not null,
            _ => false,
        };

    /// <returns>Why the master refuses the request; empty: it is appended.</returns>
    internal static string Decide(ClusterState state, Topology members, IReplicatedLog log, EntryPayload request) =>
        request switch
        {
            _ when state.Committed.FeatureLevel < FeatureLevels.Agents =>
                $"this needs feature level {FeatureLevels.Agents}; upgrade the nodes that rasctl status names",
            _ when Holds(state.Appended, request) => "",
            EntryPayload.AgentJoinRequested join => WhyNot(state.Appended, members, join) ?? Join(state, log, join),
            EntryPayload.AgentsRemoved removal => log.Propose(removal) ? "" : Retry,
            EntryPayload.NodesLabelled labels
                when labels.Nodes.All(node =>
                    state.Appended.Agents.Active.ContainsKey(node) || members.FindNode(node) is not null
                ) => log.Propose(labels) ? "" : Retry,
            _ => "one of the nodes has been removed",
        };

    private static string Join(ClusterState state, IReplicatedLog log, EntryPayload.AgentJoinRequested request)
    {
        var known = state.Appended.Agents.Find(request.Name);
        var node = known?.Node ?? state.Appended.Agents.NextId;
        var lives = state.Appended.Lives.GetValueOrDefault(node);
        var isNewBoot = lives?.Current.Boot != request.Boot;

        // A delayed request must not end the boot that has joined since.
        if (isNewBoot && (lives?.CurrentIndex ?? default) != request.After)
        {
            return Retry;
        }

        var token = request.Holder is null ? request.Token : known!.Token;
        if (
            (known is null || known.Addresses != request.Addresses)
            && !log.Propose(new EntryPayload.AgentRegistered(node, request.Name, request.Addresses, token))
        )
        {
            return Retry;
        }

        // The master counts the boots, so an agent's "disk" never changes.
        var life = new Life(request.Boot, ((lives?.Current.Tag ?? 0) % Life.TagMax) + 1);
        return !isNewBoot || log.Propose(new EntryPayload.Joined(node, life, new DiskId((UInt128)node.Value)))
            ? ""
            : Retry;
    }
}
