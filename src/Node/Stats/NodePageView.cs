using System.Text.Json.Serialization;
using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;

namespace ClusterRas.Node.Stats;

/// <param name="UpMs">Until it ended; null: it has not.</param>
/// <param name="Ending">Null: no incident ended it.</param>
internal sealed record NodeBootView(
    long StartUnixMs,
    long? UpMs,
    OutageKind? Ending,
    string Kernel,
    string Taint,
    string Model,
    string Firmware
);

/// <param name="What">Kernel, Firmware or Model.</param>
internal sealed record NodeChangeView(long UnixMs, string What, string From, string To);

/// <param name="Kind">Null: the archive has dropped the incident, so it has no page.</param>
/// <param name="Outage">Null: the statistics ignore it.</param>
/// <param name="DowntimeMs">The incident's own, else the history's time to recover; null: the node stayed up, or has not come back.</param>
internal sealed record NodeIncidentView(
    long Id,
    long? UnixMs,
    string? Kind,
    bool Drill,
    bool Open,
    OutageKind? Outage,
    string Cause,
    long? DowntimeMs
)
{
    /// <summary>It records a condition that has not been cleared.</summary>
    public bool Active { get; init; }
}

/// <summary>The node page. Lists are newest first, and cut at <see cref="RowsMax"/>.</summary>
/// <param name="Node">Null: it was removed.</param>
internal sealed record NodePageView(
    NodeRow? Node,
    IReadOnlyList<ConditionRow> ClearedConditions,
    IReadOnlyList<NodeBootView> Boots,
    IReadOnlyList<NodeChangeView> Changes,
    IReadOnlyList<NodeIncidentView> Incidents
)
{
    private const int RowsMax = 200;
    private const int ClearedMax = 10;

    public static NodePageView Of(NodeStatus status, NodeId node, NodeHistory history, ClusterRecord record)
    {
        var now = ClusterTime.UnixMs;
        var conditions = new IncidentFilter
        {
            Nodes = new HashSet<NodeId> { node },
            Kinds = [EventKind.Condition],
        };
        var cleared = record
            .Incidents(conditions, RowsMax / 2)
            .Items.Select(static incident => incident.Condition)
            .OfType<ConditionRecord>()
            .Where(static one => !one.IsActive);
        return new(
            status.Nodes.Listed(node) is { } found ? NodesPicture.Row(status, found, new(status, now)) : null,
            [.. cleared.OrderByDescending(static one => one.ClearedUnixMs).Take(ClearedMax).Select(ConditionRow.Of)],
            [.. history.Spans().Take(RowsMax).Select(Boot)],
            [
                .. ChangesOf(history, "Kernel", static boot => boot.Kernel)
                    .Concat(ChangesOf(history, "Firmware", static boot => boot.Firmware))
                    .Concat(ChangesOf(history, "Model", static boot => boot.Model))
                    .OrderByDescending(static change => change.UnixMs)
                    .Take(RowsMax),
            ],
            [.. IncidentsOf(status, node, history, record).OrderByDescending(static one => one.Id).Take(RowsMax)]
        );
    }

    private static NodeBootView Boot(BootSpan span)
    {
        var details = span.Boot.Details ?? new("", 0, "", "");
        return new(
            span.Start,
            span.UpUntil == long.MaxValue ? null : span.UpUntil - span.Start,
            span.Ending?.Kind,
            details.Kernel,
            details.TaintFlags,
            details.Model,
            details.Firmware
        );
    }

    private static IEnumerable<NodeChangeView> ChangesOf(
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
                    yield return new(boot.StartUnixMs, what, previous, value);
                }

                previous = value;
            }
        }
    }

    private static IEnumerable<NodeIncidentView> IncidentsOf(
        NodeStatus status,
        NodeId node,
        NodeHistory history,
        ClusterRecord record
    )
    {
        var outages =
            from span in history.Spans()
            from row in history.Outages.Take(span.Outages).Reverse()
            let incident = record.Find(row.Id)
            let downtime = incident is null
                ? null
                : IncidentAccount.DowntimeMs(IncidentPicture.AccountOf(status, incident).Incident)
            select new NodeIncidentView(
                row.Id,
                row.StartUnixMs,
                incident is null ? null : EnumNames.ConsoleValue(incident.Kind),
                Drill: false,
                incident?.IsOpen ?? false,
                row.Kind,
                row.Cause,
                (long?)downtime ?? (row.EndsBoot ? span.RecoveryMs(row) : null)
            );

        // Fewer of these, so that a storm of memory faults does not hide the failures.
        var others = record
            .Incidents(new() { Nodes = new HashSet<NodeId> { node } }, RowsMax / 2)
            .Items.Select(static incident => new NodeIncidentView(
                incident.Id.Index.Value,
                incident.OpenedUnixMs,
                EnumNames.ConsoleValue(incident.Kind),
                incident.IsDrill,
                incident.IsOpen,
                null,
                Diagnosis.Of(incident).Cause,
                null
            )
            {
                Active = incident.Condition is { IsActive: true },
            });
        return outages.Take(RowsMax).UnionBy(others, static one => one.Id);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(NodePageView))]
internal sealed partial class NodePageJson : JsonSerializerContext;
