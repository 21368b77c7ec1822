using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The one answer to "can this node run jobs?" for a version of the cluster's state (S22).</summary>
/// <param name="nodesMaySleep">See <see cref="Outage.AllOf"/>.</param>
public readonly struct OutageFinder(ClusterState state, bool nodesMaySleep)
{
    // A node whose holds keep overlapping must not fill the working set.
    private const int LinksKeptMax = 256;

    public OutageFinder(ClusterState state, Topology topology)
        : this(state, topology.Tuning[ClusterOption.NodesMaySleep] == 1) { }

    public OutageFinder(NodeStatus status)
        : this(status.State, status.TopologyStatus.Topology) { }

    public bool NodesMaySleep => nodesMaySleep;

    /// <summary>The outages of all nodes that are out of service, in no order.</summary>
    public IEnumerable<Outage> All() =>
        state
            .Open.Keys.Concat(state.Dismissed().Concat(state.OutOfScheduler()).Select(static one => one.Victim))
            .Concat(
                state
                    .Conditions.Active.Where(static one => Hold.KindOf(one.Condition) is not null)
                    .Select(static one => one.Node)
            )
            .Distinct()
            .Select(Of)
            .OfType<Outage>();

    /// <summary>Null: the node is in service, or has been removed.</summary>
    public Outage? Of(NodeId node) =>
        HistoryOf(node).LastOrDefault() is { End: null } outage
        && (!IsRemoved(node) || state.Conditions.IsQuarantined(node))
            ? outage
            : null;

    /// <summary>The node's outages as far as the working set has their incidents, oldest first. The latest is complete if it lasts.</summary>
    public IEnumerable<Outage> HistoryOf(NodeId node)
    {
        var all = state.Incidents;
        var incidents = state
            .Conditions.HistoryOf(node)
            .Where(static record => Hold.KindOf(record.Condition) is not null)
            .Select(record => all[record.Incident])
            .Concat(state.FatalIncidentsOf(node))
            .Concat(state.SchedulerIncidentsOf(node).Where(static one => one.Kind == EventKind.Scheduler))
            .ToList();
        if (incidents.Count == 0)
        {
            return [];
        }

        incidents.Sort(static (left, right) => left.Id.CompareTo(right.Id));
        var holds = new List<Hold>(incidents.Count);
        foreach (var incident in incidents)
        {
            if (Hold.Of(incident) is { } hold)
            {
                holds.Add(hold.IsDismissed ? hold with { End = EndOfDismissed(incident, hold, incidents) } : hold);
            }
        }

        return Outage.AllOf(node, holds, nodesMaySleep, all.GetValueOrDefault);
    }

    /// <summary>The incidents without which a lasting outage would lose its start, its notes or its state in the scheduler.</summary>
    internal static IEnumerable<IncidentId> Needed(Outage outage)
    {
        var (links, reach) = (new List<IncidentId>(), 0L);
        foreach (var hold in outage.Holds)
        {
            if ((hold.Reach?.Index.Value ?? long.MaxValue) is var own && own > reach)
            {
                links.Add(hold.Incident);
                reach = own;
            }
        }

        return outage
            .Incidents.Where(static one => one.Notes.Count > 0 || one.Scheduler.Count > 0)
            .Select(static one => one.Id)
            .Concat(links.TakeLast(LinksKeptMax));
    }

    // The state forgets when the node booted again. What began before that still names the old boot, which is enough to group the holds.
    private LogTime? EndOfDismissed(Incident incident, Hold hold, List<Incident> ofNode)
    {
        if (state.NodeBoots.GetValueOrDefault(incident.Victim) is not { } boots)
        {
            return hold.End;
        }

        if ((boots.ReturnedAt ?? boots.CurrentIndex).Value < incident.Id.Index.Value)
        {
            return null;
        }

        var last = ofNode.FindLast(other => other.Boot == incident.Boot && other.Id.CompareTo(incident.Id) >= 0)!;
        return Hold.Later(hold.End, new(last.Id.Index, last.OpenedUnixMs ?? 0));
    }

    private bool IsRemoved(NodeId node) =>
        node.IsAgent ? state.Agents.Listed(node) is null : state.TopologyRecord.IsFormer(node);
}
