using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>As master, removes the agents whose token lets them expire, once they have been down for that long.</summary>
internal sealed class AgentExpiry(
    StateVersions states,
    IReplicatedLog log,
    ILiveness liveness,
    Func<NodeId, AgentPresence> presenceOf,
    EntryClock clock,
    StepContext step
)
{
    private const int NodesPerReview = 256;

    private static readonly TimeSpan ReviewEvery = TimeSpan.FromSeconds(10);

    private Instant reviewAt;

    /// <summary>
    /// An agent does not expire while it is quarantined or in maintenance, because removal would undo an operator's order (S17). Nor
    /// does it while its joins are being refused, because the machine is evidently present.
    /// </summary>
    /// <param name="nowUnixMs">Null: unknown, so no maintenance is known to be over.</param>
    public static bool IsDue(ClusterState state, AgentRecord agent, TimeSpan absentFor, long? nowUnixMs) =>
        agent.Terms.ExpiresAfterMs > 0
        && absentFor.TotalMilliseconds >= agent.Terms.ExpiresAfterMs
        && !state.Conditions.IsQuarantined(agent.Node)
        && !state.RefusedJoins.Of(agent.Name).Any()
        && !state.NotificationRules.IsInMaintenance(agent.Node, nowUnixMs ?? long.MinValue);

    public void Review()
    {
        if (step.Now < reviewAt)
        {
            return;
        }

        reviewAt = step.Now + ReviewEvery;
        var (state, nowUnixMs) = (states.Appended, clock.UnixMs(step.Now));
        EquatableArray<NodeId> due = [.. liveness.Suspects().Where(IsExpired).Take(NodesPerReview)];
        if (due.Count > 0)
        {
            var audit = new AuditDetails("rasd", "absent for longer than the join token allows", nowUnixMs ?? 0);
            _ = log.Propose(new EntryPayload.AgentsRemoved(due, audit));
        }

        // Counted from the last heartbeat, or else from when this process read the node's boot in the log.
        bool IsExpired(NodeId node) =>
            state.Agents.Active.GetValueOrDefault(node) is { Terms.ExpiresAfterMs: > 0 } agent
            && state.NodeBoots.GetValueOrDefault(node) is { } boots
            && IsDue(state, agent, step.Now - (liveness.LivedAt(node, boots.Current) ?? boots.JoinedAt), nowUnixMs)
            && presenceOf(node) == AgentPresence.Gone;
    }
}
