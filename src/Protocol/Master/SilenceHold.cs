using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// Holds back handlers and other automatic actions when many nodes become unresponsive at once (H6). The likely cause is then a failed
/// switch, with live nodes behind it.
/// </summary>
/// <remarks>It keeps no state: the log has the decisions, so they survive a failover.</remarks>
internal static class SilenceHold
{
    /// <summary>A silence whose actions were allowed still counts towards the limit for this long, as part of the same outage.</summary>
    private static readonly TimeSpan Together = TimeSpan.FromMinutes(1);

    private const int DefaultLimitMax = 10;

    /// <summary>
    /// With more silent nodes than this, their actions wait for an operator. The default is a tenth of the nodes, from 1 to 10.
    /// </summary>
    public static int LimitOf(Topology topology, ClusterState state) =>
        topology.Tuning[ClusterOption.SilentNodesMax] is > 0 and var configured
            ? configured
            : Math.Clamp(NodeCount(topology, state) / 10, 1, DefaultLimitMax);

    /// <summary>
    /// Whether the nodes other than the master are enough to exceed the limit. If not, a silence need not wait for a decision.
    /// </summary>
    public static bool IsPossible(Topology topology, ClusterState state) =>
        NodeCount(topology, state) - 1 > LimitOf(topology, state);

    /// <summary>
    /// The entries to append now. Above the limit, all pending incidents are held; otherwise the settled ones may proceed.
    /// </summary>
    /// <param name="nodesMax">See <see cref="LimitOf"/>.</param>
    /// <param name="isSettled">The master has had the time to miss every node that went silent with this one.</param>
    public static IEnumerable<EntryPayload.HoldDecided> Decide(
        ClusterState state,
        int nodesMax,
        Instant now,
        Func<Incident, bool> isSettled
    )
    {
        var silent = state
            .Open.Values.SelectMany(static ids => ids)
            .Select(id => state.Incidents[id])
            .Where(incident => Counts(incident, state, now))
            .ToList();
        var isHeld = silent.Count > nodesMax;
        return silent
            .Where(incident => incident.Hold.State == HoldState.Pending && (isHeld || isSettled(incident)))
            .Select(static incident => incident.Id)
            .Order()
            .Chunk(EntryPayload.HoldDecided.IncidentsMax)
            .Select(ids => new EntryPayload.HoldDecided([.. ids], isHeld, null));
    }

    /// <summary>Whether an operator's release has nothing left to do.</summary>
    public static bool IsReleased(ClusterState state, EntryPayload.HoldDecided release) =>
        !release.Incidents.Any(id => state.Incidents.GetValueOrDefault(id) is { IsHeld: true });

    private static int NodeCount(Topology topology, ClusterState state) =>
        topology.Nodes.Length + state.Agents.Active.Count;

    // A silence counts towards the limit while it is pending or held, and otherwise for a minute from its start. In that minute it does not
    // count if a report explains it or an operator has lifted its hold. An operator's entry is in the audit log, unlike the master's own.
    private static bool Counts(Incident incident, ClusterState state, Instant now) =>
        incident.Hold.State != HoldState.None
        || (
            incident is { Kind: EventKind.Silent, Reports.Count: 0 }
            && now - incident.OccurredAt <= Together
            && !(incident.Hold.LiftedAt is { } lifted && state.Audit.Entries.Exists(entry => entry.Index == lifted))
        );
}
