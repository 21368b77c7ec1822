using System.Globalization;
using ClusterRas.Views;
using ClusterRas.Wire.V1;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.Text;

/// <summary>The head of <c>events show</c>, in the order of the console: cause, frames, kernel, downtime, dump, recurrence, next step.</summary>
internal sealed class IncidentBrief(Page page, NodeNames names, Incident incident)
{
    public void Write(IEnumerable<string> frames, string downtime)
    {
        WriteCause();
        Rows("frames", frames);
        foreach (var (label, text) in WorkloadView.Lines(incident.Workloads, incident.Kind == EventKind.OutOfMemory))
        {
            Rows(label, text);
        }

        WriteBoot();
        Rows("downtime", Dated(downtime));
        Rows("dump", OfType(AttachmentTypes.Dump).Select(Dump));
        Rows("dumping", incident.Dumping ? "yes; a reset now would lose the dump" : "");
        Rows("signature", incident.Signature + Recurrence(), Shared());
        Rows("next", incident.NextStep, incident.NextCommand);
        Rows("owner", incident.Owner);
        Rows("notes", incident.Notes.Select(static note => $"{Spans.Second(note.UnixMs)} {TriageView.Describe(note)}"));
        Rows("before", incident.PrecedingConditions.Select(Preceding));
    }

    private static string Joined(params string[] parts) =>
        string.Join(", ", parts.Where(static part => part.Length > 0));

    private static string Preceding(ConditionView view)
    {
        var one = view.Condition ?? new();
        var what = Joined(
            $"{EnumNames.Word(one.Severity)} {one.Type} {one.Subject}".TrimEnd(),
            one.Count > 1 ? $"{one.Count} times" : "",
            view.HasSinceUnixMs ? $"since {Spans.Time(view.SinceUnixMs)}" : ""
        );
        return $"{what} (incident {view.Incident}): {one.Reason}";
    }

    private void WriteCause()
    {
        var cause = incident.Cause;
        var origin = incident.CauseSource is "" or "report"
            ? ""
            : $" ({IncidentTimeline.Origin(incident.CauseSource, incident.CauseUnauthenticated)})";
        var needsCause = incident is { Kind: EventKind.Panic or EventKind.Silent, Drill: false };
        Rows("cause", cause.Length == 0 && needsCause ? "unknown" : cause + origin);
        Rows("message", IsNew(incident.Message) ? incident.Message : "");
        Rows(
            "also",
            incident
                .Attachments.Where(one => IsNew(one.Cause))
                .DistinctBy(static one => one.Cause)
                .Select(static one => $"{one.Cause} ({IncidentTimeline.Origin(one.Source, one.Unauthenticated)})")
        );
        Rows(
            "known",
            incident.KnownIssue,
            incident.Issue?.Details.Link ?? "",
            incident.Issue is { } issue ? TriageView.Standing(issue) : ""
        );

        bool IsNew(string text) => !cause.Contains(text, StringComparison.Ordinal);
    }

    private void WriteBoot()
    {
        var boot = incident.BootDetails ?? new();
        var flags = BootDetailsJson.FlagsOf(boot);
        var uptime = boot.HasUptimeMs ? $"up {Spans.OfMs(boot.UptimeMs)}" : "";
        Rows("kernel", Joined(boot.Kernel, flags.Length > 0 ? $"tainted {flags}" : "", uptime));
        Rows("machine", Joined(boot.Model, boot.Firmware.Length > 0 ? $"firmware {boot.Firmware}" : ""));
    }

    private string Dated(string downtime) =>
        incident switch
        {
            _ when IncidentAccount.DowntimeMs(incident) is not null =>
                $"{downtime}, from {Spans.Time(incident.OpenedUnixMs)}",
            { State: IncidentState.Open, HasOpenedUnixMs: true } when downtime.Length > 0 =>
                $"since {Spans.Time(incident.OpenedUnixMs)}, {downtime}",
            _ => downtime,
        };

    private IEnumerable<Attachment> OfType(string type) => incident.Attachments.Where(one => one.Type == type);

    private string Dump(Attachment dump) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{dump.State}: {names.Of(dump.Collector, dump.Collector == incident.Victim ? incident.VictimNodeName : "")}:{dump.Location}, {dump.Size:N0} bytes"
        );

    private string Shared() => incident.SameCrash is { } group ? EvidenceView.Shared(group.Kernel, group.Model) : "";

    private string Recurrence()
    {
        if (incident.SameCrash is not { Count: > 1 } group)
        {
            return incident.SameCrash is null ? "" : ", no other incident has it";
        }

        var where =
            group.NodeNames.Count > 1
                ? $"on {group.NodeNames.Count} nodes ({NodeNames.Join(", ", group.NodeNames)})"
                : $"{group.Count} times on this node";
        return $", same crash {where}: incidents {string.Join(", ", group.Incidents)}{(group.Count > group.Incidents.Count ? ", ..." : "")}";
    }

    private void Rows(string name, params IEnumerable<string> lines)
    {
        foreach (var (at, line) in lines.Where(static line => line.Length > 0).Index())
        {
            page.Line(Printable.Of($"  {(at == 0 ? name : ""), -10}{line}"));
        }
    }
}
