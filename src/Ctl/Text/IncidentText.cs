using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>Incidents for people: as a table, and one in full.</summary>
internal sealed class IncidentText(Page page, NodeNames names)
{
    private const int ListedMessageMax = 120;

    /// <summary><c>open</c> or <c>closed: rebooted</c>.</summary>
    public static string StateOf(IncidentAccount account)
    {
        var by = account.Incident.ClosedBy.Length > 0 ? $" ({Printable.Of(account.Incident.ClosedBy)})" : "";
        return account.Incident is { State: IncidentState.Closed, Kind: not EventKind.Condition }
            ? $"closed: {account.Ending}{by}"
            : account.Ending;
    }

    /// <param name="job">The list is of this job's incidents, and says what happened to it.</param>
    public void WriteList(IReadOnlyCollection<Incident> incidents, string? job = null)
    {
        if (incidents.Count == 0)
        {
            page.Line("no incidents");
            return;
        }

        var sheet = new Sheet("ID", "NODE", "KIND", "STATE", "OPENED", "DOWN", "CAUSE");
        foreach (var incident in incidents)
        {
            var account = new IncidentAccount(incident, names.Of);
            var notes = (string[])
                [
                    job is null ? "" : FateOf(incident, job),
                    incident.Drill ? "drill" : "",
                    incident is { Drill: true, Verdict: Verdict.Handled } ? "handled" : "",
                    incident.Verdict == Verdict.Failed ? "handler failed" : "",
                    incident.FoundAtBoot ? "found at boot" : "",
                    incident.Held ? "held" : "",
                    incident.Dumping ? "dumping" : "",
                    incident.Owner.Length > 0 ? $"taken by {Printable.Of(incident.Owner)}" : "",
                    NoteCount(incident),
                    TriageView.StateOf(incident.Issue, incident.KnownIssue),
                    Excerpt(incident.Cause.Length > 0 ? incident.Cause : incident.Message),
                    incident is { CauseUnauthenticated: true, UnauthenticatedPanic: false } ? "unauthenticated" : "",
                ];
            sheet.Add(
                $"{incident.Id}",
                Printable.Of(account.Victim),
                incident.UnauthenticatedPanic ? IncidentAccount.UnauthenticatedKind : EnumNames.Text(incident.Kind),
                new Cell(StateOf(account), ToneOf(incident)),
                incident.HasOpenedUnixMs ? Spans.Second(incident.OpenedUnixMs) : "",
                IncidentAccount.DowntimeMs(incident) is { } ms ? Spans.OfMs(ms) : "",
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
        var account = new IncidentAccount(incident, names.Of);
        page.Line($"incident {incident.Id}: {Printable.Of(account.Title)}, {StateOf(account)}");
        new IncidentBrief(page, names, incident).Write(frames, account.Downtime);
        page.Line();
        var opened = incident.HasOpenedUnixMs ? Spans.Time(incident.OpenedUnixMs) : "time not recorded";
        Step(
            "opened",
            IsDetailed ? $"{opened}, in term {incident.OpenedTerm}; boot {BootOf(incident)}" : opened,
            incident.Id
        );
        WriteTimeline(account);
        if (incident.State != IncidentState.Closed)
        {
            var until = incident.Drill ? "the drill ends by itself" : $"{account.Victim} rejoins";
            Step("open", $"until {until}; to close it now: rasctl events close {incident.Id}");
        }

        List<(string What, string Text)> rows =
        [
            .. Handlers(incident).Select(text => ("handler", text)),
            .. incident.Notices.Select(notification => ("notify", Notification(notification))),
            .. incident.Missing.Select(missing => ("missing", $"{missing.Type.Replace('-', ' ')}: {missing.Hint}")),
        ];
        if (rows.Count > 0)
        {
            page.Line();
            rows.ForEach(row => Step(row.What, row.Text));
        }
    }

    public static Tone ToneOf(Incident incident) =>
        incident switch
        {
            { ConditionActive: true, Condition.Severity: ConditionSeverity.Critical } => Tone.Bad,
            { ConditionActive: true, Condition.Severity: ConditionSeverity.Warning } => Tone.Uneasy,
            { State: IncidentState.Open, Drill: false } => Tone.Bad,
            _ => Tone.Plain,
        };

    private static string NoteCount(Incident incident) =>
        incident.Notes.Count(static note => note.Kind == NoteKind.Note) switch
        {
            0 => "",
            1 => "1 note",
            var count => $"{count} notes",
        };

    private static string FateOf(Incident incident, string job) =>
        incident.Kind == EventKind.OutOfMemory ? "killed"
        : WorkloadView.IsRunning(incident.Workloads, job) ? "was running on the crashing CPU"
        : WorkloadView.WasOnlyOnNode(incident.Workloads, job) ? "was on the node"
        : "lost with the node";

    private static string Excerpt(string message)
    {
        if (message.Length > ListedMessageMax)
        {
            var length = char.IsLowSurrogate(message[ListedMessageMax]) ? ListedMessageMax - 1 : ListedMessageMax;
            message = $"{message[..length]}...";
        }

        return message.Length > 0 ? $"\"{Printable.Of(message)}\"" : "";
    }

    private void WriteTimeline(IncidentAccount account)
    {
        var incident = account.Incident;
        var steps = IncidentTimeline.Of(account).FindAll(step => IsDetailed || !step.IsRoutine);
        foreach (var step in steps)
        {
            var isDelivery = step.Label is "report" or "ack";
            var time = !isDelivery && step.UnixMs is { } unixMs ? $", {Spans.Time(unixMs)}" : "";
            Step(step.Label, step.Text + time, step.LogIndex ?? 0);

            var shown = steps.FindAll(other => other.Label == step.Label);
            var more = (step.Label == "report" ? incident.ReportCount : incident.ReleaseCount) - shown.Count;
            if (isDelivery && more > 0 && ReferenceEquals(step, shown[^1]))
            {
                Step("", $"{more} more ({(IsDetailed ? "counted, not stored" : "events show --details lists them")})");
            }

            if (IsDetailed && step.Label == "contact" && incident.Silence is { } silence)
            {
                foreach (var observer in silence.Sights.GroupBy(contact => names.Of(contact.By, contact.ByNodeName)))
                {
                    Step("", $"{observer.Key}: {string.Join("; ", observer.Select(Contact))}");
                }
            }
        }
    }

    private List<string> Handlers(Incident incident)
    {
        var answered = incident.HandlerResults.Select(result => result.Handler);
        var when = incident.Verdict == Verdict.Unspecified ? "yet" : "recorded";
        var isNone = IsDetailed && incident.Handlers.Count + incident.HeldHandlers.Count == 0;
        return
        [
            .. incident.HandlerResults.Select(result => IncidentAccount.Of(result)),
            .. incident.Handlers.Except(answered).Select(waiting => $"{waiting}: no answer {when}"),
            .. incident.HeldHandlers.Select(held => $"{held}: not started"),
            .. Enumerable.Repeat("none registered for this kind", isNone ? 1 : 0),
        ];
    }

    /// <summary><c>rail 0 1.1 s before</c>, or <c>rail 1 never</c>.</summary>
    private static string Contact(SightView contact)
    {
        var when = contact.HasAgoMs ? $"{Spans.OfMs(contact.AgoMs)} before" : "never";
        return $"rail {contact.Die} {when}{(contact.Refused ? ", connection refused" : "")}";
    }

    /// <summary><c>pager, opened: sent by n02, HTTP 200, 1 try</c>.</summary>
    private static string Notification(NoticeView notification)
    {
        var by = notification.ByNodeName.Length > 0 ? $" by {notification.ByNodeName}" : "";
        var attempt = notification.Attempt > 1 ? $", attempt {notification.Attempt}" : "";
        var detail = notification.Detail.Length > 0 ? $", {notification.Detail}" : "";
        return $"{notification.Channel}, {EnumNames.Text(notification.Moment)}: {EnumNames.Text(notification.Stage)}{by}{attempt}{detail}";
    }

    private static string BootOf(Incident incident)
    {
        var boot = incident.Life is { Boot.Length: > 0 } bootIdentity
            ? $"ID {Printable.Of(bootIdentity.Boot)}"
            : "ID unknown";
        var tag = incident.Life is { Tag: > 0 } tagged ? $", counter {tagged.Tag}" : "";
        return $"{boot}{tag}{(incident.Claim > 0 ? $"; earlier incidents in this boot: {incident.Claim}" : "")}";
    }

    private void Step(string what, string text, ulong logIndex = 0)
    {
        var index = logIndex > 0 ? $"#{logIndex}" : "";
        page.Line(Printable.Of($"  {what, -8}  {(IsDetailed ? $"{index, -6}  " : "")}{text}").TrimEnd());
    }
}
