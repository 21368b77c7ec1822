using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>Incidents for people: as a table, and one in full.</summary>
internal sealed class IncidentText(Page page, NodeNames names)
{
    private const int ListedMessageMax = 120;

    private readonly IncidentWords words = new(names);

    public void WriteList(IReadOnlyCollection<Incident> incidents)
    {
        if (incidents.Count == 0)
        {
            page.Line("no incidents");
            return;
        }

        var sheet = new Sheet("ID", "NODE", "KIND", "STATE", "OPENED", "DOWN", "CAUSE");
        foreach (var incident in incidents)
        {
            var notes = (string[])
                [
                    incident.Drill ? "drill" : "",
                    incident is { Drill: true, Verdict: Verdict.Handled } ? "handled" : "",
                    incident.Verdict == Verdict.Failed ? "handler failed" : "",
                    incident.FoundAtBoot ? "found at boot" : "",
                    incident.Held ? "held" : "",
                    incident.Dumping ? "dumping" : "",
                    Excerpt(incident.Cause.Length > 0 ? incident.Cause : incident.Message),
                    incident.CauseUnauthenticated ? "unauthenticated" : "",
                ];
            sheet.Add(
                $"{incident.Id}",
                words.VictimOf(incident),
                Words.Plain(Words.Of(incident.Kind)),
                new Cell(IncidentWords.StateOf(incident), IncidentWords.ToneOf(incident)),
                incident.HasOpenedUnixMs ? Spans.Second(incident.OpenedUnixMs) : "",
                IncidentBrief.DowntimeMs(incident) is { } ms ? Spans.OfMs(ms) : "",
                string.Join(", ", notes.Where(note => note.Length > 0))
            );
        }

        page.Table(sheet);
    }

    /// <summary>Also print every report and ack, the boot ID and the log indexes.</summary>
    public bool IsDetailed { get; init; }

    /// <summary>The answer first, then the timeline.</summary>
    public void WriteOne(Incident incident, params IEnumerable<string> frames)
    {
        page.Line($"incident {incident.Id}: {words.TitleOf(incident)}, {IncidentWords.StateOf(incident)}");
        new IncidentBrief(page, names, incident).Write(frames);
        page.Line();
        var opened = incident.HasOpenedUnixMs ? Spans.Time(incident.OpenedUnixMs) : "time not recorded";
        Step(
            "opened",
            IsDetailed ? $"{opened}, in term {incident.OpenedTerm}; boot {LifeOf(incident)}" : opened,
            incident.Id
        );
        if (incident.FoundAtBoot)
        {
            Step("", "recorded after the node had booted again; no handlers ran");
        }
        else if (incident.Reports.Count == 0 && incident.Kind != EventKind.Condition)
        {
            Step("", "no report received; the master declared the node unresponsive");
        }

        WriteFolded(
            "report",
            incident.ReportCount,
            from report in IsDetailed ? incident.Reports : incident.Reports.DistinctBy(one => (one.Door, one.Kind))
            select (words.Of(report), report.LogIndex)
        );
        WriteHandlers(incident);
        if (incident.Verdict != Verdict.Unspecified && (IsDetailed || incident.Verdict != Verdict.Recorded))
        {
            Step("verdict", IncidentWords.AnswerOf(incident.Verdict, incident.Result));
        }

        WriteFolded(
            "ack",
            incident.ReleaseCount,
            from release in IsDetailed ? incident.Releases : incident.Releases.DistinctBy(one => one.Outcome)
            where IsDetailed || release.Outcome != ReleaseOutcome.NobodyWaits
            select (words.Of(release), release.LogIndex)
        );
        WriteSilence(incident);
        WriteNotices(incident);
        var afterClose = incident.Attachments.ToLookup(one =>
            incident.HasClosedUnixMs && one.UnixMs > incident.ClosedUnixMs
        );
        WriteAttachments(afterClose[false]);
        if (incident.Kind != EventKind.Condition)
        {
            WriteEnd(incident);
        }

        WriteAttachments(afterClose[true]);
        foreach (var missing in incident.Missing)
        {
            Step("missing", Printable.Of($"{missing.Type.Replace('-', ' ')}: {missing.Hint}"));
        }
    }

    private void WriteFolded(string what, uint total, IEnumerable<(string Text, ulong LogIndex)> shown)
    {
        var rows = shown.ToList();
        rows.ForEach(row => Step(what, row.Text, row.LogIndex));
        if (rows.Count > 0 && total > rows.Count)
        {
            Step(
                "",
                $"{total - rows.Count} more ({(IsDetailed ? "counted, not stored" : "events show --details lists them")})"
            );
        }
    }

