using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Holds a book against the whole committed log. Judges nothing.</summary>
/// <remarks>Both are folded by the product's own book; the clocks in it are no part of the story.</remarks>
internal sealed class StateChecker(ProtocolOptions options)
{
    private const int ShareFromLevel = 8;

    // Dropped for good by the entry that ends the older rule.
    private readonly HashSet<IncidentId> dropped = [];
    private ClusterState whole = ClusterState.Empty;
    private LogIndex reported;

    // Nodes stand at nearly the same places, so it mostly goes on from the last one.
    private ClusterState ReportedUpTo(LogIndex last, CommittedLog log)
    {
        if (last.CompareTo(reported) < 0)
        {
            (whole, reported) = (ClusterState.Empty, default);
            dropped.Clear();
        }

        whole = log.From(reported.Next).TakeWhile(entry => entry.Index.CompareTo(last) <= 0).Aggregate(whole, Apply);
        reported = last;
        return whole;
    }

    private ClusterState Apply(ClusterState state, Entry entry)
    {
        if (
            state.FeatureLevel < ShareFromLevel
            && entry.Payload is EntryPayload.FeatureLevelRaised { Level: >= ShareFromLevel }
        )
        {
            dropped.UnionWith([.. state.Incidents.Keys.Except(Retained(state).Select(incident => incident.Id))]);
        }

        return state.Apply(entry, Instant.Zero);
    }

    /// <summary>What a book says otherwise than the log up to this place; null: nothing.</summary>
    public string? Difference(LogIndex upTo, ClusterState state, CommittedLog log)
    {
        foreach (var ((part, reported), (_, found)) in PartsOf(ReportedUpTo(upTo, log)).Zip(PartsOf(state)))
        {
            var (expected, present) = (reported.ToArray(), found.ToArray());
            for (var at = 0; at < Math.Max(expected.Length, present.Length); at++)
            {
                var (left, right) = (expected.ElementAtOrDefault(at), present.ElementAtOrDefault(at));
                if (!Equals(left, right))
                {
                    return $"{part}: {left ?? "nothing"} in the log, {right ?? "nothing"} here";
                }
            }
        }

        return null;
    }

    private IEnumerable<(string Part, IEnumerable<object?> Items)> PartsOf(ClusterState state)
    {
        yield return ("first entry", [state.BootstrapEntry]);
        yield return (
            "lives",
            state.NodeBoots.Select(known => (object)(known.Key, known.Value with { JoinedAt = default }))
        );
        yield return ("incidents", Retained(state).SelectMany(ItemsOf));
        yield return ("handlers", state.Handlers.Cast<object>());
        yield return ("newest group", [state.Group.Newest]);
        yield return ("recoveries", state.Group.Recoveries);
        yield return ("lost disks", state.Group.DisksLost.Cast<object>());
        yield return ("planned stops", state.Group.Stops.Cast<object>());
        yield return ("map", [state.TopologyRecord.Newest]);
        yield return ("audit", state.Audit.Entries);
        yield return ("mutes", state.NotificationRules.Mutes.Cast<object>());
        yield return ("channels", state.NotificationRules.Channels.Cast<object>());
    }

    // Every open one, and each node's share of the others.
    // And of each node the last silence that an operator has closed, until it joins in another life. And as many real panics, reported or shown by a dump or trace, as there are places.
    private IEnumerable<Incident> Retained(ClusterState state)
    {
        var all = state.Incidents.Values.Where(incident => !dropped.Contains(incident.Id)).ToList();
        var panics = all.Where(incident =>
                incident is { IsOpen: false, IsDrill: false }
                && incident.Closed != CloseReason.Noted
                && (
                    incident.Kind == EventKind.Panic
                    || incident.Attachments.Any(record =>
                        record.Attachment.Type is AttachmentTypes.Dump or AttachmentTypes.StackTrace
                    )
                )
            )
            .ToList();
        Func<List<Incident>, HashSet<IncidentId>> keep =
            state.FeatureLevel < ShareFromLevel ? KeptByHalves : KeptByShare;
        var keptPanics = keep(panics);
        var keptClosed = keep(all.FindAll(incident => !incident.IsOpen));
        return all.Where(incident =>
            incident.IsOpen
            || keptClosed.Contains(incident.Id)
            || keptPanics.Contains(incident.Id)
            || (
                IsDismissed(incident)
                && IsOfCurrentBoot(incident, state)
                && !state.Incidents.Values.Any(other => IsDismissedLater(other, incident))
            )
        );
    }

    // Before level 8, which a new cluster's first incidents can precede. The larger sort loses its oldest, and outages on a tie.
    private HashSet<IncidentId> KeptByHalves(List<Incident> closed)
    {
        var noted = new Queue<Incident>(closed.Where(incident => incident.Closed == CloseReason.Noted));
        var outages = new Queue<Incident>(closed.Except(noted));
        while (noted.Count + outages.Count > options.ClosedIncidentsMax)
        {
            (noted.Count > outages.Count ? noted : outages).Dequeue();
        }

        return [.. noted.Concat(outages).Select(incident => incident.Id)];
    }

    // The newest twentieth of each sort stays, and the largest holder of the rest loses its oldest.
    private HashSet<IncidentId> KeptByShare(List<Incident> closed)
    {
        var holders = closed
            .GroupBy(incident => incident.Closed == CloseReason.Noted)
            .SelectMany(sort => sort.SkipLast(options.ClosedIncidentsMax / 20).GroupBy(incident => incident.Victim))
            .Select(held => new Queue<IncidentId>(held.Select(incident => incident.Id)))
            .ToList();
        var kept = closed.Select(incident => incident.Id).ToHashSet();
        while (kept.Count > options.ClosedIncidentsMax)
        {
            var largest = holders.Where(held => held.Count > 0).MaxBy(held => (held.Count, -held.Peek().Index.Value));
            kept.Remove(largest!.Dequeue());
        }

        return kept;
    }

    private static bool IsDismissed(Incident incident) =>
        incident is { FellSilent: true, Closed: CloseReason.Operator };

    private static bool IsOfCurrentBoot(Incident incident, ClusterState state) =>
        state.NodeBoots.TryGetValue(incident.Victim, out var boots)
        && boots.CurrentIndex.Value < incident.ClosedAt?.Value;

    private static bool IsDismissedLater(Incident one, Incident than) =>
        one.Victim == than.Victim && IsDismissed(one) && one.ClosedAt?.Value > than.ClosedAt?.Value;

    // Its lists compare by reference, so their items are compared one by one behind it. The clocks are each node's own.
    private static IEnumerable<object> ItemsOf(Incident incident) =>
        [
            incident with
            {
                Reports = [],
                Releases = [],
                OccurredAt = default,
                FirstReportedAt = null,
                KindReportedAt = default,
                DismissedAt = null,
                WindowEnds = null,
            },
            .. incident.Reports,
            .. incident.Releases,
        ];
}
