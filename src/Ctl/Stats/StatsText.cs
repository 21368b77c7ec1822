using System.Globalization;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Stats;

/// <summary>The statistics for a terminal.</summary>
internal static class StatsText
{
    public static void Write(Page page, StatsReport report, bool isOnlyOutages = false)
    {
        var history =
            report.HistoryFromUnixMs > 0
                ? $"the history of {Printable.Of(report.Server)} begins {Time(report.HistoryFromUnixMs)}"
                : $"{Printable.Of(report.Server)} has no history yet";
        if (report.NodeCount == 0)
        {
            page.Line($"no data for these nodes and this period; {history}");
            return;
        }

        page.Line($"period:        {Time(report.FromUnixMs)} to {Time(report.UntilUnixMs)}; {history}");
        // A server of release 0.5.0 does not count outages.
        if (report.OutageTotal is { } total)
        {
            var repair = total.Repaired > 0 ? $"; median time to repair {Span(total.RepairMedianMs)}" : "";
            page.Line(
                $"in service:    {Percent(StatsTables.InService(total))}; {NodesText.Counted((uint)total.Outages, "outage")}, {Hours(StatsTables.LostMs(total))} node-hours lost{repair}"
            );
        }

        if (isOnlyOutages)
        {
            WriteTables(page, Outages(report));
            return;
        }

        page.Line(
            $"failures:      {report.Failures} on {report.FailedNodes} of {report.NodeCount} nodes (panic: {report.Panics}, unresponsive: {report.Failures - report.Panics})"
        );
        page.Line(
            $"rate:          {Rate(report.Failures, report.NodeDays)} per node-day, in {Number(report.NodeDays)} node-days"
        );
        page.Line(
            $"kernel uptime: {Percent(report.NodeDays, report.DowntimeMs)}, {Span(report.DowntimeMs)} of downtime"
        );
        if (report.Recovered > 0)
        {
            page.Line(
                $"recovery:      median {Span(report.RecoveryMedianMs)}, p90 {Span(report.RecoveryP90Ms)}; {report.Recovered} of {report.Failures} recovered"
            );
        }

        if (report.LostJobs > 0)
        {
            page.Line($"lost jobs:     {report.LostJobs}");
        }

        page.Line(
            $"not counted:   planned reboots ({report.Planned}), interruptions without a reboot ({report.Interruptions}), drills"
        );
        if (report.Failures > 0)
        {
            var hours = report.IntervalMs / TimeSpan.MillisecondsPerHour;
            var label =
                hours < 24 ? $"per {hours} h:"
                : hours == 24 ? "per day:"
                : $"per {hours / 24} d:";
            page.Line($"{label, -15}{string.Join(' ', report.Intervals.Select(static interval => interval.Failures))}");
        }

        WriteTables(
            page,
            Outages(report),
            Nodes(report),
            Groups("KERNEL", report.Kernels),
            Groups("MODEL", report.Models),
            Signatures(report)
        );
    }

    private static void WriteTables(Page page, params Sheet[] sheets)
    {
        foreach (var sheet in sheets.Where(static sheet => sheet.Rows.Count > 0))
        {
            page.Line();
            page.Table(sheet);
        }
    }

    /// <summary>The last five columns split the node-hours by what was waited for.</summary>
    private static Sheet Outages(StatsReport report)
    {
        var sheet = new Sheet(
            Printable.Of(report.OutagesBy.ToUpperInvariant()),
            "OUTAGES",
            "NODE-HOURS",
            "IN SERVICE",
            "MEDIAN REPAIR",
            "JOBS",
            "REBOOT",
            "TEST",
            "BUDGET",
            "PERSON"
        );
        foreach (var row in report.Outages)
        {
            sheet.Add(
                Printable.Of(row.Name.Length > 0 ? row.Name : "(none)"),
                $"{row.Outages}",
                Hours(StatsTables.LostMs(row)),
                Percent(StatsTables.InService(row)),
                row.Repaired > 0 ? Span(row.RepairMedianMs) : "",
                Hours(row.JobsMs),
                Hours(row.RebootMs),
                Hours(row.TestMs),
                Hours(row.BudgetMs),
                Hours(row.PersonMs)
            );
        }

        return sheet;
    }

    private static string Hours(long ms) =>
        ms is > 0 and < 36_000 ? "<0.01" : StatsTables.Hours(ms).ToString("0.##", CultureInfo.InvariantCulture);

    private static Sheet Nodes(StatsReport report)
    {
        var sheet = new Sheet("NODE", "FAILURES", "PER NODE-DAY", "DOWNTIME", "UPTIME", "LAST FAILURE");
        foreach (var row in report.Nodes)
        {
            sheet.Add(
                Name(row.Name, row.Outlier),
                $"{row.Failures}",
                Rate(row.Failures, row.NodeDays),
                Span(row.DowntimeMs),
                Percent(row.NodeDays, row.DowntimeMs),
                Time(row.LastFailureUnixMs)
            );
        }

        return sheet;
    }

    private static Sheet Groups(string heading, IEnumerable<GroupStats> rows)
    {
        var sheet = new Sheet(heading, "FAILURES", "NODE-DAYS", "PER NODE-DAY", "NODES FAILED", "WORST NODE");
        foreach (var row in rows)
        {
            sheet.Add(
                Name(row.Name, row.Outlier),
                $"{row.Failures}",
                Number(row.NodeDays),
                Rate(row.Failures, row.NodeDays),
                $"{row.FailedNodes} of {row.Nodes}",
                row.Failures > 0 ? $"{Printable.Of(row.WorstNode)} ({row.WorstNodeFailures})" : ""
            );
        }

        return sheet;
    }

    private static Sheet Signatures(StatsReport report)
    {
        var sheet = new Sheet("SIGNATURE", "FAILURES", "NODES", "FIRST SEEN", "LAST SEEN", "CAUSE");
        foreach (var row in report.Signatures)
        {
            sheet.Add(
                Printable.Of(row.Signature),
                $"{row.Failures}",
                $"{row.Nodes}",
                Time(row.FirstSeenUnixMs),
                Time(row.LastSeenUnixMs),
                IssueText.WithCause(row.Cause, row.KnownIssueState, row.KnownIssue)
            );
        }

        return sheet;
    }

    private static Cell Name(string name, bool isOutlier) =>
        isOutlier
            ? new Cell($"{Printable.Of(name)} (outlier)", Tone.Bad)
            : Printable.Of(name.Length > 0 ? name : "unknown");

    private static string Span(long ms) => Spans.OfMs((ulong)ms);

    private static string Time(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture);

    private static string Rate(int failures, double nodeDays) =>
        StatsTables.Rate(failures, nodeDays) is { } rate ? Number(rate) : "-";

    /// <summary>At least three significant digits, and no exponent.</summary>
    private static string Number(double value) =>
        value.ToString(
            $"F{(value > 0 ? Math.Clamp(2 - (int)Math.Floor(Math.Log10(value)), 0, 12) : 0)}",
            CultureInfo.InvariantCulture
        );

    private static string Percent(double nodeDays, long downtimeMs) =>
        Percent(StatsTables.Availability(nodeDays, downtimeMs));

    /// <summary>Rounded down, so that only no loss at all shows as 100%.</summary>
    private static string Percent(double? ratio) =>
        ratio is { } share
            ? string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(share * 100_000) / 1000}%")
            : "-";
}
