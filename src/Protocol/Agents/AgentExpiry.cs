using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>As master, removes the agents whose token lets them expire, once they have been down for that long.</summary>
internal sealed class AgentExpiry(
    ClusterState state,
    IReplicatedLog log,
    ILiveness liveness,
    Func<NodeId, AgentPresence> presenceOf,
    EntryClock clock,
    Outlet outlet
)
{
    private const int NodesPerReview = 256;

    private static readonly TimeSpan ReviewEvery = TimeSpan.FromSeconds(10);

    private Instant reviewAt;

    /// <summary>An operator's order outlasts the expiry, and a machine that asks to join is not absent.</summary>
    /// <param name="nowUnixMs">Null: unknown, so no maintenance is known to be over.</param>
    public static bool IsDue(IncidentBook book, AgentRecord agent, TimeSpan absentFor, long? nowUnixMs) =>
        agent.Terms.ExpiresAfterMs > 0
        && absentFor.TotalMilliseconds >= agent.Terms.ExpiresAfterMs
        && !book.Conditions.IsQuarantined(agent.Node)
        && !book.RefusedJoins.Of(agent.Name).Any()
        && !book.NoticeRules.IsInMaintenance(agent.Node, nowUnixMs ?? long.MinValue);

    public void Review()
    {
        if (outlet.Now < reviewAt)
        {
            return;
        }

        reviewAt = outlet.Now + ReviewEvery;
        var (book, nowUnixMs) = (state.Appended, clock.UnixMs(outlet.Now));
        EquatableArray<NodeId> due = [.. liveness.Suspects().Where(IsExpired).Take(NodesPerReview)];
        if (due.Count > 0)
        {
            var warrant = new Warrant("rasd", "absent for longer than the join token allows", nowUnixMs ?? 0);
            _ = log.Propose(new EntryPayload.AgentsRemoved(due, warrant) { IsExpiry = true });
        }

        // Counted from the last heartbeat, or else from when this process read the node's boot in the log.
        bool IsExpired(NodeId node) =>
            book.Agents.Active.GetValueOrDefault(node) is { Terms.ExpiresAfterMs: > 0 } agent
            && book.Lives.GetValueOrDefault(node) is { } lives
            && IsDue(book, agent, outlet.Now - (liveness.LivedAt(node, lives.Current) ?? lives.JoinedAt), nowUnixMs)
            && presenceOf(node) == AgentPresence.Gone;
    }
}