    private void WriteAttachments(IEnumerable<Attachment> attachments)
    {
        foreach (var (what, text) in attachments.Select(EvidenceText.Step))
        {
            Step(what, text);
        }
    }

    private static string Excerpt(string message)
    {
        if (message.Length > ListedMessageMax)
        {
            var length = char.IsLowSurrogate(message[ListedMessageMax]) ? ListedMessageMax - 1 : ListedMessageMax;
            message = $"{message[..length]}...";
        }

        return message.Length > 0 ? $"\"{Printable.Of(message)}\"" : "";
    }

    private void WriteSilence(Incident incident)
    {
        if (incident.Silence is not { } silence)
        {
            return;
        }

        Step("contact", IncidentWords.LastOf(silence, names), silence.LogIndex);
        if (!IsDetailed)
        {
            return;
        }

        foreach (var observer in silence.Sights.GroupBy(sight => names.Of(sight.By, sight.ByNodeName)))
        {
            Step("", $"{Printable.Of(observer.Key)}: {string.Join("; ", observer.Select(IncidentWords.Of))}");
        }

        var asked = string.Join(", ", silence.AskedNodeNames.Select(Printable.Of));
        Step("", asked.Length == 0 ? "no peer was available to probe it" : $"no reply to probes through {asked}");
    }

    private void WriteHandlers(Incident incident)
    {
        var answered = incident.HandlerResults.Select(result => result.Handler).ToHashSet(StringComparer.Ordinal);
        foreach (var result in incident.HandlerResults)
        {
            Step("handler", IncidentWords.Of(result));
        }

        foreach (var waiting in incident.Handlers.Where(handler => !answered.Contains(handler)))
        {
            Step(
                "handler",
                $"{Printable.Of(waiting)}: no answer {(incident.Verdict == Verdict.Unspecified ? "yet" : "recorded")}"
            );
        }

        if (incident.Held)
        {
            Step(
                "held",
                $"many nodes became unresponsive together; to act on this one: rasctl events release {incident.Id}"
            );
        }

        foreach (var held in incident.HeldHandlers)
        {
            Step("handler", $"{Printable.Of(held)}: not started");
        }

        if (IsDetailed && incident.Handlers.Count + incident.HeldHandlers.Count == 0)
        {
            Step("handler", "none registered for this kind");
        }
    }

    private void WriteNotices(Incident incident)
    {
        foreach (var notice in incident.Notices)
        {
            Step(
                "notify",
                $"{Printable.Of(notice.Channel)}, {Words.Plain(Words.Of(notice.Moment))}: {IncidentWords.Of(notice)}"
            );
        }
    }

    private void WriteEnd(Incident incident)
    {
        if (incident.State != IncidentState.Closed)
        {
            Step(
                "open",
                $"until {(incident.Drill ? "the drill ends by itself" : $"{words.VictimOf(incident)} rejoins")}; to close it now: rasctl events close {incident.Id}"
            );
            return;
        }

        var why = incident.CloseReason switch
        {
            CloseReason.Rebooted => $"{words.VictimOf(incident)} rejoined after a reboot",
            CloseReason.Cancelled => $"{words.VictimOf(incident)} cancelled the event",
            CloseReason.Contradicted when incident.Drill => "the drill finished",
            CloseReason.Contradicted => $"{words.VictimOf(incident)} was still running long after the window ended",
            CloseReason.Operator => $"by an operator: {Printable.Of(incident.ClosedBy)}",
            CloseReason.Noted => "informational event, closed automatically",
            CloseReason.HeardAgain => $"{words.VictimOf(incident)} responded again without a reboot",
            _ => Words.Plain(Words.Of(incident.CloseReason)),
        };
        var closed = incident.HasClosedUnixMs ? $", {Spans.Time(incident.ClosedUnixMs)}" : "";
        Step("closed", $"{why}{closed}", incident.ClosedIndex);
    }

    private static string LifeOf(Incident incident)
    {
        var boot = incident.Life is { Boot.Length: > 0 } life ? $"ID {Printable.Of(life.Boot)}" : "ID unknown";
        var tag = incident.Life is { Tag: > 0 } tagged ? $", counter {tagged.Tag}" : "";
        return $"{boot}{tag}{(incident.Claim > 0 ? $"; earlier incidents in this boot: {incident.Claim}" : "")}";
    }

    private void Step(string what, string text, ulong logIndex = 0)
    {
        var index = logIndex > 0 ? $"#{logIndex}" : "";
        page.Line($"  {what, -8}  {(IsDetailed ? $"{index, -6}  " : "")}{text}".TrimEnd());
    }
}
