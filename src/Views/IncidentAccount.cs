using ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>What an incident means, for <c>rasctl</c> and the console. It reads only the API message, of any release.</summary>
/// <remarks>The texts include outside text. Escape them for the terminal or page.</remarks>
/// <param name="nameOf">A node's name, from its number and the name in the message, which may be empty.</param>
public sealed class IncidentAccount(Incident incident, Func<uint, string, string> nameOf)
{
    /// <summary>What is shown in place of "unresponsive" as the kind, if netconsole has a panic.</summary>
    public const string UnauthenticatedKind = "panic (unauthenticated)";

    /// <summary>The same as the node's state.</summary>
    public const string UnauthenticatedState = "panicked (unauthenticated)";

    public Incident Incident => incident;

    public string Victim => nameOf(incident.Victim, incident.VictimNodeName);

    /// <summary><c>n05 panicked</c>.</summary>
    public string Title =>
        incident switch
        {
            { Condition.Type: Protocol.Condition.Quarantine } => $"{Victim} was quarantined",
            { Condition: { } set } => $"{Victim} reported the {EnumNames.Text(set.Severity)} condition {set.Type}",
            { UnauthenticatedPanic: true } => $"{Victim} {UnauthenticatedState}",
            { Kind: EventKind.Silent, FoundAtBoot: true } => $"{Victim} rebooted without a report",
            _ when Shutdown == Protocol.ShutdownKind.PowerOff => $"{Victim} announced a power-off",
            _ when Shutdown == Protocol.ShutdownKind.Halt => $"{Victim} announced a halt",
            _ => TitleOf(incident.Kind, Victim, incident.Drill),
        };

    /// <summary><c>open</c>, or how it ended: <c>rebooted</c>. A condition is <c>active</c> or <c>cleared</c>.</summary>
    public string Ending =>
        incident switch
        {
            { State: not IncidentState.Closed } => EnumNames.Text(incident.State),
            { HasConditionActive: true } => incident.ConditionActive ? "active" : "cleared",
            { CloseReason: CloseReason.Contradicted, Drill: true } => "drill finished",
            _ => EnumNames.Text(incident.CloseReason),
        };

    /// <summary>How urgent it is now; unspecified: it is over. An open drill is no alarm.</summary>
    public ConditionSeverity Severity =>
        incident switch
        {
            { ConditionActive: true, Condition: { } set } => set.Severity,
            { State: not IncidentState.Open } => ConditionSeverity.Unspecified,
            { Drill: true } => ConditionSeverity.Info,
            _ when Shutdown is Protocol.ShutdownKind.PowerOff or Protocol.ShutdownKind.Halt =>
                ConditionSeverity.Warning,
            _ when Protocol.EventKindRules.IsFatal((Protocol.EventKind)incident.Kind) => ConditionSeverity.Critical,
            _ => ConditionSeverity.Warning,
        };

    /// <summary>The duration, or why there is none; empty: this kind of incident has no downtime.</summary>
    public string Downtime =>
        incident switch
        {
            _ when DowntimeMs(incident) is { } ms => Durations.OfMs(ms),
            { Drill: true } or { Kind: not (EventKind.Panic or EventKind.Silent or EventKind.KernelReboot) } => "",
            { State: IncidentState.Open } => incident.Silent ? "still unresponsive" : "not rejoined yet",
            { CloseReason: CloseReason.Cancelled or CloseReason.Contradicted } => "none",
            _ => "unknown",
        };

    /// <summary><c>last seen by n03 over rail 1, ...</c>; empty: its heartbeats did not stop.</summary>
    public string LastContact
    {
        get
        {
            if (incident.Silence is not { } silence)
            {
                return incident.Silent ? "became unresponsive; the last contact was not recorded" : "";
            }

            var seen = silence.Sights.Where(contact => contact.HasAgoMs).MinBy(contact => contact.AgoMs) is { } last
                ? $"last seen by {nameOf(last.By, last.ByNodeName)} over rail {last.Die}, "
                    + $"{Durations.OfMs(last.AgoMs)} before it was declared unresponsive"
                : "no peer had received a heartbeat from it";
            return silence.AskedNodeNames.Count == 0
                ? $"{seen}; no peer was available to probe it"
                : $"{seen}; no reply to probes through {string.Join(", ", silence.AskedNodeNames)}";
        }
    }

    private Protocol.ShutdownKind? Shutdown =>
        incident is { Kind: EventKind.KernelReboot, Drill: false }
            ? Protocol.Shutdowns.KindOf(incident.Reports.Select(static report => report.Text))
            : null;

    /// <summary>Of an incident in this server's own state.</summary>
    public static IncidentAccount Of(Protocol.NodeStatus status, Protocol.Incident incident) =>
        new(new StatusView(status.Nodes.NameOf, "").Of(incident, status.State.KnownIssues), static (_, name) => name);

