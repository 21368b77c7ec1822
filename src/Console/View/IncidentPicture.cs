using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Console.View;

/// <summary>One incident as a story: what was said, by whom, what came of it, and what is still missing.</summary>
public static class IncidentPicture
{
    /// <summary>One line of the list.</summary>
    public static IncidentSummary Summary(NodeStatus status, Incident incident, long nowUnixMs) =>
        SummaryOf(incident, AccountOf(status, incident));

    /// <summary>All that is recorded of it.</summary>
    public static IncidentView Whole(NodeStatus status, IncidentContext context)
    {
        var incident = context.Incident;
        var account = AccountOf(status, incident);
        var message = account.Incident;
        EvidenceView.WriteEntries(incident, message);
        return new(
            SummaryOf(incident, account),
            incident.Life.Boot == default
                ? $"counter {incident.Life.Tag.ToString(CultureInfo.InvariantCulture)}, ID unknown"
                : $"ID {incident.Life.Boot}, counter {incident.Life.Tag.ToString(CultureInfo.InvariantCulture)}",
            account.LastContact,
            Window(incident),
            [.. IncidentTimeline.Of(account).Select(Step)],
            [.. message.Releases.Select(Answer)],
            [.. message.Handlers.Select(name => Handler(message, name))],
            [.. message.Notices.Select(Told)],
            Evidence(incident),
            [.. incident.Reports.Select(report => Raw(status, report))]
        )
        {
            Findings = EvidencePicture.Findings(status, context),
        };
    }

    public static IncidentAccount AccountOf(NodeStatus status, Incident incident) =>
        new(new StatusView(status.Nodes.NameOf, "").Of(incident), static (_, name) => name);

    private static IncidentSummary SummaryOf(Incident incident, IncidentAccount account)
    {
        var message = account.Incident;
        var witnesses = incident.Reports.DistinctBy(static report => report.Words.Id.Witness).Count();
        return new IncidentSummary(
            incident.Id.Index.Value,
            account.Victim,
            EnumNames.ConsoleValue(incident.Kind),
            LevelOf(incident),
            incident.IsOpen,
            incident.IsTold,
            incident.FellSilent,
            incident.IsDrill,
            EnumNames.ConsoleValue(incident.Verdict),
            incident.Reports.Count,
            (int)message.AckedCount,
            incident.Releases.Count,
            incident.OpenedIn.Value,
            incident.OpenedUnixMs ?? 0,
            incident.Closed is { } reason ? EnumNames.ConsoleValue(reason) : "open",
            witnesses > 0 && incident.Kind.IsFatal() && !incident.IsDrill
                ? $"{account.Title}, {Count(witnesses, "witness", "witnesses")}, {AckingWitnesses(incident)} acked"
                : account.Title,
            incident.Reports.Count
                + incident.Releases.Count
                + incident.Results.Count
                + incident.Notices.Count
                + (incident.IsAnswered ? 1 : 0)
                + (incident.FellSilent ? 1 : 0)
                + (incident.Silence is null ? 0 : 1)
                + (incident.IsOpen ? 0 : 1)
                + (incident.Condition is { IsActive: false } ? 1 : 0)
                + (incident.Attachments is [.., var newest] ? (int)(newest.Index.Value - incident.Id.Index.Value) : 0)
        )
        {
            Message = message.Message,
            Cause = message.Cause,
            Signature = message.Signature,
            CauseUnauthenticated = message.CauseUnauthenticated,
            DowntimeMs = (long?)IncidentAccount.DowntimeMs(message),
            DowntimeText = account.Downtime,
            EndingText = account.Ending,
            Active = message.ConditionActive,
        };
    }

    private static int AckingWitnesses(Incident incident) =>
        incident
            .Releases.Where(static release => release.Outcome == ReleaseOutcome.Acked)
            .DistinctBy(static release => release.Report.Witness)
            .Count();

