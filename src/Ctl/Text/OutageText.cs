using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>Outages for people.</summary>
internal static class OutageText
{
    private const int WhyLengthMax = 60;
    private const int DetailsShownMax = 20;
    private const int PastShownMax = 5;

    public static void Write(Page page, ListOutagesReply reply, bool isFiltered)
    {
        if (reply.Outages.Count == 0)
        {
            page.Line(isFiltered ? "none of these nodes is out of service" : "no node is out of service");
            return;
        }

        var sheet = new Sheet("NODE", "SINCE", "WHY", "HOLDS", "SCHEDULER", "WAITS FOR", "OWNER", "TICKET", "DUE");
        foreach (var outage in reply.Outages)
        {
            var needsOwner = outage is { WaitsFor: OutageWait.Person, Owner: "" };
            sheet.Add(
                Printable.Of(outage.NodeName),
                Minute(outage.SinceUnixMs),
                Short(outage.Reason),
                string.Join(',', outage.Holds.Select(static hold => EnumNames.Word(hold.Kind)).Distinct()),
                Printable.Of(outage.SchedulerState),
                new Cell(EnumNames.Word(outage.WaitsFor), needsOwner ? Tone.Uneasy : Tone.Plain),
                Printable.Of(outage.Owner),
                Short(outage.Ticket),
                new Cell(Due(outage), outage.Overdue ? Tone.Bad : Tone.Plain)
            );
        }

        page.Table(sheet);
        var explained = reply
            .Outages.Where(static one => one.SchedulerDetail.Length > 0 || one.Holds is [{ Kind: HoldKind.Scheduler }])
            .ToList();
        foreach (var outage in explained.Take(DetailsShownMax))
        {
            page.Line(Printable.Of($"{outage.NodeName}: {Scheduler(outage)}"));
            if (outage.WayBack.Length > 0)
            {
                page.Line(Printable.Of($"  way back: {outage.WayBack}"));
            }
        }

        if (explained.Count > DetailsShownMax)
        {
            page.Line(
                $"for the scheduler's reasons of the other {explained.Count - DetailsShownMax}: rasctl nodes out HOSTLIST"
            );
        }

        var unowned = reply.Unowned > 0 ? $"; {reply.Unowned} waiting for a person without an owner" : "";
        page.Line(
            $"{NodesText.Counted(reply.Count, "node")} out of service{unowned}{(reply.Overdue > 0 ? $"; {reply.Overdue} overdue" : "")}"
        );
    }

    /// <summary>One node's present outage in full, and its latest earlier ones.</summary>
    /// <param name="outages">Newest first.</param>
    public static void WriteHistory(Page page, IReadOnlyList<OutageView> outages)
    {
        if (outages is [{ EndedUnixMs: 0 } current, ..])
        {
            page.Line();
            page.Line(
                Printable.Of($"out of service since {Minute(current.SinceUnixMs)}: {current.Reason}"),
                Tone.Uneasy
            );
            IEnumerable<(string Name, string Text)> rows =
            [
                ("waits for", EnumNames.Word(current.WaitsFor)),
                .. current.Holds.Select(static hold =>
                    ("hold", $"{EnumNames.Word(hold.Kind)} {hold.Incident}, {hold.Reason}")
                ),
                ("scheduler", Scheduler(current)),
                ("way back", current.WayBack),
                ("owner", current.Owner.Length > 0 ? current.Owner : "none"),
                ("ticket", current.Ticket),
                ("due", Due(current)),
                .. current.Notes.Select(static note => ("note", $"{Minute(note.UnixMs)} {TriageView.Describe(note)}")),
            ];
            foreach (var (name, text) in rows.Where(static row => row.Text.Length > 0))
            {
                page.Line(Printable.Of($"  {name, -17}{text}"));
            }
        }

        var sheet = new Sheet("OUTAGE", "SINCE", "LASTED", "WHY", "OWNER", "TICKET");
        foreach (var past in outages.Where(static one => one.EndedUnixMs > 0).Take(PastShownMax))
        {
            sheet.Add(
                $"{past.Id}",
                Minute(past.SinceUnixMs),
                Spans.OfMs(past.EndedUnixMs - Math.Min(past.SinceUnixMs, past.EndedUnixMs)),
                Short(past.Reason),
                Printable.Of(past.Owner),
                Short(past.Ticket)
            );
        }

        if (sheet.Rows.Count > 0)
        {
            page.Line();
            page.Table(sheet);
        }
    }

    private static string Scheduler(OutageView outage) =>
        outage.SchedulerDetail.Length > 0
            ? $"{outage.SchedulerState} ({outage.SchedulerDetail})"
            : outage.SchedulerState;

    private static string Due(OutageView outage) => Minute(outage.DueUnixMs) + (outage.Overdue ? " (overdue)" : "");

    private static string Minute(ulong unixMs) =>
        unixMs == 0 ? "" : $"{Spans.Second(unixMs).Split(':')[0]}:{unixMs / 60_000 % 60:00}Z";

    private static string Short(string text) =>
        Printable.Of(
            text.Length <= WhyLengthMax ? text : $"{string.Concat(text.EnumerateRunes().Take(WhyLengthMax - 3))}..."
        );
}
