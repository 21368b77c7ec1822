using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One stored word of an incident.</summary>
/// <param name="Index">Its entry.</param>
/// <param name="AgeMs">Age when the master appended it.</param>
/// <param name="LeftMs">What was left of its window then; null: no window.</param>
public sealed record RecordedReport(LogIndex Index, EventReport Report, long AgeMs, long? LeftMs);

/// <summary>What the master made of all words about one claim. A function of the committed log, but for the three instants.</summary>
public sealed partial record Incident
{
    /// <summary>Most words stored of one incident; the rest are answered all the same.</summary>
    public const int EvidenceMax = 64;

    /// <summary>Log index of the entry that opened it.</summary>
    public required IncidentId Id { get; init; }

    /// <summary>Term of that entry.</summary>
    public required Term OpenedIn { get; init; }

    /// <summary>Whom it is about.</summary>
    public required NodeId Victim { get; init; }

    /// <summary>The life it ends. Boot zero: not registered (yet).</summary>
    public required BootIdentity Boot { get; init; }

    /// <summary>Claims that this life survived before.</summary>
    public required int SurvivedIncidents { get; init; }

    /// <summary>What is claimed; only grows (silent, reboot, panic).</summary>
    public required EventKind Kind { get; init; }

    /// <summary>The handlers, frozen when it opened: of its kind then, and of those into which it may grow.</summary>
    public required EquatableArray<HandlerDeclaration> Handlers { get; init; }

    /// <summary>The words, in order of the log; empty: declared silent and nobody has said anything.</summary>
    public ImmutableList<RecordedReport> Reports { get; init; } = [];

    /// <summary>The panic message or other report text: the first of the current kind, else the first of any kind; empty: none.</summary>
    public string Message =>
        (
            Reports.Find(report => report.Report.Kind == Kind && EventDetail.TextOf(report.Report).Length > 0)
            ?? Reports.Find(static report => EventDetail.TextOf(report.Report).Length > 0)
        )
            is { } source
            ? EventDetail.TextOf(source.Report)
            : Condition?.Condition.Summary ?? "";

    /// <summary>The condition that it records; null: it is of another kind.</summary>
    public ConditionRecord? Condition { get; init; }

    /// <summary>It is open, or its condition is active.</summary>
    public bool IsOngoing => IsOpen || Condition is { IsActive: true };

    /// <summary>Evidence from collectors, in log order.</summary>
    public EquatableArray<AttachmentRecord> Attachments { get; init; }

    /// <summary>Operators' notes and changes of owner, in log order.</summary>
    public EquatableArray<IncidentNote> Notes { get; init; }

    /// <summary>The operator who has taken it; empty: nobody.</summary>
    public string Owner => IncidentNote.OwnerAfter(Notes);

    /// <summary>Whether handlers and policies may act on it. Every automatic action must check this.</summary>
    public ActionHold Hold { get; init; }

    /// <summary>It is open, and its automatic actions wait for an operator.</summary>
    public bool IsHeld => IsOpen && Hold.State == HoldState.Held;

    /// <summary>It has as many words as are stored.</summary>
    public bool IsFull => Reports.Count >= EvidenceMax;

    /// <summary>It stores one more word of this kind: while there is room, and always if that makes it graver, for handlers may be called by it.</summary>
    public bool Stores(EventKind kind) => !IsFull || (IsOpen && kind != Kind && Kind.MayBecome(kind));

    /// <summary>The verdict so far: recorded, until the handlers' answer is committed.</summary>
    public Verdict Verdict { get; init; } = Verdict.Recorded;

    /// <summary>The handlers' 64-bit result.</summary>
    public ulong Result { get; init; }

    /// <summary>True once the handlers' answer is committed.</summary>
    public bool IsAnswered { get; init; }

    /// <summary>What each handler answered.</summary>
    public EquatableArray<HandlerResult> Results { get; init; }

    /// <summary>What became of the answers at their witnesses.</summary>
    public ImmutableList<ReleaseRecord> Releases { get; init; } = [];

    /// <summary>The victim fell silent on our own links: before any words, or after them.</summary>
    public bool FellSilent { get; init; }

    /// <summary>It was recorded only after the node had booted again: see <see cref="UncleanEnd"/>. A late report still escalates its kind.</summary>
    public bool IsFoundAtBoot { get; init; }

    /// <summary>Nobody saw this boot end: it ended while the servers were shut down.</summary>
    public bool IsPresumedShutdown
    {
        get => field || (Reports is [{ Report: var only }] && EventDetail.TextOf(only) == Shutdowns.PresumedText);
        init;
    }

    /// <summary>What its silence was found by; null: it was not, or by a master of an older version.</summary>
    public SilenceRecord? Silence { get; init; }

    /// <summary>Why it ended; null: it is open.</summary>
    public CloseReason? Closed { get; init; }

    /// <summary>Who closed it; empty: the protocol.</summary>
    public string ClosedBy { get; init; } = "";

    /// <summary>The entry that closed it; null: open.</summary>
    public LogIndex? ClosedAt { get; init; }

    /// <summary>When the event happened, or the node was declared silent. For display only; null: not recorded.</summary>
    public long? OpenedUnixMs { get; init; }