    private static Level LevelOf(Incident incident) =>
        incident switch
        {
            { Condition: { IsActive: true } active } => ConditionRow.Of(active).Level,
            { IsOpen: false } => Level.Good,
            _ => incident.Kind.IsFatal() && !Shutdowns.StaysDown(incident) ? Level.Bad : Level.Weak,
        };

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

    // The page has a table of the acks that were not sent.
    private static StoryStep Step(TimelineStep step) =>
        new((long?)step.LogIndex, (long?)step.UnixMs, step.What, step.Text)
        {
            Routine = step.IsRoutine || step.What == "no ack",
        };

    private static AnswerView Answer(V1.ReleaseView release) =>
        new(
            (long)release.LogIndex,
            release.WitnessNodeName,
            EnumNames.ConsoleValue(release.Verdict),
            EnumNames.ConsoleValue(release.Outcome),
            release.Outcome switch
            {
                V1.ReleaseOutcome.Acked => Level.Good,
                V1.ReleaseOutcome.NobodyWaits => Level.Unknown,
                _ => Level.Bad,
            },
            release.HasLeftMs ? (long)release.LeftMs : null
        );

    private static HandlerOutcomeView Handler(V1.Incident message, string name) =>
        message.HandlerResults.FirstOrDefault(one => one.Handler == name) is { } result
            ? new(
                name,
                EnumNames.ConsoleValue(result.Outcome),
                result.Outcome == V1.HandlerOutcome.Done ? Level.Good : Level.Bad,
                result.Result.ToString(CultureInfo.InvariantCulture),
                result.Message
            )
            : new(name, "no answer yet", Level.Unknown, "", "");

    private static ToldView Told(V1.NoticeView notice) =>
        new(
            notice.Channel,
            EnumNames.ConsoleValue(notice.Moment),
            EnumNames.ConsoleValue(notice.Stage),
            notice.Stage switch
            {
                V1.NoticeStage.Sent => Level.Good,
                V1.NoticeStage.Failed or V1.NoticeStage.Unknown => Level.Bad,
                _ => Level.Unknown,
            },
            (int)notice.Attempt,
            notice.ByNodeName,
            notice.Detail
        );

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
            EnumNames.ConsoleValue(words.Id.Door),
            EnumNames.ConsoleValue(words.Kind),
            words.Id.High.ToString(CultureInfo.InvariantCulture),
            words.Id.Low.ToString(CultureInfo.InvariantCulture),
            words.VictimEid?.ToString(),
            words.VictimCna?.Value.ToString(CultureInfo.InvariantCulture),
            words.VictimNode is { } node ? status.Of(node) : null,
            words.VictimBoot == default ? "" : words.VictimBoot.Value.ToString("x32", CultureInfo.InvariantCulture),
            words.Tag,
            EnumNames.ConsoleValue(words.Waiter),
            words.WindowMs,
            report.AgeMs,
            report.LeftMs,
            Detail(words.Detail),
            status.Frames.TryGetValue(words.Id, out var links)
                ? [.. links.Select(link => new FrameCount(status.Of(link.Key.Peer), link.Key.Die.Value, link.Value))]
                : []
        );
    }

    /// <summary>What a kind tells beyond "it happened".</summary>
    private static string Detail(EventDetail? detail) =>
        detail switch
        {
            EventDetail.OutOfMemory memory => FormattableString.Invariant(
                $"NUMA nodes {string.Join(", ", memory.NumaNodes)}; {(memory.Sync ? "a task waits for pages" : "nobody waits")}; timeout {memory.TimeoutMs} ms"
            ),
            EventDetail.MemoryFault fault => FormattableString.Invariant(
                $"physical address 0x{fault.PhysicalAddress:x}; memory type {fault.MemoryType}; fault type {fault.RawType}"
            ),
            EventDetail.LinkChange link => FormattableString.Invariant(
                $"port {link.PortId} to CNA {link.Cna.Value} is {(link.Up ? "up" : "down")}"
            ),
            EventDetail.Text text => FreeText.Clip(text.Value),
            EventDetail.Unknown => "details need a newer rasd",
            _ => "",
        };
}
