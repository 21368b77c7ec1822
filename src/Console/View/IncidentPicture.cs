using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Console.View;

/// <summary>One incident as a story: what was said, by whom, what came of it, and what is still missing.</summary>
public static class IncidentPicture
{
    /// <summary>One line of the list.</summary>
    public static IncidentSummary Summary(NodeStatus status, Incident incident, long nowUnixMs)
    {
        var acked = incident.Releases.Count(release => release.Outcome == ReleaseOutcome.Acked);
        var diagnosis = Diagnosis.Of(incident);
        return new IncidentSummary(
            incident.Id.Index.Value,
            status.Of(incident.Victim),
            Names.Of(incident.Kind),
            LevelOf(incident),
            incident.IsOpen,
            incident.IsTold,
            incident.FellSilent,
            IsDrill(incident),
            Names.Of(incident.Verdict),
            incident.Reports.Count,
            acked,
            incident.Releases.Count,
            incident.OpenedIn.Value,
            incident.OpenedUnixMs ?? 0,
            incident.Closed is { } reason ? Names.Of(reason) : "open",
            Sentence(status, incident),
            incident.Reports.Count
                + incident.Releases.Count
                + incident.Results.Count
                + incident.Notices.Count
                + (incident.IsAnswered ? 1 : 0)
                + (incident.FellSilent ? 1 : 0)
                + (incident.Silence is null ? 0 : 1)
                + (incident.IsOpen ? 0 : 1)
                + (incident.Attachments is [.., var newest] ? (int)(newest.Index.Value - incident.Id.Index.Value) : 0)
        )
        {
            Message = incident.Message,
            Cause = diagnosis.Cause,
            Signature = diagnosis.Signature,
            CauseUnauthenticated = diagnosis.IsUnauthenticated,
            DowntimeMs = DowntimeMs(incident),
        };
    }

    /// <summary>All that the ledger holds of it.</summary>
    public static IncidentView Whole(NodeStatus status, Incident incident, Moments moments, long nowUnixMs) =>
        new(
            Summary(status, incident, nowUnixMs),
            incident.Life.Boot == default
                ? $"counter {incident.Life.Tag.ToString(CultureInfo.InvariantCulture)}, ID unknown"
                : $"ID {incident.Life.Boot}, counter {incident.Life.Tag.ToString(CultureInfo.InvariantCulture)}",
            Silence(status, incident),
            Window(incident),
            Story(status, incident),
            [
                .. incident.Releases.Select(release => new AnswerView(
                    release.Index.Value,
                    status.Of(release.Report.Witness),
                    Names.Of(release.Verdict),
                    Names.Of(release.Outcome),
                    release.Outcome switch
                    {
                        ReleaseOutcome.Acked => Level.Good,
                        ReleaseOutcome.NobodyWaits => Level.Unknown,
                        _ => Level.Bad,
                    },
                    release.LeftMs
                )),
            ],
            HandlersOf(incident),
            Told(status, incident),
            Evidence(incident),
            [.. incident.Reports.Select(report => Raw(status, report))]
        )
        {
            Findings = EvidencePicture.Findings(status, incident),
        };

    // An incident that opened closed was recorded after the node's return, so its closing time says nothing.
    private static long? DowntimeMs(Incident incident) =>
        incident is { Closed: CloseReason.Rebooted or CloseReason.HeardAgain, IsDrill: false, IsFoundAtBoot: false }
        && incident.ClosedAt != incident.Id.Index
        && incident.ClosedUnixMs > incident.OpenedUnixMs
            ? incident.ClosedUnixMs - incident.OpenedUnixMs
            : null;

    private static int AckingWitnesses(Incident incident) =>
        incident
            .Releases.Where(static release => release.Outcome == ReleaseOutcome.Acked)
            .DistinctBy(static release => release.Report.Witness)
            .Count();

    private static string Ending(CloseReason reason, bool isDrill) =>
        reason switch
        {
            CloseReason.Rebooted => "rejoined after a reboot",
            CloseReason.Cancelled => "cancelled by the node",
            CloseReason.Contradicted when isDrill => "the drill finished",
            CloseReason.Contradicted => "still running long after the window ended",
            CloseReason.Noted => "informational event, closed automatically",
            CloseReason.HeardAgain => "responded again without a reboot",
            _ => Names.Of(reason),
        };

    private static Level LevelOf(Incident incident) =>
        !incident.IsOpen ? Level.Good
        : incident.Kind.IsFatal() ? Level.Bad
        : Level.Weak;

    private static bool IsDrill(Incident incident) =>
        incident.Reports.Exists(report => report.Words.Id.Door == ReportDoor.Drill);

