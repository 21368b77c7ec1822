using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Outages in the API.</summary>
public static class OutageMessages
{
    /// <summary>The largest page.</summary>
    public const int CountMax = 1000;

    private const int CountDefault = 100;
    private const int NotesInLists = 3;
    private const int IncidentsMax = 20;

    // Half of what a gRPC client accepts by default.
    private const int PageBytesMax = 2 * 1024 * 1024;

    /// <param name="includes">The request's filters.</param>
    public static V1.ListOutagesReply List(
        NodeStatus status,
        V1.ListOutagesRequest request,
        Func<NodeId, bool> includes
    )
    {
        var (now, bytes) = (ClusterTime.UnixMs, 0);
        var all = OutageSummary.Of(status).All.Where(outage => includes(outage.Node)).ToList();
        var rest = all.FindAll(outage => (ulong)outage.Id.Index.Value > request.After);
        var page = rest.Take(request.Count == 0 ? CountDefault : (int)Math.Min(request.Count, CountMax))
            .Select(outage => Of(status, outage))
            .TakeWhile(view => (bytes += view.CalculateSize()) <= PageBytesMax)
            .ToList();
        var reply = new V1.ListOutagesReply
        {
            Outages = { page },
            More = page.Count < rest.Count,
            Count = (uint)all.Count,
            Unowned = (uint)all.Count(outage => OutageSummary.NeedsOwner(status, outage, now)),
            Overdue = (uint)all.Count(outage => outage.IsOverdue(now)),
        };
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;
    }

    public static V1.OutageView Of(NodeStatus status, Outage outage, int notesMax = NotesInLists)
    {
        var (now, name) = (ClusterTime.UnixMs, status.Nodes.NameOf(outage.Node));
        var scheduler = outage.End is null ? outage.Scheduler?.State : null;
        return new()
        {
            Id = (ulong)outage.Id.Index.Value,
            NodeName = name,
            SinceUnixMs = (ulong)outage.SinceUnixMs,
            EndedUnixMs = (ulong)(outage.End?.UnixMs ?? 0),
            Cause = outage.Cause,
            Reason = ReasonOf(outage, outage.Holds[0]),
            Holds = { HoldsOf(outage, now) },
            WaitsFor = (V1.OutageWait)outage.WaitsFor(now),
            SchedulerState = scheduler?.State ?? "",
            SchedulerDetail = scheduler?.Detail ?? "",
            WayBack = outage.End is null ? WayBack(outage, name, now) : "",
            Owner = outage.Owner,
            Ticket = outage.Ticket,
            DueUnixMs = (ulong)(outage.DueUnixMs ?? 0),
            Overdue = outage.IsOverdue(now),
            Notes = { outage.Notes.TakeLast(notesMax).Select(TriageView.Of) },
            NoteCount = (uint)outage.Notes.Count,
            Incidents = { outage.Holds.Take(IncidentsMax).Select(static hold => (ulong)hold.Start.Index.Value) },
        };
    }

    private static IEnumerable<V1.HoldView> HoldsOf(Outage outage, long now)
    {
        var active = outage.Active;
        foreach (var hold in active)
        {
            var isOverdue =
                hold is { Kind: HoldKind.Repair, Cause: not Hold.PowerOff }
                && now - hold.Start.UnixMs >= OutageWaits.PatienceMs;
            yield return View(
                isOverdue ? HoldKind.Failure : hold.Kind,
                hold.Incident,
                hold.Start,
                ReasonOf(outage, hold)
            );
        }

        if (outage is { End: null, Scheduler: { State.IsOut: true } record })
        {
            var isForeign = record.State.Hold == SchedulerHold.Foreign;
            if (isForeign || active.Count == 0)
            {
                yield return View(
                    isForeign ? HoldKind.Scheduler : HoldKind.Test,
                    outage.SchedulerHolder!.Incident,
                    record.At,
                    record.State.Summary
                );
            }
        }

        static V1.HoldView View(HoldKind kind, IncidentId incident, LogTime since, string reason) =>
            new()
            {
                Kind = (V1.HoldKind)kind,
                Incident = (ulong)incident.Index.Value,
                SinceUnixMs = (ulong)since.UnixMs,
                Reason = reason,
            };
    }

    private static string ReasonOf(Outage outage, Hold hold) =>
        outage.Incidents.FirstOrDefault(one => one.Id == hold.Incident) switch
        {
            { Condition.Condition: var condition } when hold.Cause == Hold.Maintenance => $"drained {condition.Reason}",
            { Condition.Condition: var condition } when hold.Kind == HoldKind.Operator =>
                $"quarantined {condition.Reason}",
            { Condition.Condition: var condition } =>
                $"{$"{condition.Type} {condition.Subject}".TrimEnd()}: {condition.Reason}",
            { Kind: EventKind.Scheduler } incident => incident.Message,
            { } incident when Diagnosis.Of(incident).Cause is { Length: > 0 } cause => $"{hold.Cause}: {cause}",
            _ => hold.Cause,
        };

    /// <summary>Our own holds come first. The scheduler would otherwise get a node that we take out again.</summary>
    private static string WayBack(Outage outage, string name, long now)
    {
        var active = outage.Active;
        if (
            outage.WaitsFor(now) != OutageWait.Person
            || active.Exists(static hold => hold.Kind is HoldKind.Failure or HoldKind.Repair)
        )
        {
            return "";
        }

        var conditions = outage
            .Incidents.Select(static one => one.Condition)
            .OfType<ConditionRecord>()
            .Where(static one => one.IsActive)
            .ToList();
        return conditions.Count == 0
            ? outage.Scheduler?.State.Command ?? ""
            : string.Join("; ", conditions.Select(CommandFor).OfType<string>().Distinct());

        string? CommandFor(ConditionRecord record) =>
            record.Condition switch
            {
                _ when active.Exists(hold => hold.Incident == record.Incident && hold.Cause == Hold.Maintenance) =>
                    $"rasctl maintenance {name} --end",
                { Type: Condition.Quarantine } =>
                    $"rasctl nodes release {name} --order {(record.Order == default ? record.Incident.Index : record.Order).Value}",
                { Clearing: ConditionClearing.Check } => null,
                var fault => $"rasctl nodes clear {name} --type {fault.Type}",
            };
    }
}
