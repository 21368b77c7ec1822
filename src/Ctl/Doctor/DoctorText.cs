using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary>The doctor's report: a verdict per node, then the findings. Nodes with the same finding share it.</summary>
internal static class DoctorText
{
    private const string Indent = "              ";

    private static readonly string[] Fixable =
    [
        "KD01",
        "KD03",
        "KD04",
        "KD06",
        "KD20",
        "KD23",
        "KD24",
        "KD25",
        "KD26",
        "KD30",
        "KD39",
    ];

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
            var agents = report.Agents is { Count: > 1 and var size } ? $"{size} agents; " : "";
            var age = report.Agents is { AgeSeconds: >= 60 and var seconds } ? $"; checked {seconds / 60} min ago" : "";
            page.Line(
                Printable.Of(
                    $"{report.Node}: {verdict} ({agents}{(report.Error.Length > 0 ? report.Error : string.Join(", ", counts))}{age})"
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

        var causes = findings.ToDictionary(nodes => nodes, nodes => showAll ? nodes : CauseOf(nodes, findings));
        var shown = findings.Where(nodes => causes[nodes] == nodes);
        foreach (
            var group in shown.GroupBy(nodes => showAll ? nodes : (object)(nodes.Key.Fix, string.Join(' ', nodes)))
        )
        {
            foreach (var nodes in group)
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
                if (findings.FindAll(other => other != nodes && causes[other] == nodes) is [_, ..] effects)
                {
                    page.Line(
                        Printable.Of(
                            $"{Indent}also causes: {string.Join(", ", effects.Select(effect => $"{effect.Key.Id} {effect.Key.Title}"))}"
                        )
                    );
                }
            }

            if (group.First().Key.Fix is [_, ..] fix)
            {
                page.Line($"{Indent}fix: {Printable.Of(fix)}");
            }
        }

        var failed = findings
            .Select(nodes => nodes.Key)
            .Where(check => check.Status is CheckStatus.Warn or CheckStatus.Fail);
        if (Fixable.Intersect(failed.Select(check => check.Id)).ToList() is [_, ..] fixable)
        {
            page.Line();
            page.Line(
                $"To correct {string.Join(", ", fixable)} with at most one reboot, run on the node: rasctl doctor --fix"
            );
        }
    }

    /// <summary>Follows "see KD01" to a finding that is at least as bad on the same nodes.</summary>
    private static IGrouping<CheckResult, string> CauseOf(
        IGrouping<CheckResult, string> finding,
        List<IGrouping<CheckResult, string>> all
    )
    {
        // Each step leaves a finding out, so references in a circle end too.
        var rest = all.FindAll(other => other != finding);
        var cause = rest.Find(other =>
            finding.Key.Fix == $"see {other.Key.Id}"
            && other.Key.Status >= finding.Key.Status
            && !finding.Except(other).Any()
        );
        var root = cause is null ? finding : CauseOf(cause, rest);
        return
            root != finding
            && root.Key.Fix.StartsWith("see ", StringComparison.Ordinal)
            && all.Exists(other => root.Key.Fix == $"see {other.Key.Id}")
            ? finding
            : root;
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
