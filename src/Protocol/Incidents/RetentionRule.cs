namespace ClusterRas.Protocol;

/// <summary>Chooses the closed incidents that a snapshot drops. A "noted" incident is an event that the node survives, such as a memory
/// error, and every other closed incident is called an "outage" here.</summary>
/// <remarks>Nodes compact at different times but must keep the same incidents, so the rule may change only with the feature level.</remarks>
public static class RetentionRule
{
    // From this feature level the limit is shared between nodes, so that one node's flood cannot evict the others' incidents. Before the
    // entry that raises the level, a log is replayed with the old rule, which keeps the newest.
    private const int FairFromLevel = 8;

    // One more closed incident is retained for each agent, as far as a snapshot has room.
    private const int ForAgentsMax = 10_000;

    // The newest twentieth is kept whichever nodes it is about, because retries, late evidence and the quarantine rule look for recent
    // incidents.
    private const int RecentDivisor = 20;

    /// <summary>The outage from which the state is certain to have all later ones, or null if none can have been dropped. A new archive
    /// that starts from this state is complete from that outage on.</summary>
    /// <param name="closedMax">The cluster's <see cref="ProtocolOptions.ClosedIncidentsMax"/>.</param>
    public static Incident? OldestCertain(ClusterState state, int closedMax)
    {
        var outages = state.NewestFirst().Where(static one => one.IsOver).ToList();

        // The old rule keeps at least the newest closedMax / 2 outages. This is the last of those.
        var byAge = outages.ElementAtOrDefault((closedMax - 2) / 2);
        var byShare = IsFair(state) ? OldestCertainByShare(state, outages, Limit(state, closedMax)) : null;
        return new[] { byAge, byShare }.MaxBy(static one => one?.Id.Index.Value);
    }

    /// <summary>The entry that switches to the new rule applies the old rule one last time, so that all nodes continue from the same
    /// incidents.</summary>
    internal static IEnumerable<IncidentId> DroppedBy(Entry entry, ClusterState before, int closedMax) =>
        entry.Payload is EntryPayload.FeatureLevelRaised { Level: >= FairFromLevel } && !IsFair(before)
            ? Dropped(before, Limit(before, closedMax))
            : [];

    /// <summary>The number of closed incidents that this cluster retains.</summary>
    internal static int Limit(ClusterState state, int closedMax) =>
        closedMax + Math.Min(state.Agents.Active.Count, ForAgentsMax);

    /// <summary>The closed incidents that a snapshot drops.</summary>
    internal static IEnumerable<IncidentId> Dropped(ClusterState state, int limit)
    {
        var noted = new List<Incident>();
        var outages = new List<Incident>();
        foreach (var incident in state.Incidents.Values)
        {
            if (!incident.IsOngoing && !IsLastQuarantine(state, incident))
            {
                (incident.Closed == CloseReason.Noted ? noted : outages).Add(incident);
            }
        }

        // For each node, keep the last unresponsive incident that an operator closed during its current boot. Without it, a machine
        // that stays off would be declared unresponsive and fenced a second time (S6).
        var dismissed = outages
            .Where(static incident => incident is { FellSilent: true, Closed: CloseReason.Operator })
            .Where(incident =>
                state.NodeBoots.GetValueOrDefault(incident.Victim)?.CurrentIndex.Value < incident.ClosedAt?.Value
            )
            .GroupBy(
                static incident => incident.Victim,
                static (_, all) => all.MaxBy(static one => one.ClosedAt?.Value)!
            );
        var panics = KeptPanics(state, outages.FindAll(IsPanic), limit);
        return Surplus(state, outages, noted, limit)
            .Select(static incident => incident.Id)
            .Except(dismissed.Concat(panics).Select(static incident => incident.Id))
            .Except(
                state.FeatureLevel < FeatureLevels.Outages
                    ? []
                    : new OutageFinder(state, nodesMaySleep: false).All().SelectMany(OutageFinder.Needed)
            );
    }

