using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One stored report of an incident.</summary>
/// <param name="AgeMs">The report's age when the master appended it.</param>
/// <param name="LeftMs">How much of the window remained at that time; null if there is no window.</param>
public sealed record RecordedReport(LogIndex Index, EventReport Report, long AgeMs, long? LeftMs);

/// <summary>One failure or event, with all reports about it.</summary>
/// <remarks>It is a function of the committed log, except for the <see cref="Instant"/> properties, which each node computes from its own
/// clock.</remarks>
public sealed partial record Incident
{
    /// <summary>The most reports that an incident stores. Further reports are still answered.</summary>
    public const int EvidenceMax = 64;

    /// <summary>Log index of the entry that opened it.</summary>
    public required IncidentId Id { get; init; }

    /// <summary>The term of the entry that opened it.</summary>
    public required Term OpenedIn { get; init; }

    public required NodeId Victim { get; init; }

    /// <summary>The boot that failed. Its id is zero while that boot is not registered.</summary>
    public required BootIdentity Boot { get; init; }

    /// <summary>How many earlier incidents this boot has survived.</summary>
    public required int SurvivedIncidents { get; init; }

    /// <summary>It can only escalate: from silent to reboot to panic.</summary>
    public required EventKind Kind { get; init; }

    /// <summary>The handlers that were declared when it opened, for its kind and for the kinds to which it can escalate (H2).</summary>
    public required EquatableArray<HandlerDeclaration> Handlers { get; init; }

    /// <summary>In log order. Empty if the node was declared unresponsive and no report has come.</summary>
    public ImmutableList<RecordedReport> Reports { get; init; } = [];

    /// <summary>The panic message or other report text: the first of the current kind, else the first of any kind; empty: none.</summary>
    public string Message =>
        (
            Reports.Find(report => report.Report.Kind == Kind && EventDetail.TextOf(report.Report).Length > 0)
            ?? Reports.Find(static report => EventDetail.TextOf(report.Report).Length > 0)
        )
            is { } source
            ? EventDetail.TextOf(source.Report)
            : Condition?.Condition.Summary
                ?? (this is { Kind: EventKind.Scheduler, Scheduler: [var first, ..] } ? first.State.Summary : "");

    /// <summary>The condition that it records; null: it is of another kind.</summary>
    public ConditionRecord? Condition { get; init; }

    /// <summary>It is open, or its condition is active.</summary>
    public bool IsOngoing => IsOpen || Condition is { IsActive: true };

    /// <summary>Evidence from collectors, in log order.</summary>
    public EquatableArray<AttachmentRecord> Attachments { get; init; }

    /// <summary>Operators' notes and changes of owner, in log order.</summary>
    public EquatableArray<IncidentNote> Notes { get; init; }

    /// <summary>The changes of its node's state in Slurm or Kubernetes, in log order. One incident of an outage has them all.</summary>
    public EquatableArray<SchedulerRecord> Scheduler { get; init; }

    /// <summary>The operator who has taken it; empty: nobody.</summary>
    public string Owner => IncidentNote.OwnerAfter(Notes);

    /// <summary>Whether handlers and policies may act on it. Every automatic action must check this.</summary>
    public ActionHold Hold { get; init; }

    /// <summary>It is open, and its automatic actions wait for an operator.</summary>
    public bool IsHeld => IsOpen && Hold.State == HoldState.Held;

    public bool IsFull => Reports.Count >= EvidenceMax;

    /// <summary>Whether a further report of this kind is stored. A full incident still stores one that escalates it, because that can start
    /// handlers.</summary>
    public bool Stores(EventKind kind) => !IsFull || (IsOpen && kind != Kind && Kind.MayBecome(kind));

    /// <summary>The verdict so far: recorded, until the handlers' answer is committed.</summary>
    public Verdict Verdict { get; init; } = Verdict.Recorded;

    /// <summary>The handlers' 64-bit result.</summary>
    public ulong Result { get; init; }

    /// <summary>The handlers' verdict is committed.</summary>
    public bool IsAnswered { get; init; }

    public EquatableArray<HandlerResult> Results { get; init; }

    /// <summary>What each witness did with its answer.</summary>
    public ImmutableList<ReleaseRecord> Releases { get; init; } = [];

    /// <summary>The victim's heartbeats stopped, before or after any report.</summary>
    public bool FellSilent { get; init; }

    /// <summary>It was recorded only after the node had booted again: see <see cref="UncleanEnd"/>. A late report still escalates its kind.</summary>
    public bool IsFoundAtBoot { get; init; }

