using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary>The doctor's report: a verdict per node, then the findings. Nodes with the same finding share it.</summary>
internal static class DoctorText
{
    private const string Indent = "              ";

    public static void Write(Page page, IReadOnlyList<NodeReport> reports, bool showAll)
    {
        // Worst first, because monitoring systems often show only the first line.
        foreach (var report in reports.OrderByDescending(report => report.Status))
        {
            var verdict = report.Status switch
            {
                CheckStatus.Fail => "NOT READY",
                CheckStatus.Unknown => "UNKNOWN",
                CheckStatus.Warn => "READY with warnings",
                _ => "READY",
            };
            var counts = report
                .Checks.CountBy(check => check.Status)
                .OrderByDescending(count => count.Key)
                .Select(count => $"{count.Value} {count.Key.Name()}");
            page.Line(
                Printable.Of(
                    $"{report.Node}: {verdict} ({(report.Error.Length > 0 ? report.Error : string.Join(", ", counts))})"
                ),
                ToneOf(report.Status)
            );
        }

        var findings = reports
            .SelectMany(report => report.Checks, (report, check) => (report.Node, Check: check))
            .Where(found => showAll || found.Check.Status > CheckStatus.Ok)
            .GroupBy(found => found.Check, found => found.Node)
            .OrderByDescending(nodes => nodes.Key.Status)
            .ThenBy(nodes => nodes.Key.Id, StringComparer.Ordinal)
            .ToList();
        if (findings.Count > 0)
        {
            page.Line();
        }

        foreach (var nodes in findings)
        {
            var check = nodes.Key;
            var where =
                reports.Count == 1 ? ""
                : nodes.Count() == reports.Count ? " (all nodes)"
                : $" ({string.Join(", ", nodes)})";
            page.Line(
                Printable.Of($"{check.Status.Name(), -7} {check.Id}  {check.Title}{where}: {check.Seen}"),
                ToneOf(check.Status)
            );
            if (check.Fix.Length > 0)
            {
                page.Line($"{Indent}fix: {Printable.Of(check.Fix)}");
            }
        }
    }

    private static Tone ToneOf(CheckStatus status) =>
        status switch
        {
            CheckStatus.Fail => Tone.Bad,
            CheckStatus.Unknown or CheckStatus.Warn => Tone.Uneasy,
            CheckStatus.Ok => Tone.Good,
            _ => Tone.Quiet,
        };
}
