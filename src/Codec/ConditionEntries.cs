using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Conditions as generated messages and back.</summary>
public static class ConditionEntries
{
    /// <summary>The message that both the log and the API carry.</summary>
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(condition))]
    public static V1.Condition? Write(Condition? condition) =>
        condition is null
            ? null
            : new()
            {
                Type = condition.Type,
                Subject = condition.Subject,
                Severity = (V1.ConditionSeverity)condition.Severity,
                Reason = condition.Reason,
                Clearing = (V1.ConditionClearing)condition.Clearing,
                Count = (ulong)condition.Count,
                Signature = condition.Signature,
                Location = condition.Location,
                BootHigh = LogWriter.High(condition.Boot.Value),
                BootLow = LogWriter.Low(condition.Boot.Value),
            };

    /// <summary>Unchecked: see <see cref="Condition.IsValid"/>.</summary>
    public static Condition Read(V1.Condition wire) =>
        new(wire.Type, wire.Subject, (ConditionSeverity)wire.Severity, wire.Reason, (ConditionClearing)wire.Clearing)
        {
            Count = (long)wire.Count,
            Signature = wire.Signature,
            Location = wire.Location,
            Boot = new BootId(new UInt128(wire.BootHigh, wire.BootLow)),
        };

    /// <summary>Up to release 0.4.0, only the reason shows that an operator set a quarantine.</summary>
    internal static bool IsLegacyOrder(V1.Opened wire) =>
        wire is { Order: 0, Condition.Type: Condition.Quarantine }
        && wire.Condition.Reason.StartsWith("by ", StringComparison.Ordinal);

    internal static Condition? Optional(V1.Condition? wire, ref FieldCheck check) =>
        wire is null ? null : Required(wire, ref check);

    internal static V1.ConditionChanged Write(EntryPayload.ConditionChanged entry) =>
        new()
        {
            Incident = (ulong)entry.Incident.Index.Value,
            Condition = Write(entry.Condition),
            Cleared = entry.IsCleared,
            By = entry.By,
        };

    internal static EntryPayload.ConditionChanged Read(V1.ConditionChanged wire, ref FieldCheck check) =>
        new(
            check.Incident(wire.Incident),
            Required(wire.Condition, ref check),
            wire.Cleared,
            check.Text(wire.By, "by")
        );

    internal static V1.ConditionRequested Write(EntryPayload.ConditionRequested request) =>
        new()
        {
            Node = (uint)request.Node.Value,
            Condition = Write(request.Condition),
            Cleared = request.IsCleared,
            After = (ulong)request.After.Value,
        };

    internal static EntryPayload.ConditionRequested Read(V1.ConditionRequested wire, ref FieldCheck check) =>
        new(
            check.Monitored(true, wire.Node, "node"),
            Required(wire.Condition, ref check),
            wire.Cleared,
            check.Index(wire.After, "after")
        );

    private static Condition Required(V1.Condition? wire, ref FieldCheck check)
    {
        var condition = Read(wire ?? new());
        if (!condition.IsValid)
        {
            check.Refuse("a condition is missing or out of range");
        }

        return condition;
    }
}
