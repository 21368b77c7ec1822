using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>One row of <c>ConditionTable</c> in conditions.js; see <see cref="ConditionRecord"/>.</summary>
/// <param name="Clears">reboot, quiet_time, check or operator.</param>
public sealed record ConditionRow(
    string Type,
    string Subject,
    string Severity,
    Level Level,
    string Reason,
    long Count,
    long? SinceUnixMs,
    string Clears,
    long Incident,
    bool Active,
    long? ClearedUnixMs,
    string ClearedBy,
    string Location
)
{
    /// <summary>The row of an active or cleared condition.</summary>
    public static ConditionRow Of(ConditionRecord record) =>
        new(
            record.Condition.Type,
            record.Condition.Subject,
            record.Condition.SeverityName,
            record.Condition.Severity switch
            {
                ConditionSeverity.Critical => Level.Bad,
                ConditionSeverity.Warning => Level.Weak,
                _ => Level.Unknown,
            },
            record.Condition.Reason,
            record.Condition.Count,
            record.SinceUnixMs,
            EnumNames.ConsoleValue(record.Condition.Clearing),
            record.Incident.Index.Value,
            record.IsActive,
            record.ClearedUnixMs,
            record.ClearedBy,
            record.Condition.Location
        );

    /// <summary>A node's active conditions: its quarantine, then the worst first.</summary>
    public static IReadOnlyList<ConditionRow> ActiveOf(IncidentBook book, NodeId node) =>
        [
            .. book
                .Conditions.ActiveOf(node)
                .OrderBy(static record => record.Condition.Type != Condition.Quarantine)
                .ThenByDescending(static record => record.Condition.Severity)
                .Select(Of),
        ];
}
