using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>A message about one change of an incident, for one channel.</summary>
public sealed record Notification
{
    public required string Channel { get; init; }

    public required NotificationMoment Moment { get; init; }

    /// <summary>Counts from 1. A later attempt may be a duplicate, which the receiver can recognize by <see cref="Key"/>.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>Unique, unlike the cluster's name.</summary>
    public required ClusterId ClusterId { get; init; }

    public required string Cluster { get; init; }

    public required IncidentId Incident { get; init; }

    /// <summary>The victim's name.</summary>
    public required string Node { get; init; }

    public required EventKind Kind { get; init; }

    /// <summary>Set if the kind is <see cref="EventKind.Condition"/>.</summary>
    public Condition? Condition { get; init; }

    public bool IsDrill { get; init; }

    /// <summary>The victim's heartbeats have stopped.</summary>
    public bool IsSilent { get; init; }

    /// <summary>The outage was recorded only after the node had booted again.</summary>
    public bool IsFoundAtBoot { get; init; }

    /// <summary>The witnesses' names; empty if the master detected the failure itself.</summary>
    public IReadOnlyList<string> Witnesses { get; init; } = [];

    /// <summary>The text in the victim's report, if any.</summary>
    public string VictimMessage { get; init; } = "";

    /// <summary>When the event was reported, by the sender's wall clock.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Null while the incident is open.</summary>
    public CloseReason? Ended { get; init; }

    /// <summary>The current master's name.</summary>
    public required string Master { get; init; }

    /// <summary>Identifies a test message, which has no incident; otherwise null.</summary>
    public string? TestId { get; init; }

    /// <summary>Set if this is an entry of the audit log, which has no incident, node or kind.</summary>
    public AuditEvent? Audit { get; init; }

    /// <summary>How long Alertmanager shows an event without duration, such as an OOM kill.</summary>
    public TimeSpan FiresFor { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The cause, kernel and dump, as far as they are known.</summary>
    public CrashDetails Details { get; init; } = CrashDetails.None;

    /// <summary>What a <see cref="EventKind.KernelReboot"/> announced.</summary>
    public ShutdownKind Shutdown { get; init; }

    /// <summary>The receiver has been notified of the end, which an update must not undo.</summary>
    public bool FollowsEnd { get; init; }

    /// <summary>The web console, without a trailing slash; empty: unknown.</summary>
    public string ConsoleUrl { get; init; } = "";

    /// <summary>The notifications that a grouped message stands for, oldest first; empty: it is not grouped.</summary>
    public IReadOnlyList<Notification> Group { get; init; } = [];

    /// <summary>A known issue, maintenance or an owner makes it at most a warning.</summary>
    public bool IsLowered { get; init; }

    /// <inheritdoc cref="OutagePaging.IsUpdate"/>
    public bool IsOutageUpdate { get; init; }

    /// <summary>It is a real panic during maintenance.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>That of the node's outage; empty: none.</summary>
    public string Ticket { get; init; } = "";

    /// <summary>What the nodes of its group share: see <see cref="SharedLabels"/>.</summary>
    public string SharedLabel { get; init; } = "";

    /// <summary>Distinguishes one <see cref="NotificationMoment.Annotated"/> message of an incident from the next.</summary>
    public int NoteCount { get; init; }

    /// <summary>The restore or recovery between the incident and the change that this reports; zero: there was none.</summary>
    /// <remarks>The lost history may have had another second note, or another end, and the receiver has seen that one's key.</remarks>
    public LogIndex AfterLoss { get; init; }

    /// <summary><see cref="WithoutKernelLog"/> has left something out.</summary>
    internal bool IsRedacted { get; init; }

    internal AlertLabels Labels { get; init; } = AlertLabels.Current;

    /// <summary>The deduplication key: globally unique, and the same for every attempt.</summary>
    public string Key =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{ClusterId.Value:x32}/{KeySubject}{GroupDigest}/{Moment.ToString().ToLowerInvariant()}{NoteSuffix}{LossSuffix}/{Channel}"
        );

    /// <summary><c>opened</c> or <c>closed</c>. An update repeats the last value, because receivers know only these two.</summary>
    public string MomentWord => Moment == NotificationMoment.Closed || FollowsEnd ? "closed" : "opened";

