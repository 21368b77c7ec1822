using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides an operator's approval of agents whose requests to join were refused.</summary>
/// <remarks>An approval only marks the request. The machine has no keys yet and cannot be contacted, so it is admitted when it next asks to
/// join.</remarks>
internal static class ApprovalRules
{
    /// <returns>The entry with the joins that still need approval, or a refusal with the first join that cannot be approved.</returns>
    public static EntryPayload.Ordered Decide(
        ClusterState state,
        Topology members,
        Order.Approve order,
        Func<NodeId, AgentPresence> presenceOf
    )
    {
        var (joins, displaced) = (new List<WaitingJoin>(), new SortedSet<NodeId>());
        foreach (var join in order.Joins.Where(join => !IsAdmitted(state, join)))
        {
            if (Marked(state, join) is not { Request: var request })
            {
                return Refused(join, "its request has changed; see rasctl nodes refused");
            }

            if (AgentRules.Refusal(state, members, request, presenceOf) is { } refusal)
            {
                return Refused(join, refusal.Reason);
            }

            joins.Add(join);
            displaced.UnionWith(Displaced(state.Agents, request));
        }

        return new(order with { Nodes = [.. displaced], Joins = [.. joins] }, OrderRefusal.None);

        EntryPayload.Ordered Refused(WaitingJoin join, string why) =>
            new(order with { Joins = [join], Obstacle = FreeText.Clip(why) }, OrderRefusal.NotApprovable);
    }

    /// <summary>The entry that marks the join as approved; null: it is marked already, or no longer waits for an approval.</summary>
    public static EntryPayload.JoinRefused? Marked(ClusterState state, WaitingJoin join) =>
        Find(state, join) is { Refusal.IsApprovable: true, Request.IsApproved: false } known
            ? known with
            {
                Request = known.Request with { IsApproved = true },
            }
            : null;

    private static EntryPayload.JoinRefused? Find(ClusterState state, WaitingJoin join) =>
        state
            .RefusedJoins.Of(join.Name)
            .FirstOrDefault(known => known.Request.Source == join.Source && known.Request.Boot == join.Boot);

    /// <summary>The join is approved or has succeeded already, so approving it again is no error and changes nothing.</summary>
    private static bool IsAdmitted(ClusterState state, WaitingJoin join) =>
        Find(state, join) is { } known
            ? known.Request.IsApproved || AgentRules.Holds(state, known.Request)
            : state.Agents.Find(join.Name) is { } agent
                && state.Agents.Has(agent.Node, join.Source)
                && state.NodeBoots.GetValueOrDefault(agent.Node)?.Current.Id == join.Boot;

    /// <summary>The nodes whose place the machine would take: the one with its name or, if the name is new, those at its
    /// addresses.</summary>
    private static IEnumerable<NodeId> Displaced(AgentRegistry agents, EntryPayload.AgentJoinRequested join) =>
        agents.IdOf(join.Name) is { } known ? [known] : join.Addresses.SelectMany(address => agents.At(address.Host));
}
