namespace ClusterRas.Protocol;

/// <summary>Handles a machine that has joined and, in the same boot, asks to join under another name (docs/guides/agents.md).</summary>
/// <remarks>A rename removes the old node with its labels and maintenance, so it needs approval. It must not lift a quarantine.</remarks>
internal static class RenameRules
{
    /// <summary>
    /// The node under whose name this machine joined before: it has the same boot id and one of the addresses. Null if none does.
    /// </summary>
    /// <remarks>The boot id alone is not enough, because all copies of a virtual machine's memory share it.</remarks>
    public static AgentRecord? FormerSelf(ClusterState state, EntryPayload.AgentJoinRequested request)
    {
        if (state.Agents.Find(request.Name) is { } known && HasBoot(known))
        {
            return null;
        }

        // Several agents can be registered with one address. The last has taken it from the others, so only that one can be this machine.
        return request
            .Addresses.SelectMany(address => state.Agents.At(address.Host).TakeLast(1))
            .Select(node => state.Agents.Active[node])
            .FirstOrDefault(HasBoot);

        bool HasBoot(AgentRecord agent) => state.NodeBoots.GetValueOrDefault(agent.Node)?.Current.Id == request.Boot;
    }

    /// <returns>Null: it is no rename, or it may go ahead.</returns>
    public static JoinRefusal? Refusal(
        ClusterState state,
        EntryPayload.AgentJoinRequested request,
        Func<Fabric.NodeId, AgentPresence> presenceOf
    )
    {
        if (FormerSelf(state, request) is not { Name: var old, Node: var node })
        {
            return null;
        }

        var name = request.Name;
        var staysQuarantined = state.Agents.IdOf(name) is { } renamed && state.Conditions.IsQuarantined(renamed);
        if (state.Conditions.IsQuarantined(node) && !staysQuarantined)
        {
            return Refused($"{old} is quarantined: release it, or add and quarantine {name}, before you approve");
        }

        if (!request.IsApproved)
        {
            return Refused($"rasctl nodes approve {name} removes {old} with its labels and maintenance");
        }

        return presenceOf(node) switch
        {
            AgentPresence.Heard => Refused($"{old} still sends heartbeats: stop it first"),
            AgentPresence.Undecided => IdentityRules.Undecided,
            _ => null,
        };

        JoinRefusal Refused(string advice) =>
            new(JoinRefusalCause.AddressTaken, $"this machine has run as {old} in this boot; {advice}");
    }
}