    /// <summary><c>escalated</c>, <c>overdue</c>, <c>diagnosed</c>, <c>annotated</c>, <c>reminder</c> or <c>fault</c>; empty: it is no update.</summary>
    public string UpdateWord =>
        Moment > NotificationMoment.Closed ? Moment.ToString().ToLowerInvariant()
        : Moment == NotificationMoment.Opened && IsOutageUpdate ? "fault"
        : "";

    /// <summary>The incidents that it is about.</summary>
    public IEnumerable<IncidentId> Incidents => Group.Count > 0 ? Group.Select(static one => one.Incident) : [Incident];

    /// <summary>Their nodes, each once.</summary>
    public IReadOnlyList<string> Nodes =>
        Group.Count > 0 ? [.. Group.Select(static one => one.Node).Distinct()] : [Node];

    /// <summary>The console page of the incident, or the list of incidents; empty: unknown.</summary>
    public string Link =>
        ConsoleUrl.Length == 0 ? ""
        : Audit is not null ? $"{ConsoleUrl}/#/audit"
        : TestId is null && Group.Count == 0 ? $"{ConsoleUrl}/#/incidents/{Incident}"
        : $"{ConsoleUrl}/#/incidents";

    /// <summary>The kind as operators write it.</summary>
    public string KindWord =>
        Audit is not null ? "audit" : Fabric.IncidentNames.Kind((int)Kind)?.Word ?? Kind.ToString();

    /// <summary><c>critical</c> if a node is lost, <c>warning</c> if it may be, and otherwise <c>info</c>.</summary>
    public string Severity =>
        (Moment == NotificationMoment.Overdue ? ConditionSeverity.Critical : SeverityOf(Kind, Condition)) switch
        {
            _ when Audit is not null => "info",
            _ when Moment == NotificationMoment.Reminder => "warning",
            ConditionSeverity.Critical when !IsLowered => "critical",
            ConditionSeverity.Critical or ConditionSeverity.Warning => "warning",
            _ => "info",
        };

    /// <summary>One line for a person.</summary>
    public string Summary =>
        Audit is not null ? Audit.Summary(Cluster)
        : TestId is not null ? $"[test] {Node} of {Cluster}: test of channel {Channel}, no action needed"
        : $"{(IsDrill ? "[drill] " : "")}{Subject} of {Cluster}: {News}{Context} ({Reference})";

    internal static ConditionSeverity SeverityOf(EventKind kind, Condition? condition) =>
        kind switch
        {
            EventKind.Panic or EventKind.Silent => ConditionSeverity.Critical,
            _ when condition is not null => condition.Severity,
            EventKind.LinkChange => ConditionSeverity.Info,
            _ => ConditionSeverity.Warning,
        };

    /// <summary>Without kernel lines, processes, users and jobs, which any text from a node or an operator can hold.</summary>
    /// <remarks>The details that stay are listed, so that a new one is left out until someone has judged it.</remarks>
    public Notification WithoutKernelLog() =>
        this with
        {
            IsRedacted =
                IsRedacted
                || VictimMessage.Length
                    + Details.Cause.Length
                    + Details.Running.Length
                    + Details.Lost.Length
                    + Details.Notes.Count
                    > 0,
            VictimMessage = "",
            Ticket = "",
            Audit = Audit is null ? null : Audit with { About = "", Why = "" },
            Condition = Condition is { } condition
                ? new(condition.Type, "", condition.Severity, "", condition.Clearing)
                : null,
            Details = new()
            {
                Signature = Details.Signature,
                Kernel = Details.Kernel,
                KnownIssue = Details.KnownIssue,
                KnownIssueLink = Details.KnownIssueLink,
                IsRegression = Details.IsRegression,
                Owner = Details.Owner,
                Occurrences = Details.Occurrences,
                OccurrenceNodes = Details.OccurrenceNodes,
                DumpPath = Details.DumpPath,
                DumpState = Details.DumpState,
                DumpNode = Details.DumpNode,
            },
            Group = [.. Group.Select(static one => one.WithoutKernelLog())],
        };

