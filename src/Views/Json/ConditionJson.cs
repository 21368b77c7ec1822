using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>A fault of a running node. See docs/guides/conditions.md.</summary>
/// <param name="Subject">Such as a device.</param>
/// <param name="Severity">A Severity.</param>
/// <param name="Count">How often it has occurred.</param>
/// <param name="Clears">What ends it: reboot, quiet_time, check or operator.</param>
/// <param name="Location">The path of a core dump.</param>
public sealed record ConditionJson(
    string Type,
    string Subject,
    string? Severity,
    string Reason,
    ulong Count,
    ulong? SinceUnixMs,
    string? Clears,
    ulong Incident,
    string? Signature,
    string? Location,
    bool Active,
    ulong? ClearedUnixMs,
    string? ClearedBy
)
{
    public static ConditionJson Of(ConditionView view) =>
        new(
            Type: view.Condition.Type,
            Subject: view.Condition.Subject,
            Severity: view.Condition.Severity.Word(),
            Reason: view.Condition.Reason,
            Count: view.Condition.Count,
            SinceUnixMs: view.HasSinceUnixMs ? view.SinceUnixMs : null,
            Clears: view.Condition.Clearing.Word(),
            Incident: view.Incident,
            Signature: view.Condition.Signature.OrNull(),
            Location: view.Condition.Location.OrNull(),
            Active: view.Active,
            ClearedUnixMs: view.HasClearedUnixMs ? view.ClearedUnixMs : null,
            ClearedBy: view.ClearedBy.OrNull()
        );
}

/// <summary>The nodes with an active condition of one type.</summary>
/// <param name="Severity">A Severity.</param>
public sealed record ConditionGroupJson(string Type, string? Severity, ulong Count, string Hosts, string LatestReason)
{
    public static ConditionGroupJson Of(Wire.V1.ConditionGroup group) =>
        new(group.Latest.Type, group.Latest.Severity.Word(), group.Count, group.Hosts, group.Latest.Reason);
}