    /// <summary>When it was closed. For display only; null: open, or not recorded.</summary>
    public long? ClosedUnixMs { get; init; }

    private EquatableArray<(LogIndex Index, long? UnixMs)> EntryTimes { get; init; }

    /// <summary>Registrations, beside the one that closed it, without which its entries would tell another story: they are kept as long as it is.</summary>
    public EquatableArray<LogIndex> DependsOn { get; init; }

    /// <summary>When the claim was first made, as this node's clock reckons it. Local: not part of the replicated state.</summary>
    public Instant OccurredAt { get; init; }

    /// <summary>When its first word was said, as this node's clock reckons it; null: nobody has said anything. Local.</summary>
    public Instant? FirstReportedAt { get; init; }

    /// <summary>When its present kind was said last, as this node's clock reckons it. Local.</summary>
    public Instant KindReportedAt { get; init; }

    /// <summary>If it is true, the life that it is about is heard no more after this. Local.</summary>
    internal Instant DeadBy => KindReportedAt + Correlation.Slack;

    /// <summary>The log has it that its victim lived on after an operator had closed it.</summary>
    public bool IsOutlived { get; init; }

    /// <summary>When an operator closed it, as this node's clock reckons it; null: none did, or its victim has lived on since. Local.</summary>
    public Instant? DismissedAt { get; init; }

    /// <summary>When its shortest window ends, as this node's clock reckons it; null: no window. Local.</summary>
    public Instant? WindowEnds { get; init; }

    /// <summary>True while it has not ended.</summary>
    public bool IsOpen => Closed is null;

    /// <summary>Closed for good: whatever handlers still do, nobody waits for it any more, and none is started for it.</summary>
    public bool IsOver => Closed is not (null or CloseReason.Noted);

    /// <summary>Opened as a drill, and nobody has said anything in earnest since: it ends nothing.</summary>
    /// <remarks>Masters of older versions put real words to a drill, and drills to what was real.</remarks>
    public bool IsDrill =>
        Reports.Count > 0
        && Reports[0].Index == Id.Index
        && Reports.TrueForAll(static reported => reported.Report.IsDrill);

    /// <summary>The handlers whose kind has come; nobody waits for any other, nor misses him.</summary>
    public IEnumerable<HandlerDeclaration> Called => Handlers.Where(handler => CalledAt(handler) is not null);

    /// <summary>The handlers that would be called but for a hold.</summary>
    public IEnumerable<HandlerDeclaration> HeldHandlers =>
        Handlers.Where(handler => Hold.State != HoldState.None && KindCameAt(handler) is not null);

    /// <summary>The verdict waits for somebody.</summary>
    public bool RequiresHandlers => Called.Any(handler => handler.Required);

    /// <summary>True when some waiter took the answer.</summary>
    public bool IsAcked => Releases.Exists(release => release.Outcome == ReleaseOutcome.Acked);

    /// <summary>Somebody said that the life ends (silence alone is not a word). A power-off counts once it was let go.</summary>
    public bool IsFailureReported =>
        (Kind.IsFatal() && Reports.Count > 0)
        || (
            Kind == EventKind.PowerOff
            && Releases.Exists(release => release.Outcome == ReleaseOutcome.Acked && LetsGo(release.Verdict))
        );

    /// <summary>The node went down, or is taken to be down: it is no drill, and nothing shows that this boot went on.</summary>
    public bool IsOutage() =>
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

    /// <summary>Only netconsole says that it panicked, and the node has not outlived that. For display: it proves nothing.</summary>
    public bool IsUnauthenticatedPanic() =>
        Kind == EventKind.Silent
        && IsOutage()
        && Attachments.Any(static record => record.Attachment.Type == AttachmentTypes.Panic);

    /// <summary>The node's next boot has found that rasd was never stopped.</summary>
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
            return IsOutage() && (IsCrash() || Kind == EventKind.Silent || (IsPresumedShutdown && HasUncleanEnd));
        }

        var isTest = Diagnosis.Of(this).Cause.Contains("sysrq triggered crash", StringComparison.Ordinal);
        return IsOutage() && IsCrash() && !isTest;
    }

    /// <summary>The entry from which this handler may start; null: its kind has not come yet, or a hold stands.</summary>
    public LogIndex? CalledAt(HandlerDeclaration handler) =>
        Hold.State != HoldState.None || KindCameAt(handler) is not { } came ? null
        : Hold.LiftedAt is { } lifted && lifted.CompareTo(came) > 0 ? lifted
        : came;

    private LogIndex? KindCameAt(HandlerDeclaration handler)
    {
        var kind =
            Reports.Count == 0 ? Kind
            : Reports[0].Index == Id.Index ? Reports[0].Report.Kind
            : EventKind.Silent;
        if (handler.Kinds.Contains(kind))
        {
            return Id.Index;
        }

        // What was said after it had closed changed nothing.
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

    /// <summary>An answer that came before that of the handlers is a veto where one of them is required.</summary>
    private bool LetsGo(Verdict verdict) =>
        verdict == Verdict.Recorded ? !Handlers.Any(static handler => handler.Required) : Result == 0;
}
