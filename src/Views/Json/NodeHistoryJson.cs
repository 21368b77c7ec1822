using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The lists are newest first, with at most 200 rows.</summary>
/// <param name="Node">Null: it was removed.</param>
/// <param name="ClearedConditions">At most 10.</param>
/// <param name="Warnings">Why the lists may be incomplete.</param>
/// <param name="Outages">At most 20, with all their notes.</param>
public sealed record NodeHistoryJson(
    NodeJson? Node,
    IEnumerable<PastBootJson> Boots,
    IEnumerable<BootChangeJson> Changes,
    IEnumerable<PastIncidentJson> Incidents,
    IEnumerable<ConditionJson> ClearedConditions,
    IEnumerable<string> Warnings,
    IEnumerable<OutageJson> Outages
) : IReply
{
    public static NodeHistoryJson Of(GetNodeHistoryReply reply) =>
        new(
            Node: reply.Node is { } node ? NodeJson.Of(node) : null,
            Boots: reply.Boots.Select(PastBootJson.Of),
            Changes: reply.Changes.Select(one => new BootChangeJson(one.UnixMs, one.What, one.From, one.To)),
            Incidents: reply.Incidents.Select(PastIncidentJson.Of),
            ClearedConditions: reply.ClearedConditions.Select(ConditionJson.Of),
            Warnings: reply.Warnings,
            Outages: reply.Outages.Select(OutageJson.Of)
        );
}

/// <summary>One boot of a node.</summary>
/// <param name="UpMs">Null: it has not ended.</param>
/// <param name="Ending">The outage of the incident that ended it.</param>
/// <param name="Taint">The kernel's taint flags.</param>
public sealed record PastBootJson(
    ulong StartUnixMs,
    ulong? UpMs,
    string? Ending,
    string? Kernel,
    string? Taint,
    string? Model,
    string? Firmware
)
{
    public static PastBootJson Of(PastBoot boot) =>
        new(
            StartUnixMs: boot.StartUnixMs,
            UpMs: boot.HasUpMs ? boot.UpMs : null,
            Ending: boot.Ending.OrNull(),
            Kernel: boot.Kernel.OrNull(),
            Taint: boot.Taint.OrNull(),
            Model: boot.Model.OrNull(),
            Firmware: boot.Firmware.OrNull()
        );
}

/// <summary>A difference between a boot and the one before.</summary>
/// <param name="What">kernel, firmware or model.</param>
public sealed record BootChangeJson(ulong UnixMs, string What, string From, string To);

/// <summary>An incident in a node's history.</summary>
/// <param name="Kind">An EventKind. Null: only this summary is left of it.</param>
/// <param name="Active">It records a condition that has not been cleared.</param>
/// <param name="Outage">How the statistics count it: panic, unresponsive, planned, interruption or false_alarm.</param>
public sealed record PastIncidentJson(
    ulong Id,
    ulong? OpenedUnixMs,
    string? Kind,
    bool Drill,
    bool Open,
    bool Active,
    string? Outage,
    string? Cause,
    ulong? DowntimeMs
)
{
    public static PastIncidentJson Of(PastIncident one) =>
        new(
            Id: one.Id,
            OpenedUnixMs: one.HasOpenedUnixMs ? one.OpenedUnixMs : null,
            Kind: one.Kind.Word(),
            Drill: one.Drill,
            Open: one.Open,
            Active: one.Active,
            Outage: one.Outage.OrNull(),
            Cause: one.Cause.OrNull(),
            DowntimeMs: one.HasDowntimeMs ? one.DowntimeMs : null
        );
}
