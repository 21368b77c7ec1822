using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the retained incidents and their indexes.</summary>
/// <remarks>It is a struct so that applying an entry, which every ack waits for, allocates nothing for the part itself.</remarks>
internal readonly record struct IncidentSet(
    IncidentIndex Index,
    ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> Open,
    ImmutableDictionary<ReportId, IncidentId> ByReport,
    ConditionIndex Conditions
)
{
    public static readonly IncidentSet Empty = new(
        IncidentIndex.Empty,
        ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>>.Empty,
        ImmutableDictionary<ReportId, IncidentId>.Empty,
        ConditionIndex.Empty
    );

    /// <summary>The incident that an entry belongs to, if any. A snapshot keeps the entry for as long as it keeps the incident.</summary>
    /// <remarks>Attachments, scheduler states and condition changes give null, because a snapshot keeps them only until a later entry replaces them. So does
    /// a hold decision, which can name several incidents and is kept through their <c>DependsOn</c>.</remarks>
    public static IncidentId? IncidentOf(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened => new IncidentId(entry.Index),
            EntryPayload.Reported reported => reported.Incident,
            EntryPayload.Answered answered => answered.Incident,
            EntryPayload.Released released => released.Incident,
            EntryPayload.FellSilent silent => silent.Incident,
            EntryPayload.SilenceSeen seen => seen.Incident,
            EntryPayload.Closed closed => closed.Incident,
            EntryPayload.Notified notified => notified.Incident,
            EntryPayload.Noted noted => noted.Incident,
            EntryPayload.Ordered { IsChange: true, Order: Order.Annotate note } => note.Incident,
            _ => null,
        };

    public Incident? Find(IncidentId id) => Index.All.GetValueOrDefault(id);

    /// <summary>The node's newest open incident that says that it is down, whether reported or unresponsive. Drills do not count.</summary>
    /// <remarks>A granted power-off counts too. An incident with neither a boot id nor a boot counter is returned only if there is no
    /// other.</remarks>
    public Incident? OpenFatal(NodeId victim)
    {
        Incident? ofUnknownBoot = null;
        if (Open.TryGetValue(victim, out var open))
        {
            for (var at = open.Count - 1; at >= 0; at--)
            {
                var incident = Index.All[open[at]];
                if ((incident.Kind.IsFatal() || incident.IsFailureReported) && !incident.IsDrill)
                {
                    if (incident.Boot != default)
                    {
                        return incident;
                    }

                    ofUnknownBoot ??= incident;
                }
            }
        }

        return ofUnknownBoot;
    }

    /// <summary>The incidents that an entry has closed, in order of id. This set is the result of applying it to <paramref name="before"/>.</summary>
    public IEnumerable<Incident> ClosedBy(Entry entry, IncidentSet before)
    {
        IEnumerable<IncidentId> touched = entry.Payload switch
        {
            EntryPayload.AgentsRemoved removed => before.OpenOf(removed.Nodes),
            EntryPayload.Joined joined => before.Open.GetValueOrDefault(joined.Node) ?? [],
            EntryPayload.Opened => [new IncidentId(entry.Index)],
            EntryPayload.Released released => [released.Incident],
            EntryPayload.Closed closed => [closed.Incident],
            _ => [],
        };
        return touched.Select(Index.All.GetValueOrDefault).OfType<Incident>().Where(one => one.ClosedAt == entry.Index);
    }

    /// <param name="boots">The boots before this entry.</param>
    public IncidentSet Apply(Entry entry, BootRegistry boots, Instant now) =>
        entry.Payload switch
        {
            EntryPayload.Opened opened => With(
                entry,
                before: null,
                IncidentChanges.Open(entry, opened, boots.Of(opened.Victim), now),
                opened.Report
            ),
            EntryPayload.Reported reported => ApplyReported(entry, reported, now),
            EntryPayload.Answered answered => Change(entry, answered.Incident, one =>
                IncidentChanges.Answer(one, answered)
            ),
            EntryPayload.Released released => Change(entry, released.Incident, one => one.After(entry.Index, released)),
            EntryPayload.FellSilent silent => Change(entry, silent.Incident, static one =>
                one with
                {
                    FellSilent = true,
                }
            ),
            EntryPayload.SilenceSeen seen => Change(entry, seen.Incident, one =>
                IncidentChanges.AddSilence(one, entry.Index, seen)
            ),
            EntryPayload.Closed closed => Change(entry, closed.Incident, one =>
                IncidentChanges.Close(one, entry.Index, closed, now)
            ),
            EntryPayload.HoldDecided hold => Change(entry, hold.Incidents, one =>
                ActionHold.Apply(one, entry.Index, hold.IsHeld)
            ),
            EntryPayload.Notified notified => Change(entry, notified.Incident, one =>
                IncidentChanges.AddNotification(one, entry.Index, notified)
            ),
            EntryPayload.Attached attached => Change(entry, attached.Incident, one =>
                AttachmentRules.Apply(one, entry.Index, attached.Attachment)
            ),
            EntryPayload.ConditionChanged change => Change(entry, change.Incident, one =>
                one with
                {
                    Condition = one.Condition?.After(entry, change),
                }
            ),
            EntryPayload.Ordered { IsChange: true, Order: Order.Annotate { Incident: { } id } order } => Change(
                entry,
                id,
                one => one with { Notes = [.. one.Notes, IncidentNote.Of(entry, order)] }
            ),
            EntryPayload.Noted noted => Change(entry, noted.Incident, one =>
                one with
                {
                    Notes = [.. one.Notes, IncidentNote.Of(entry, noted)],
                }
            ),
            EntryPayload.SchedulerSeen { Incident: { } id } seen => Change(entry, id, one =>
                SchedulerRules.Apply(one, entry, seen.State)
            ),
            EntryPayload.Joined joined when boots.Of(joined.Node)?.Current != joined.Boot => Change(
                entry,
                Open.GetValueOrDefault(joined.Node) ?? [],
                one => IncidentChanges.AfterJoin(one, entry.Index, joined.Boot)
            ),
            EntryPayload.AgentsRemoved removed => Change(entry, OpenOf(removed.Nodes), one =>
                IncidentChanges.Close(one, CloseReason.Operator, removed.Audit.By, entry.Index)
            ),
            _ => this,
        };

    public IncidentSet Without(IncidentId id)
    {
        if (Find(id) is not { } incident)
        {
            return this;
        }

        // If a report was resent after the master had forgotten this incident, it now belongs to a later one. Keep that mapping.
        var byReport = ByReport;
        var reports = incident
            .Reports.Select(static report => report.Report.Id)
            .Where(report => byReport.GetValueOrDefault(report) == id);

        // Remove it from Open too. Followers also evict from their appended state, which they do not keep up to date, so the incident may
        // still be open there.
        return new(
            Index.Without(incident),
            OpenAfter(incident, isOpen: false),
            byReport.RemoveRange(reports),
            Conditions.Without(incident.Condition)
        );
    }

    private IncidentSet ApplyReported(Entry entry, EntryPayload.Reported reported, Instant now)
    {
        // Look for a duplicate in this incident only, not in ByReport. Nodes forget old incidents at different times,
        // and all must reach the same state.
        if (
            Find(reported.Incident) is not { } incident
            || incident.Reports.Exists(known => known.Report.Id == reported.Report.Id)
        )
        {
            return this;
        }

        return With(entry, incident, IncidentChanges.AddReport(incident, entry.Index, reported, now), reported.Report);
    }

    private IEnumerable<IncidentId> OpenOf(EquatableArray<NodeId> nodes)
    {
        var open = Open;
        return nodes.Distinct().SelectMany(node => open.GetValueOrDefault(node) ?? []).Order();
    }

    private IncidentSet Change(Entry entry, IncidentId id, Func<Incident, Incident> change) =>
        Find(id) is { } before && change(before) is var after && after != before ? With(entry, before, after) : this;

    private IncidentSet Change(Entry entry, IEnumerable<IncidentId> ids, Func<Incident, Incident> change) =>
        ids.Aggregate(this, (set, id) => set.Change(entry, id, change));

    /// <summary>Stores an incident that an entry has changed. It gets the entry's time if the entry belongs to it or has closed it.</summary>
    /// <param name="before">Null if the incident is new.</param>
    private IncidentSet With(Entry entry, Incident? before, Incident after, EventReport? newReport = null)
    {
        if (entry.UnixMs is { } time && (IncidentOf(entry) is not null || after.ClosedAt == entry.Index))
        {
            after = after.Dated(entry, time);
        }

        return new(
            Index.With(after, before),
            before?.IsOpen == after.IsOpen ? Open : OpenAfter(after, after.IsOpen),
            newReport is null ? ByReport : ByReport.SetItem(newReport.Id, after.Id),
            Conditions.With(after.Condition)
        );
    }

    private ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> OpenAfter(Incident incident, bool isOpen)
    {
        var known = Open.GetValueOrDefault(incident.Victim) ?? [];
        var open = isOpen ? known.Add(incident.Id) : known.Remove(incident.Id);
        if (open == known)
        {
            return Open;
        }

        return open.IsEmpty ? Open.Remove(incident.Victim) : Open.SetItem(incident.Victim, open);
    }
}
