using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>What a snapshot keeps of the book (S12).</summary>
public sealed partial record ClusterState
{
    /// <summary>The entries that a snapshot must keep so that replaying them gives this book again.</summary>
    /// <param name="closedMax">Closed incidents to keep. As many panics outlast them.</param>
    public (ClusterState State, ImmutableHashSet<LogIndex> Retained) Retain(int closedMax)
    {
        var state = Without(Surplus(closedMax)).WithoutUnusedRecords();
        var retained = ImmutableHashSet.CreateBuilder<LogIndex>();
        retained.UnionWith(state.Agents.Retained);
        if (BootstrapEntry is not null)
        {
            retained.Add(BootstrapEntry.Index);
        }

        foreach (var boots in state.NodeBoots.Values)
        {
            retained.Add(boots.CurrentIndex);
            LogIndex?[] others = [boots.PreviousIndex, boots.LeftAt, boots.ReturnedAt, boots.JoinedUnder];
            retained.UnionWith(others.OfType<LogIndex>());
        }

        retained.UnionWith(
            state.Incidents.Values.SelectMany(incident => ReplayableIncident.Dependencies(this, incident))
        );
        retained.UnionWith(state.Proofs.Retained);
        retained.UnionWith(state.Boots.Retained);
        retained.UnionWith(state.FeatureLevelEntries);
        retained.UnionWith(state.Orders.Retained);
        retained.UnionWith(state.KnownIssues.Retained);
        retained.UnionWith(state.Group.Retained);
        retained.UnionWith(state.LostHistory.Retained);
        if (state.TopologyRecord.Newest is { } topology)
        {
            retained.Add(topology.Index);
        }

        retained.UnionWith(state.Audit.Entries.Select(entry => entry.Index));
        retained.UnionWith(state.Handlers.Values.Select(handler => handler.Index));
        retained.UnionWith(state.NotificationRules.Retained);
        retained.UnionWith(state.Revocations.Retained);
        retained.UnionWith(state.Revocations.Sessions.Retained);
        retained.UnionWith(state.RefusedJoins.Retained);
        return (state, retained.ToImmutable());
    }

    /// <summary>Without the removed agents, boots and proofs that no incident or node needs.</summary>
    internal ClusterState WithoutUnusedRecords()
    {
        var agents = Agents.Trimmed(
            Audit.Entries.Select(static entry => entry.Index),
            Incidents.Values.Select(static incident => incident.Victim)
        );
        var gone = NodeBoots.Keys.Where(node =>
            node.IsAgent && !agents.Active.ContainsKey(node) && !agents.Former.ContainsKey(node)
        );
        var state = this with { Agents = agents, NodeBoots = NodeBoots.RemoveRange(gone) };
        return state with { Boots = Boots.RetainedBy(state), Proofs = Proofs.RetainedBy(state) };
    }

    /// <summary>The closed ones that <see cref="RetentionRule"/> drops.</summary>
    /// <remarks>Beside them, of each node the last silence that an operator has closed in its present life: else a machine that stays off would be
    /// called silent, and fenced, once more (S6).</remarks>
    internal IEnumerable<IncidentId> Surplus(int closedMax)
    {
        var noted = new List<Incident>();
        var deaths = new List<Incident>();
        foreach (var incident in Incidents.Values)
        {
            if (!incident.IsOngoing && !IsLastQuarantine(incident))
            {
                (incident.Closed == CloseReason.Noted ? noted : deaths).Add(incident);
            }
        }

        var dismissed = deaths
            .Where(static incident => incident is { FellSilent: true, Closed: CloseReason.Operator })
            .Where(incident =>
                NodeBoots.GetValueOrDefault(incident.Victim)?.CurrentIndex.Value < incident.ClosedAt?.Value
            )
            .GroupBy(
                static incident => incident.Victim,
                static (_, all) => all.MaxBy(static one => one.ClosedAt?.Value)!
            );
        var panics = RetentionRule.KeptPanics(this, deaths.FindAll(IsPanic), closedMax);
        return RetentionRule
            .Surplus(this, deaths, noted, closedMax)
            .Select(static incident => incident.Id)
            .Except(dismissed.Concat(panics).Select(static incident => incident.Id));
    }

    /// <summary>Without it, the failures before the release would count again.</summary>
    private bool IsLastQuarantine(Incident incident) =>
        incident.Condition is { Condition.Type: Condition.Quarantine } record
        && NodeBoots.ContainsKey(record.Node)
        && Conditions.LastQuarantineOf(record.Node) == record;

    /// <summary>Reported as one, or shown to be one by its dump or stack trace. Only other panics evict it.</summary>
    private static bool IsPanic(Incident incident) =>
        !incident.IsDrill
        && (
            incident.Kind == EventKind.Panic
            || incident.Attachments.Any(static record =>
                record.Attachment.Type is AttachmentTypes.Dump or AttachmentTypes.StackTrace
            )
        );
}
