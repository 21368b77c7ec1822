using ClusterRas.Protocol;
using static ClusterRas.Evidence.SysRq.HangRules;

namespace ClusterRas.Evidence.Power;

/// <summary>When a node may be power cycled. The steps are write-once attachments, so they hold across restarts and failovers.</summary>
/// <remarks>Null means no objection.</remarks>
public static class RecoveryRules
{
    /// <summary>Its place in the log orders the incidents of different nodes.</summary>
    public const string Queued = "power-queued";
    public const string Cycle = ActionNames.PowerCycle;
    public const string Cycled = "power-result";
    public const string Spared = "power-spared";
    public const string DryRun = "power-dry-run";

    /// <summary>The newest restart by somebody else.</summary>
    public const string Restarted = "power-restarted";

    /// <summary>An attempt to switch the node on again has failed.</summary>
    public const string LeftOff = "power-left-off";

    /// <summary>The fence agent has failed, perhaps after it sent "off".</summary>
    public const string Unconfirmed = "power-unconfirmed";

    private const long LateOffMsMax = 5 * TimeSpan.MillisecondsPerMinute;

    // Longer than a cycle and a retry can take.
    private const long CycleMsMax = 12 * TimeSpan.MillisecondsPerMinute;

    /// <summary>A cycle has begun, and the power has not been seen on since.</summary>
    public static bool IsCycling(Incident incident) =>
        Step(incident, Cycle) is not null && Step(incident, Cycled) is null;

    /// <summary>After a failed or interrupted cycle, a slow BMC may still carry out the "off".</summary>
    /// <param name="incident">It may be from before the cycle, which has then only just failed.</param>
    public static bool OffMayFollow(Incident incident, long nowUnixMs) =>
        (Step(incident, Unconfirmed) ?? Step(incident, Cycle)) is not { } last
        || nowUnixMs - last.Attachment.UnixMs < LateOffMsMax;

    public static bool MayBeLeftOff(Incident incident, long nowUnixMs) =>
        IsCycling(incident)
        && (Step(incident, LeftOff) is not null || nowUnixMs - Step(incident, Cycle)?.Attachment.UnixMs > CycleMsMax);

    /// <summary>Why a node that a cycle may have left off is not switched on. An administrator's order comes first.</summary>
    public static string? ObjectionToSwitchingOn(ClusterView view, Incident incident, long nowUnixMs) =>
        (IsCycling(incident) ? null : "the power cycle has ended")
        ?? (view.Master is null ? "the cluster has no master" : null)
        ?? ObjectionToAnyAction(incident, view.HealthOf(incident.Victim), view.State.NotificationRules, nowUnixMs)
        ?? (view.State.Conditions.IsQuarantined(incident.Victim) ? "the node is quarantined" : null)
        ?? ObjectionAfterLoss(view.State.LostHistory, incident);

    public static string? DoubtOfSilence(ClusterView view, Incident incident) =>
        view.Master is null ? "the cluster has no master"
        : incident.Boot.Id != view.State.NodeBoots.GetValueOrDefault(incident.Victim)?.Current.Id
            ? "the failure is not that of the node's current boot"
        : !incident.FellSilent ? "the cluster has not declared the node unresponsive"
        : incident.Victim.IsAgent && view.HealthOf(incident.Victim) == NodeHealth.Unknown
            ? "this server has not probed the node yet"
        : null;

    public static string? ObjectionToCycle(ClusterView view, Incident incident, long nowUnixMs) =>
        ObjectionToAnyAction(incident, view.HealthOf(incident.Victim), view.State.NotificationRules, nowUnixMs)
        ?? (view.State.Conditions.IsQuarantined(incident.Victim) ? "the node is quarantined" : null)
        ?? ObjectionAfterLoss(view.State.LostHistory, incident)
        ?? HistoryObjection(incident, view.State.FatalIncidentsOf(incident.Victim))
        ?? DoubtOfSilence(view, incident)
        ?? DumpObjection(incident);

    public static string? DumpObjection(Incident incident) =>
        incident.Attachments.Any(static record =>
            record.Attachment is { Type: AttachmentTypes.Dump, State: AttachmentStates.Incomplete }
        )
            ? "the dump is growing"
        : Diagnosis.Of(incident).IsDumping ? "the node is in its crash kernel, and no dump is known to have ended"
        : null;

    /// <param name="outages">All of the node's incidents.</param>
    public static string? HistoryObjection(Incident incident, IEnumerable<Incident> outages) =>
        outages.Any(other => other.Boot.Id == incident.Boot.Id && IsShutdown(other))
            ? "the node was shut down or rebooted on purpose"
        : Step(incident, Spared) is not null ? "the node has been spared"
        : Has(incident, AttachmentTypes.Boot) ? "the node has booted again"
        : Step(incident, Start) is not null && Step(incident, Result) is null ? "the hang policy is examining the node"
        : !HasCrashed(incident) && Step(incident, Hung) is null ? "the hang policy has not found the node hung"
        : null;

    public static bool HasCrashed(Incident incident) =>
        incident.Kind == EventKind.Panic || Has(incident, AttachmentTypes.Dump);

    /// <summary>The newest entry after which the node may come back by itself.</summary>
    public static long LastProgress(Incident incident) =>
        incident
            .Attachments.Where(static record =>
                record.Attachment.Type
                    is AttachmentTypes.Dump
                        or AttachmentTypes.Watchdog
                        or AttachmentTypes.Hypervisor
                        or AttachmentTypes.SysRq
                || record.Attachment is { Type: AttachmentTypes.Action, Name: Restarted }
            )
            .Select(static record => record.Index.Value)
            .Concat(incident.Reports.Select(static report => report.Index.Value))
            .DefaultIfEmpty()
            .Max();

    /// <summary>The incidents that count for <see cref="BudgetObjection"/>.</summary>
    public static List<Incident> QueuedIn(ClusterState state) =>
        [.. state.Incidents.Values.Where(static incident => Step(incident, Queued) is not null)];

    /// <remarks>Whoever sees its own place in the log also sees every earlier one, so two nodes never both get null.</remarks>
    public static string? BudgetObjection(List<Incident> queued, Incident incident, int perHour, long nowUnixMs)
    {
        var own = Step(incident, Queued)?.Index.Value ?? long.MaxValue;
        var earlier = queued.FindAll(other => Step(other, Queued)?.Index.Value < own);
        return earlier.Find(other => other.IsOpen && (Step(other, Spared) is null || Step(other, Cycle) is not null))
                is { } first
                ? $"one node at a time, and that of incident {first.Id} has not come back"
            : earlier.Count(other => Step(other, Cycle)?.Attachment.UnixMs > nowUnixMs - TimeSpan.MillisecondsPerHour)
            >= perHour
                ? $"the cluster has used up power_cycles_per_hour ({perHour})"
            : null;
    }

    // A panic during a shutdown keeps the shutdown's report.
    private static bool IsShutdown(Incident incident) =>
        incident is { IsOutlived: false, Closed: not (CloseReason.Cancelled or CloseReason.Contradicted) }
        && incident.Reports.Exists(static report =>
            report.Report is { Kind: EventKind.KernelReboot or EventKind.PowerOff, IsDrill: false }
        );
}