    /// <summary>The boot ended unobserved while the servers were shut down, so it is presumed to have shut down too (F7).</summary>
    /// <remarks>The log shows this only by the text of the master's report. An agent's copy of the incident has no reports, so it sets the
    /// property.</remarks>
    public bool IsPresumedShutdown
    {
        get => field || (Reports is [{ Report: var only }] && EventDetail.TextOf(only) == Shutdowns.PresumedText);
        init;
    }

    /// <summary>The evidence that the node was unresponsive; null if it was not, or if an older release recorded the incident.</summary>
    public SilenceRecord? Silence { get; init; }

    /// <summary>Why it ended; null: it is open.</summary>
    public CloseReason? Closed { get; init; }

    /// <summary>The operator who closed it; empty if it closed automatically.</summary>
    public string ClosedBy { get; init; } = "";

    /// <summary>The entry that closed it; null: open.</summary>
    public LogIndex? ClosedAt { get; init; }

    /// <summary>When the event happened, or the node was declared silent, by the wall clock; null: not recorded.</summary>
    public long? OpenedUnixMs { get; init; }

    /// <summary>When it was closed. For display only; null: open, or not recorded.</summary>
    public long? ClosedUnixMs { get; init; }

    private EquatableArray<(LogIndex Index, long? UnixMs)> EntryTimes { get; init; }

    /// <summary>Further entries, such as boot registrations and hold decisions, that a replay needs to rebuild this incident. A snapshot
    /// keeps them for as long as it keeps the incident.</summary>
    public EquatableArray<LogIndex> DependsOn { get; init; }

    /// <summary>When the event happened, on this node's clock.</summary>
    public Instant OccurredAt { get; init; }

    /// <summary>When the first report was made, on this node's clock; null if there is no report.</summary>
    public Instant? FirstReportedAt { get; init; }

    /// <summary>When its current kind was last reported, on this node's clock.</summary>
    public Instant KindReportedAt { get; init; }

    /// <summary>If the failure is real, the boot cannot be heard after this time on this node's clock.</summary>
    internal Instant DeadBy => KindReportedAt + Correlation.Slack;

    /// <summary>The master heard the same boot again after an operator had closed the incident.</summary>
    public bool IsOutlived { get; init; }

    /// <summary>When an operator closed it, on this node's clock; null if none did, or if the boot has been heard since.</summary>
    public Instant? DismissedAt { get; init; }

    /// <summary>When the earliest of its reports' windows ends, on this node's clock; null if none has a window.</summary>
    public Instant? WindowEnds { get; init; }

    public bool IsOpen => Closed is null;

    /// <summary>It is closed, so no handler starts for it and nobody waits for one. A noted event does not count: it closes at once, but
    /// its handlers still run.</summary>
    public bool IsOver => Closed is not (null or CloseReason.Noted);

    /// <summary>A drill opened it and all its reports are drills, so it does not mark the node as failed.</summary>
    /// <remarks>All reports are checked because older releases could merge drills and real reports into one incident.</remarks>
    public bool IsDrill =>
        Reports.Count > 0
        && Reports[0].Index == Id.Index
        && Reports.TrueForAll(static reported => reported.Report.IsDrill);

    /// <summary>The handlers that are due to run. Those for a kind that the incident has not reached are neither awaited nor recorded as
    /// absent.</summary>
    public IEnumerable<HandlerDeclaration> Called => Handlers.Where(handler => CalledAt(handler) is not null);

    /// <summary>The handlers that would be called but for a hold.</summary>
    public IEnumerable<HandlerDeclaration> HeldHandlers =>
        Handlers.Where(handler => Hold.State != HoldState.None && KindCameAt(handler) is not null);

    /// <summary>The verdict must wait for at least one required handler.</summary>
    public bool RequiresHandlers => Called.Any(handler => handler.Required);

    /// <summary>At least one witness has delivered an ack.</summary>
    public bool IsAcked => Releases.Exists(release => release.Outcome == ReleaseOutcome.Acked);

    /// <summary>A report says that the boot is ending; missed heartbeats alone do not count. A power-off counts only once it has been
    /// granted.</summary>
    public bool IsFailureReported =>
        (Kind.IsFatal() && Reports.Count > 0)
        || (
            Kind == EventKind.PowerOff
            && Releases.Exists(release => release.Outcome == ReleaseOutcome.Acked && GrantsPowerOff(release.Verdict))
        );

