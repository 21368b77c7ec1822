using System.Collections.Immutable;

namespace ClusterRas.Protocol;

// A snapshot is the log without the entries that no longer matter. Each part of the state lists the entries that it still needs.
public sealed partial record ClusterState
{
    /// <summary>Drops old incidents, and returns the smaller state with the entries that a replay needs to rebuild it.</summary>
    /// <remarks>The caller adds the entries that <see cref="IncidentOf"/> assigns to a retained incident.</remarks>
    /// <param name="closedMax">How many closed incidents to keep. The same number of panics is kept even if that exceeds the limit, so
    /// that other events cannot evict them.</param>
    public (ClusterState State, ImmutableHashSet<LogIndex> Retained) Retain(int closedMax)
    {
        var state = Without(RetentionRule.Dropped(this, closedMax)).WithoutUnusedRecords();
        var retained = ImmutableHashSet.CreateBuilder<LogIndex>();
        retained.UnionWith(state.Agents.Retained);
        if (BootstrapEntry is not null)
        {
            retained.Add(BootstrapEntry.Index);
        }

        retained.UnionWith(state.BootRegistry.Retained);
        retained.UnionWith(
            state.Incidents.Values.SelectMany(incident => ReplayableIncident.Dependencies(this, incident))
        );
        retained.UnionWith(state.Proofs.Retained);
        retained.UnionWith(state.Boots.Retained);
        retained.UnionWith(state.FeatureLevelRecord.Retained);
        retained.UnionWith(state.Orders.Retained);
        retained.UnionWith(state.Commands.Retained);
        retained.UnionWith(state.KnownIssues.Retained);
        retained.UnionWith(state.Group.Retained);
        retained.UnionWith(state.LostHistory.Retained);
        if (state.TopologyRecord.Newest is { } topology)
        {
            retained.Add(topology.Index);
        }

        retained.UnionWith(state.Audit.Retained);
        retained.UnionWith(state.HandlerRegistry.Retained);
        retained.UnionWith(state.NotificationRules.Retained);
        retained.UnionWith(state.Revocations.Retained);
        retained.UnionWith(state.Revocations.Sessions.Retained);
        retained.UnionWith(state.RefusedJoins.Retained);
        return (state, retained.ToImmutable());
    }

    /// <summary>Forgets closed incidents and their reports.</summary>
    public ClusterState Without(IEnumerable<IncidentId> forgotten)
    {
        var incidents = forgotten.Aggregate(IncidentSet, static (set, id) => set.Without(id));
        return incidents == IncidentSet ? this : this with { IncidentSet = incidents };
    }

    /// <summary>Forgets the removed agents, boots, and BMC and console checks that no incident or node refers to.</summary>
    internal ClusterState WithoutUnusedRecords()
    {
        var agents = Agents.Trimmed(Audit.Retained, Incidents.Values.Select(static incident => incident.Victim));
        var state = this with { Agents = agents, BootRegistry = BootRegistry.RetainedBy(agents) };
        return state with { Boots = Boots.RetainedBy(state), Proofs = Proofs.RetainedBy(state) };
    }
}