    private static string Sentence(NodeStatus status, Incident incident)
    {
        var name = status.Of(incident.Victim);
        var what = incident switch
        {
            { IsDrill: true } => $"Drill: a simulated {Names.Of(incident.Kind)} of {name}",
            { Condition.Condition.Type: Condition.Quarantine } => $"{name} was quarantined",
            { Condition.Condition: var set } => $"{name} reported the {set.SeverityName} condition {set.Type}",
            { Reports.Count: 0, IsFoundAtBoot: true } => $"{name} rebooted without a report",
            { Reports.Count: 0 } => $"{name} became unresponsive without a report",
            { Kind: EventKind.Panic } => $"{name} panicked",
            { Kind: EventKind.KernelReboot } => $"{name} announced a reboot",
            { Kind: EventKind.PowerOff } => $"{name} was asked to power off",
            { Kind: EventKind.OutOfMemory } => $"{name} ran out of memory",
            { Kind: EventKind.MemoryFault } => $"{name} had a memory fault",
            { Kind: EventKind.LinkChange } => $"{name} had a link change",
            _ => $"{name}: {Names.Of(incident.Kind)}",
        };
        var witnesses = incident.Reports.DistinctBy(static report => report.Words.Id.Witness).Count();
        return witnesses > 0 && incident.Kind.IsFatal() && !incident.IsDrill
            ? $"{what}, {Count(witnesses, "witness", "witnesses")}, {AckingWitnesses(incident)} acked"
            : what;
    }