    /// <summary>The node went down or is assumed to be down: this is not a drill, and nothing shows that the boot survived.</summary>
    public bool IsDowntime() =>
        !IsDrill
        && !IsOutlived
        && Closed is null or CloseReason.Rebooted or CloseReason.Operator
        && (Kind != EventKind.PowerOff || IsFailureReported || Closed == CloseReason.Rebooted);

    /// <summary>It was reported as a panic, or evidence shows that it was one.</summary>
    public bool IsCrash() =>
        Kind == EventKind.Panic
        || Attachments.Any(record =>
            record.Attachment.Type is AttachmentTypes.Dump or AttachmentTypes.CrashKernel
            || (record.Attachment.Type == AttachmentTypes.StackTrace && Kind == EventKind.Silent)
        );

    /// <summary>Only netconsole shows a panic, and the boot has not been heard since. Netconsole is not authenticated, so this is for
    /// display only.</summary>
    public bool IsUnauthenticatedPanic() =>
        Kind == EventKind.Silent
        && IsDowntime()
        && Attachments.Any(static record => record.Attachment.Type == AttachmentTypes.Panic);

    /// <summary>The node's next boot has found that rasd was never stopped, so a presumed shutdown was not an orderly one.</summary>
    private bool HasUncleanEnd =>
        Attachments.Any(static record =>
            record.Attachment is { Type: AttachmentTypes.Boot, Name: UncleanEnd.Evidence }
        );

    /// <summary>An outage that nobody planned (docs/guides/concepts.md).</summary>
    /// <param name="inMaintenance">Maintenance excuses a reset or a kdump test, but not the panic of a kernel that is being rolled out.</param>
    public bool IsFailure(bool inMaintenance)
    {
        if (!inMaintenance)
        {
            return IsDowntime() && (IsCrash() || Kind == EventKind.Silent || (IsPresumedShutdown && HasUncleanEnd));
        }

        var isTest = Diagnosis.Of(this).Cause.Contains("sysrq triggered crash", StringComparison.Ordinal);
        return IsDowntime() && IsCrash() && !isTest;
    }

    /// <summary>The entry from which this handler may start; null while the incident is on hold or has not reached the handler's kind.</summary>
    public LogIndex? CalledAt(HandlerDeclaration handler)
    {
        if (Hold.State != HoldState.None || KindCameAt(handler) is not { } came)
        {
            return null;
        }

        return Hold.LiftedAt is { } lifted && lifted.CompareTo(came) > 0 ? lifted : came;
    }

    private LogIndex? KindCameAt(HandlerDeclaration handler)
    {
        // Start from the kind that it opened with. If the first report came in a later entry, it opened as silent.
        var kind = Kind;
        if (Reports.Count > 0)
        {
            kind = Reports[0].Index == Id.Index ? Reports[0].Report.Kind : EventKind.Silent;
        }

        if (handler.Kinds.Contains(kind))
        {
            return Id.Index;
        }

        // Replay the escalations. Stop at the current kind, because reports that came after the incident closed did not escalate it.
        foreach (var reported in Reports.TakeWhile(_ => kind != Kind))
        {
            if (reported.Report.Kind != kind && kind.MayBecome(reported.Report.Kind))
            {
                kind = reported.Report.Kind;
                if (handler.Kinds.Contains(kind))
                {
                    return reported.Index;
                }
            }
        }

        return null;
    }

    /// <summary>Unix milliseconds of one of its entries. For display only; null: not recorded.</summary>
    public long? TimeOf(LogIndex index) => EntryTimes.FirstOrDefault(entry => entry.Index == index).UnixMs;

    internal Incident Dated(Entry entry, long unixMs) =>
        this with
        {
            EntryTimes = [.. EntryTimes, (entry.Index, unixMs)],
            OpenedUnixMs = entry.Payload is EntryPayload.Opened opened
                ? Math.Max(0, unixMs - opened.AgeMs)
                : OpenedUnixMs,
            ClosedUnixMs = ClosedAt == entry.Index ? unixMs : ClosedUnixMs,
        };

    /// <summary>Whether an answer grants a power-off. "Recorded" means that the handlers had not finished, which counts as a veto if any of
    /// them is required. Otherwise a non-zero result is a veto.</summary>
    private bool GrantsPowerOff(Verdict verdict) =>
        verdict == Verdict.Recorded ? !Handlers.Any(static handler => handler.Required) : Result == 0;
}