    /// <summary>A node's last quarantine is kept. Otherwise the failures before its release would count towards a new quarantine.</summary>
    private static bool IsLastQuarantine(ClusterState state, Incident incident) =>
        incident.Condition is { Condition.Type: Condition.Quarantine } record
        && state.NodeBoots.ContainsKey(record.Node)
        && state.Conditions.LastQuarantineOf(record.Node) == record;

    /// <summary>It was reported as a panic, or has a dump or stack trace. Only other panics can evict such an incident.</summary>
    private static bool IsPanic(Incident incident) =>
        !incident.IsDrill
        && (
            incident.Kind == EventKind.Panic
            || incident.Attachments.Any(static record =>
                record.Attachment.Type is AttachmentTypes.Dump or AttachmentTypes.StackTrace
            )
        );

    /// <summary>The outages and the noted events that are over the limit. Both lists are oldest first.</summary>
    private static IEnumerable<Incident> Surplus(
        ClusterState state,
        List<Incident> outages,
        List<Incident> noted,
        int limit
    )
    {
        if (!IsFair(state))
        {
            // The old rule: outages and noted events each get half of the limit, plus whatever the other does not use.
            var outagesKept = Math.Min(outages.Count, Math.Max(limit / 2, limit - noted.Count));
            return outages.SkipLast(outagesKept).Concat(noted.SkipLast(limit - outagesKept));
        }

        var recent = limit / RecentDivisor;
        var shared = limit - Math.Min(recent, outages.Count) - Math.Min(recent, noted.Count);
        var older = outages.SkipLast(recent).Concat(noted.SkipLast(recent));
        return InOrderOfKeeping(older).Skip(shared);
    }

    /// <summary>The panics that are kept even if they are over the limit. The list is oldest first.</summary>
    private static IEnumerable<Incident> KeptPanics(ClusterState state, List<Incident> panics, int limit)
    {
        if (!IsFair(state))
        {
            return panics.TakeLast(limit);
        }

        var recent = limit / RecentDivisor;
        return panics.TakeLast(recent).Concat(InOrderOfKeeping(panics.SkipLast(recent)).Take(limit - recent));
    }

    private static bool IsFair(ClusterState state) => state.FeatureLevel >= FairFromLevel;

    private static IEnumerable<Incident> InOrderOfKeeping(IEnumerable<Incident> incidents) =>
        FairShare.Order(incidents.OrderByDescending(static one => one.Id.Index.Value), HolderOf);

    /// <summary>The key by which <see cref="FairShare"/> divides the limit. A node's outages and its noted events have separate shares, so
    /// that its memory faults do not evict its reboots.</summary>
    private static (int Node, bool IsNoted) HolderOf(Incident incident) =>
        (incident.Victim.Value, incident.Closed == CloseReason.Noted);

    /// <param name="outages">Newest first.</param>
    private static Incident? OldestCertainByShare(ClusterState state, List<Incident> outages, int limit)
    {
        var closed = state.Incidents.Values.Where(static one => !one.IsOngoing).ToList();
        if (closed.Count < limit || outages.Count == 0)
        {
            return null;
        }

        // Only a node that has used its whole share can have lost an incident.
        var recent = limit / RecentDivisor;
        var share = Math.Max(1, (limit - (2 * recent)) / Math.Max(1, closed.DistinctBy(HolderOf).Count()));
        var lastOfShare = outages
            .GroupBy(static one => one.Victim)
            .Select(ofNode => ofNode.ElementAtOrDefault(share - 1))
            .MaxBy(static one => one?.Id.Index.Value);
        var lastRecent = outages[Math.Clamp(recent - 1, 0, outages.Count - 1)];
        return lastOfShare is null ? null : new[] { lastOfShare, lastRecent }.MinBy(static one => one.Id.Index.Value);
    }
}