    public static string TitleOf(PendingReport report) =>
        TitleOf(
            report.Kind,
            report.VictimNodeName.Length > 0 ? report.VictimNodeName : "an unknown node",
            report.Drill
        );

    public static string TitleOf(EventKind kind, string node, bool isDrill) =>
        isDrill
            ? $"{EnumNames.Text(kind)} of {node} (drill)"
            : $"{node} {Fabric.IncidentNames.Kind((int)kind)?.Verb ?? $"had an event of kind {EnumNames.Text(kind)}"}";

    /// <summary>From the event to the node's return; null: it is not back, was not away, or a time is unknown.</summary>
    /// <remarks>An incident that opened closed was recorded after the node's return, so its closing time says nothing.</remarks>
    public static ulong? DowntimeMs(Incident incident) =>
        incident is { CloseReason: CloseReason.Rebooted or CloseReason.HeardAgain, Drill: false, FoundAtBoot: false }
        && incident.ClosedIndex != incident.Id
        && incident.HasOpenedUnixMs
        && incident.ClosedUnixMs > incident.OpenedUnixMs
            ? incident.ClosedUnixMs - incident.OpenedUnixMs
            : null;

    /// <summary><c>handled</c>, or <c>failed, result 3</c>.</summary>
    public static string AnswerOf(Verdict verdict, ulong result) => EnumNames.Text(verdict) + ResultOf(result);

    /// <summary><c>fence: done, "powered off"</c>.</summary>
    public static string Of(HandlerResult result)
    {
        var message = result.Message.Length > 0 ? $", \"{result.Message}\"" : "";
        return $"{result.Handler}: {EnumNames.Text(result.Outcome)}{ResultOf(result.Result)}{message}";
    }

    /// <summary><c>n01 read "panic" from the sysSentry device, 2 ms before it reached the master; 34.98 s of 35 s left</c>.</summary>
    public string Of(ReportView report)
    {
        var (kind, origin) = ($"\"{EnumNames.Keyword(report.Kind)}\"", EnumNames.Text(report.Door));
        var how = report.Door switch
        {
            ReportDoor.Device => $"read {kind} from the {origin}",
            ReportDoor.KernelLog => $"read {kind} from its {origin}",
            ReportDoor.Said => $"received {kind} through the {origin}",
            ReportDoor.Drill => $"injected {kind} as a {origin}",
            ReportDoor.Logind => $"received {kind} from {origin}",
            ReportDoor.KernelModule or ReportDoor.CrashKernel => $"received {kind} from the {origin}",
            _ => $"reported {kind} ({origin})",
        };
        var age = $"{Durations.OfMs(report.AgeMs)} before it reached the master";
        return $"{nameOf(report.Witness, report.WitnessNodeName)} {how}, {age}; {LeftOf(report)}{DetailOf(report)}";
    }

    /// <summary><c>n01 acked: handled, 34.9 s of the window left</c>.</summary>
    public string Of(ReleaseView release)
    {
        var witness = nameOf(release.Witness, release.WitnessNodeName);
        var isInWindow =
            release is { HasLeftMs: true, Outcome: not (ReleaseOutcome.Late or ReleaseOutcome.NobodyWaits) };
        var left = isInWindow ? $", {Durations.OfMs(release.LeftMs)} of the window left" : "";

        // A witness that was killed just after its ack does not remember it, so any other outcome may follow one.
        return release.Outcome switch
        {
            ReleaseOutcome.Acked => $"{witness} acked: {EnumNames.Text(release.Verdict)}{left}",
            ReleaseOutcome.NobodyWaits => $"{witness} sent no ack: {EnumNames.Text(release.Outcome)}",
            _ => $"{witness} cannot confirm an ack: {EnumNames.Text(release.Outcome)}{left}",
        };
    }

    // Zero is what everybody hopes for: no veto, nothing to say.
    private static string ResultOf(ulong result) => result > 0 ? $", result {result}" : "";

    private static string LeftOf(ReportView report) =>
        !report.HasLeftMs ? "no window"
        : report.HasWindowMs ? $"{Durations.OfMs(report.LeftMs)} of {Durations.OfMs(report.WindowMs)} left"
        : $"{Durations.OfMs(report.LeftMs)} left";

    private static string DetailOf(ReportView report) =>
        report switch
        {
            { DetailCase: ReportView.DetailOneofCase.Text } => $"; \"{report.Text}\"",
            { OutOfMemory: { } memory } =>
                $"; NUMA nodes {string.Join(", ", memory.NumaNodes)}, {(memory.Sync ? "synchronous" : "asynchronous")}",
            { MemoryFault: { } fault } => $"; physical address 0x{fault.PhysicalAddress:x}, type {fault.MemoryType}",
            { LinkChange: { } link } => $"; port {link.PortId} went {(link.Up ? "up" : "down")}",
            _ => "",
        };
}