    /// <summary>One message for several of the same kind. It has the details of their most common crash.</summary>
    public static Notification Of(IReadOnlyList<Notification> group) =>
        group is [var only]
            ? only
            : group
                .GroupBy(static one => one.Details.Signature)
                .MaxBy(static same => same.Key.Length > 0 ? same.Count() : 0)!
                .First() with
            {
                Group = group,
                Attempt = group.Max(static one => one.Attempt),
            };

    /// <summary>The type and subject of a condition; empty for other kinds.</summary>
    internal (string Name, string Value)[] ConditionFields =>
        Condition is null ? [] : [("condition", Condition.Type), ("subject", Condition.Subject)];

    // A successor may group differently, and a receiver must not drop its message as a repeat.
    private string GroupDigest =>
        Group.Count == 0
            ? ""
            : $"-{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(string.Join(',', Incidents))), 0, 8)}";

    private string KeySubject => TestId ?? (Audit is { } entry ? $"audit-{entry.Index}" : Incident.ToString());

    private string NoteSuffix => Moment >= NotificationMoment.Annotated ? $"-{NoteCount}" : "";

    private string LossSuffix =>
        Group.Append(this).Max(static one => one.AfterLoss.Value) is > 0 and var index
            ? FormattableString.Invariant($"-after-{index}")
            : "";

    private string Subject => Nodes.Count is > 1 and var count ? $"{count} nodes" : Node;

    private string Reference =>
        Group.Count == 0
            ? $"incident {Incident}"
            : $"{Group.Count} incidents, {Group[0].Incident} to {Group[^1].Incident}";

    private string News =>
        Moment switch
        {
            NotificationMoment.Closed => $"resolved, {EndWords}",
            NotificationMoment.Escalated => $"escalated to {KindWords}{SameCrash}{Regression}",
            NotificationMoment.Annotated => $"{KindWords}, update from an operator",
            NotificationMoment.Reminder => "still out of service after the due date",
            NotificationMoment.Overdue when Kind != EventKind.KernelReboot => "not back after a crash",
            NotificationMoment.Overdue => Shutdown == ShutdownKind.Reboot
                ? "not back after a reboot"
                : "not back after a shutdown",
            NotificationMoment.Diagnosed => $"{KindWords}{SameCrash}{Regression}, diagnosis available",
            _ => KindWords + SameCrash + Regression,
        };

    private string Context =>
        Moment is NotificationMoment.Opened or NotificationMoment.Escalated or NotificationMoment.Overdue
            ? (IsInMaintenance ? ", during maintenance" : "")
                + (IsOutageUpdate ? ", already out of service" : "")
                + (SharedLabel.Length > 0 ? $", {SharedLabel}" : "")
            : "";

    private string SameCrash =>
        Group.Count > 0 && Details.Signature.Length > 0 && Group.All(one => one.Details.Signature == Details.Signature)
            ? ", same crash"
            : "";

    private string Regression => Details.IsRegression ? ", regression" : "";

    private string KindWords =>
        this switch
        {
            { Details.IsUnauthenticatedPanic: true } when Group.All(static one => one.Details.IsUnauthenticatedPanic) =>
                "panic (unauthenticated)",
            { Kind: EventKind.Silent, IsFoundAtBoot: true } => "rebooted without a report",
            { Kind: EventKind.KernelReboot, Shutdown: ShutdownKind.PowerOff } => "powering off",
            { Kind: EventKind.KernelReboot, Shutdown: ShutdownKind.Halt } => "halting",
            { Kind: EventKind.KernelReboot, Shutdown: ShutdownKind.Unspecified } => "shutting down",
            { Condition.Type: Condition.Quarantine } => "quarantined",
            { Condition: { } condition } => $"{condition.SeverityName} condition {condition.Type}",
            _ => Fabric.IncidentNames.Kind((int)Kind)?.Notification ?? Kind.ToString(),
        };

    private string EndWords =>
        Ended switch
        {
            _ when Condition is { Type: Condition.Quarantine } => "quarantine hold released",
            _ when Condition is not null => $"{KindWords} cleared",
            CloseReason.Rebooted when Shutdown != ShutdownKind.Reboot => "back after a shutdown",
            _ => Fabric.IncidentNames.CloseReason((int)(Ended ?? 0))?.Notification ?? "closed",
        };
}
