using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>One node's history in the API.</summary>
internal static class NodeHistoryMessages
{
    private const int RowsMax = 200;
    private const int ClearedMax = 10;
    private const int OutagesMax = 20;
    private const int NotesMax = 4 * IncidentNote.CountMax;

    /// <param name="holds">The node's, from the archive; null: that cannot be read.</param>
    public static V1.GetNodeHistoryReply Of(
        NodeStatus status,
        NodeId node,
        NodeHistory history,
        ClusterRecord record,
        List<Hold>? holds = null
    )
    {
        var changes = ChangesOf(history, "kernel", static boot => boot.Kernel)
            .Concat(ChangesOf(history, "firmware", static boot => boot.Firmware))
            .Concat(ChangesOf(history, "model", static boot => boot.Model));
        var outages =
            from span in history.Spans()
            from row in history.Outages.Take(span.Outages).Reverse()
            select Outage(status, span, row, record.Find(row.Id));

        // Fewer of these, so that a storm of memory faults does not hide the failures.
        var others = record.Incidents(new() { Nodes = new HashSet<NodeId> { node } }, RowsMax / 2).Items.Select(Other);
        var incidents = outages.Take(RowsMax).UnionBy(others, static one => one.Id);
        return new()
        {
            Node = status.Nodes.Listed(node) is { } found ? NodeMessages.Of(status, found, RasdHost.Version) : null,
            Boots = { history.Spans().Take(RowsMax).Select(Boot) },
            Changes = { changes.OrderByDescending(static change => change.UnixMs).Take(RowsMax) },
            Incidents = { incidents.OrderByDescending(static one => one.Id).Take(RowsMax) },
            Outages =
            {
                OutagesOf(status, node, record, holds).Select(one => OutageMessages.Of(status, one, NotesMax)),
            },
            ClearedConditions = { ClearedOf(node, record).Select(ConditionMessages.Of) },
        };
    }

    /// <summary>Newest first. The one that lasts comes from the working set, which alone has the texts of the scheduler's state.</summary>
    private static IEnumerable<Outage> OutagesOf(
        NodeStatus status,
        NodeId node,
        ClusterRecord record,
        List<Hold>? holds
    )
    {
        var finder = new OutageFinder(status);
        var all = holds is null
            ? finder.HistoryOf(node)
            : Protocol.Outage.AllOf(node, holds, finder.NodesMaySleep, id => record.Find(id.Index.Value));
        return all.Where(static one => one.End is not null)
            .Append(finder.Of(node))
            .OfType<Outage>()
            .TakeLast(OutagesMax)
            .Reverse();
    }

    private static string WordOf(OutageKind? kind) =>
        kind switch
        {
            OutageKind.FalseAlarm => "false_alarm",
            OutageKind.Panic => "panic",
            OutageKind.Unresponsive => "unresponsive",
            OutageKind.Planned => "planned",
            OutageKind.Interruption => "interruption",
            _ => "",
        };

    private static IEnumerable<ConditionRecord> ClearedOf(NodeId node, ClusterRecord record)
    {
        var conditions = new IncidentFilter
        {
            Nodes = new HashSet<NodeId> { node },
            Kinds = [EventKind.Condition],
        };
        return record
            .Incidents(conditions, RowsMax / 2)
            .Items.Select(static incident => incident.Condition)
            .OfType<ConditionRecord>()
            .Where(static one => !one.IsActive)
            .OrderByDescending(static one => one.ClearedUnixMs)
            .Take(ClearedMax);
    }

    private static V1.PastBoot Boot(BootSpan span)
    {
        var details = span.Boot.Details ?? new("", 0, "", "");
        var boot = new V1.PastBoot
        {
            StartUnixMs = (ulong)span.Start,
            Ending = WordOf(span.Ending?.Kind),
            Kernel = details.Kernel,
            Taint = details.TaintFlags,
            Model = details.Model,
            Firmware = details.Firmware,
        };
        if (span.UpUntil != long.MaxValue)
        {
            boot.UpMs = (ulong)Math.Max(0, span.UpUntil - span.Start);
        }

        return boot;
    }

    private static IEnumerable<V1.BootChange> ChangesOf(
        NodeHistory history,
        string what,
        Func<BootDetails, string> read
    )
    {
        var previous = "";
        foreach (var boot in history.Boots)
        {
            if (boot.Details is { } details && read(details) is { Length: > 0 } value && value != previous)
            {
                if (previous.Length > 0)
                {
                    yield return new()
                    {
                        UnixMs = (ulong)boot.StartUnixMs,
                        What = what,
                        From = previous,
                        To = value,
                    };
                }

                previous = value;
            }
        }
    }

    /// <param name="incident">Null: the archive has dropped it.</param>
    private static V1.PastIncident Outage(NodeStatus status, BootSpan span, OutageRow row, Incident? incident)
    {
        var outage = new V1.PastIncident
        {
            Id = (ulong)row.Id,
            OpenedUnixMs = (ulong)row.StartUnixMs,
            Kind = (V1.EventKind)(incident?.Kind ?? 0),
            Open = incident?.IsOpen ?? false,
            Outage = WordOf(row.Kind),
            Cause = row.Cause,
        };
        var own = incident is null ? null : IncidentAccount.DowntimeMs(IncidentAccount.Of(status, incident).Incident);
        if (((long?)own ?? (row.EndsBoot ? span.RecoveryMs(row) : null)) is { } downtime)
        {
            outage.DowntimeMs = (ulong)Math.Max(0, downtime);
        }

        return outage;
    }

    private static V1.PastIncident Other(Incident incident)
    {
        var other = new V1.PastIncident
        {
            Id = (ulong)incident.Id.Index.Value,
            Kind = (V1.EventKind)incident.Kind,
            Drill = incident.IsDrill,
            Open = incident.IsOpen,
            Active = incident.Condition is { IsActive: true },
            Cause = Diagnosis.Of(incident).Cause,
        };
        if (incident.OpenedUnixMs is { } opened)
        {
            other.OpenedUnixMs = (ulong)opened;
        }

        return other;
    }
}