    private static string Silence(NodeStatus status, Incident incident)
    {
        if (incident.Silence is not { } silence)
        {
            return incident.FellSilent ? "became unresponsive; the last contact was not recorded" : "";
        }

        var last = silence.Last is { AgoMs: { } ago } sight
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"last seen by {status.Of(sight.By)} over rail {sight.Die.Value}, {Seconds(ago)} before it was declared unresponsive"
            )
            : "no peer had received a heartbeat from it";
        return silence.Asked.Count == 0
            ? last
            : $"{last}; no reply to probes through {string.Join(", ", silence.Asked.Select(node => status.Of(node)))}";
    }

    private static WindowView? Window(Incident incident)
    {
        var ack = incident.Releases.Find(static release => release.Outcome == ReleaseOutcome.Acked);
        var timed = incident.Reports.FindAll(static report => report is { Words.WindowMs: not null, LeftMs: not null });
        var waiting = timed.Find(report => report.Words.Id == ack?.Report) ?? timed.FirstOrDefault();
        if (waiting?.Words.WindowMs is not { } whole)
        {
            return null;
        }

        // The crash kernel repeats a panic many seconds after the module's report has recorded it.
        var first = incident.Reports.First(report => report.Words.Kind == waiting.Words.Kind);
        var recordedAfterMs = first.Words.WindowMs - first.LeftMs ?? first.AgeMs;
        return new(whole, Math.Max(0, whole - recordedAfterMs), ack?.LeftMs);
    }

    private static List<StoryStep> Story(NodeStatus status, Incident incident)
    {
        var (steps, routine) = (new List<StoryStep>(), RoutineEntries(incident));
        foreach (var report in incident.Reports)
        {
            var left = report.LeftMs is { } ms ? $", {Seconds(ms)} of its window left" : "";
            var age = report.AgeMs > 0 ? $", reached the master after {Seconds(report.AgeMs)}" : "";
            steps.Add(
                At(
                    report.Index,
                    "word",
                    $"{status.Of(report.Words.Id.Witness)} reported {Names.Of(report.Words.Kind)} of {status.Of(incident.Victim)} ({(report.Words.Id.Door == ReportDoor.Said ? "API" : Names.Of(report.Words.Id.Door))}{age}{left})"
                )
            );
        }

        if (incident is { Reports.Count: 0, IsFoundAtBoot: false, Condition: null })
        {
            steps.Add(
                At(incident.Id.Index, "silence", $"The master declared {status.Of(incident.Victim)} unresponsive")
            );
        }

        if (incident.Silence is { } silence)
        {
            steps.Add(At(silence.Index, "silence", "No heartbeat on any rail: " + Silence(status, incident)));
        }

        steps.AddRange(
            incident.Releases.Select(release =>
                At(
                    release.Index,
                    release.Outcome == ReleaseOutcome.Acked ? "ack" : "no ack",
                    $"{status.Of(release.Report.Witness)} {(release.Outcome == ReleaseOutcome.Acked ? "sent the ack" : "sent no ack")} (verdict: {Names.Of(release.Verdict)})"
                        + (release.LeftMs is { } ms ? $", {Seconds(ms)} of the window left" : "")
                )
            )
        );
        if (incident is { ClosedAt: { } closedAt, Closed: { } reason, Condition: null })
        {
            var by = incident.ClosedBy.Length > 0 ? $" ({incident.ClosedBy})" : "";
            steps.Add(
                At(
                    closedAt,
                    reason == CloseReason.Rebooted ? "rejoin" : "end",
                    $"{Ending(reason, incident.IsDrill)}{by}"
                )
            );
        }

        steps.Sort((left, right) => Nullable.Compare(left.Index, right.Index));
        if (incident.IsAnswered)
        {
            // Its entry is not remembered; it came before the first answer that says more than "recorded".
            var before = steps.FindIndex(step => step.What is "ack" or "no ack");
            steps.Insert(
                before < 0 ? steps.Count : before,
                new StoryStep(null, null, "handlers", $"Handlers finished: {Names.Of(incident.Verdict)}")
            );
        }

        if (incident.IsHeld)
        {
            var text =
                $"Actions are held because many nodes became unresponsive together. To start them: rasctl events release {incident.Id}";
            steps.Add(new StoryStep(null, null, "handlers", text));
        }

        EvidencePicture.AddSteps(incident, steps);
        return steps;

        StoryStep At(LogIndex index, string what, string text) =>
            new(index.Value, incident.TimeOf(index), what, text) { Routine = routine.Contains(index) };
    }

    /// <summary>All reports and acks but the first report of each source and kind, and the first ack.</summary>
    private static HashSet<LogIndex> RoutineEntries(Incident incident)
    {
        var ack = incident.Releases.Find(static release => release.Outcome == ReleaseOutcome.Acked);
        return
        [
            .. incident
                .Reports.GroupBy(static report => (report.Words.Id.Door, report.Words.Kind))
                .SelectMany(static same => same.Skip(1), static (_, report) => report.Index),
            .. incident.Releases.Where(release => release != ack).Select(static release => release.Index),
        ];
    }

    private static List<HandlerOutcomeView> HandlersOf(Incident incident)
    {
        var shown = new List<HandlerOutcomeView>();
        foreach (var handler in incident.Called)
        {
            var result = incident.Results.FirstOrDefault(one => one.Handler == handler.Name);
            shown.Add(
                result is null
                    ? new HandlerOutcomeView(handler.Name, "no answer yet", Level.Unknown, "", "")
                    : new HandlerOutcomeView(
                        handler.Name,
                        Names.Of(result.Outcome),
                        result.Outcome == HandlerOutcome.Done ? Level.Good : Level.Bad,
                        result.Result.ToString(CultureInfo.InvariantCulture),
                        result.Message
                    )
            );
        }

        return shown;
    }

    private static List<ToldView> Told(NodeStatus status, Incident incident) =>
        [
            .. incident
                .Notices.GroupBy(notice => (notice.Channel, notice.Moment))
                .Select(group => group.Last())
                .Select(notice => new ToldView(
                    notice.Channel,
                    notice.Moment switch
                    {
                        NoticeMoment.Opened => "that it began",
                        NoticeMoment.Closed => "that it is over",
                        var update => update.ToString().ToLowerInvariant(),
                    },
                    Names.Of(notice.Stage),
                    notice.Stage switch
                    {
                        NoticeStage.Sent => Level.Good,
                        NoticeStage.Failed or NoticeStage.Unknown => Level.Bad,
                        _ => Level.Unknown,
                    },
                    notice.Attempt,
                    status.Of(notice.By),
                    notice.Detail
                )),
        ];

    private static List<EvidenceSlot> Evidence(Incident incident) =>
        incident.Kind.IsFatal()
            ?
            [
                new("last words", incident.Reports.Count > 0, Count(incident.Reports.Count, "report")),
                new("ack", incident.IsAcked, Count(AckingWitnesses(incident), "witness", "witnesses")),
                new("silence on our links", incident.FellSilent, incident.FellSilent ? "detected" : ""),
                EvidencePicture.Slot(incident, "console tail", AttachmentTypes.Console, AttachmentTypes.KernelLog),
                EvidencePicture.Slot(incident, "crash dump", AttachmentTypes.Dump),
                EvidencePicture.Slot(incident, "reset by the management controller", AttachmentTypes.Watchdog),
                new(
                    "rejoin",
                    incident.Closed == CloseReason.Rebooted,
                    incident.Closed == CloseReason.Rebooted ? "new boot ID" : ""
                ),
            ]
            : [new("last words", incident.Reports.Count > 0, Count(incident.Reports.Count, "report"))];

    private static string Count(int count, string one, string? many = null) =>
        count == 0
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? one : many ?? one + "s")}");

    private static RawWord Raw(NodeStatus status, Protocol.Evidence report)
    {
        var words = report.Words;
        return new RawWord(
            report.Index.Value,
            status.Of(words.Id.Witness),
            Names.Of(words.Id.Door),
            Names.Of(words.Kind),
            words.Id.High.ToString(CultureInfo.InvariantCulture),
            words.Id.Low.ToString(CultureInfo.InvariantCulture),
            words.VictimEid?.ToString(),
            words.VictimCna?.Value.ToString(CultureInfo.InvariantCulture),
            words.VictimNode is { } node ? status.Of(node) : null,
            words.VictimBoot == default ? "" : words.VictimBoot.Value.ToString("x32", CultureInfo.InvariantCulture),
            words.Tag,
            Names.Of(words.Waiter),
            words.WindowMs,
            report.AgeMs,
            report.LeftMs,
            Names.Of(words.Detail),
            status.Frames.TryGetValue(words.Id, out var links)
                ? [.. links.Select(link => new FrameCount(status.Of(link.Key.Peer), link.Key.Die.Value, link.Value))]
                : []
        );
    }

    private static string Seconds(long ms) =>
        ms < 1000
            ? string.Create(CultureInfo.InvariantCulture, $"{ms} ms")
            : string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0:0.0} s");
}
