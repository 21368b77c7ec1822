namespace ClusterRas.Protocol;

/// <summary>Why a node is out of service (docs/guides/outages.md). The archive stores the numbers.</summary>
public enum HoldKind
{
    /// <summary>It has panicked, is unresponsive, or is overdue from a reboot.</summary>
    Failure = 1,

    /// <summary>It has a critical condition.</summary>
    Condition = 2,

    /// <summary>It is quarantined, or drained for maintenance.</summary>
    Operator = 3,

    /// <summary>It is rebooting, or was shut down in order.</summary>
    Repair = 4,

    /// <summary>Its other holds have ended, and the controller has not released it yet.</summary>
    Test = 5,

    /// <summary>The scheduler keeps it out for a reason that is not ours.</summary>
    Scheduler = 6,
}

/// <summary>A point in the log. The index orders it; the time, which is 0 if unknown, only measures durations.</summary>
public readonly record struct LogTime(LogIndex Index, long UnixMs);

/// <summary>The time for which one incident keeps its node out of service.</summary>
/// <param name="Cause">For the report: a condition's type, or a word such as "panic".</param>
/// <param name="End">Null: it lasts. The scheduler may keep the node out for longer: see <see cref="Reach"/>.</param>
public sealed record Hold(HoldKind Kind, string Cause, LogTime Start, LogTime? End)
{
    public const string PowerOff = "power-off";
    public const string Maintenance = "maintenance";

    public IncidentId Incident => new(Start.Index);

    /// <summary>An operator closed the incident while the node was down, so the hold really lasts until the node's next boot.</summary>
    public bool IsDismissed { get; init; }

    /// <inheritdoc cref="Protocol.Incident.Scheduler"/>
    public EquatableArray<SchedulerRecord> Scheduler { get; init; }

    /// <summary>When both the hold and the time out of the scheduler had ended; null: one of them lasts.</summary>
    public LogTime? Reach
    {
        get
        {
            var afterOut = Scheduler.Count;
            while (afterOut > 0 && !Scheduler[afterOut - 1].State.IsOut)
            {
                afterOut--;
            }

            if (afterOut == 0)
            {
                return End;
            }

            return afterOut == Scheduler.Count ? null : Later(End, Scheduler[afterOut].At);
        }
    }

    /// <summary>Null: the incident does not take its node out of service.</summary>
    public static Hold? Of(Incident incident)
    {
        if (KindOf(incident) is not var (kind, cause))
        {
            return null;
        }

        var start = new LogTime(incident.Id.Index, incident.OpenedUnixMs ?? 0);
        var (endIndex, endUnixMs) = incident.Condition is { } record
            ? (record.IsActive ? null : record.Index, record.ClearedUnixMs)
            : (incident.ClosedAt, incident.ClosedUnixMs);
        LogTime? end = endIndex is { } index ? new(index, Math.Max(start.UnixMs, endUnixMs ?? 0)) : null;
        return new(kind, cause, start, end)
        {
            IsDismissed = incident is { Closed: CloseReason.Operator, IsOutlived: false },
            Scheduler = incident.Scheduler,
        };
    }

    /// <summary>Null: a node with this condition stays in service.</summary>
    public static HoldKind? KindOf(Condition condition) =>
        condition switch
        {
            { Type: Condition.Quarantine } => HoldKind.Operator,
            { Severity: ConditionSeverity.Critical } => HoldKind.Condition,
            _ => null,
        };

    /// <summary>Null stands for a time that has not come yet.</summary>
    internal static LogTime? Later(LogTime? left, LogTime? right) =>
        (left, right) is ({ } one, { } other)
            ? new(new(Math.Max(one.Index.Value, other.Index.Value)), Math.Max(one.UnixMs, other.UnixMs))
            : null;

    private static (HoldKind Kind, string Cause)? KindOf(Incident incident) =>
        incident switch
        {
            { Condition.Condition: { } condition } => KindOf(condition) is { } kind
                ? (kind, MaintenanceDrains.IsHold(condition) ? Maintenance : condition.Type)
                : null,
            { Kind: EventKind.Scheduler, Scheduler.Count: > 0 } => (HoldKind.Scheduler, "scheduler"),
            { IsDrill: true } => null,
            { Kind: EventKind.PowerOff } => incident.IsFailureReported ? (HoldKind.Repair, PowerOff) : null,
            _ when !incident.Kind.IsFatal() => null,
            _ when incident.IsCrash() => (HoldKind.Failure, "panic"),
            { Kind: EventKind.Silent } => (HoldKind.Failure, "unresponsive"),
            _ => (HoldKind.Repair, Shutdowns.StaysDown(incident) ? PowerOff : "reboot"),
        };
}
