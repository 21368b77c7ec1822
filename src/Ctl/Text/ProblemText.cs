using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Text;

/// <summary>Prints topology problems. The first line of each is enough to fix it.</summary>
internal static class ProblemText
{
    public static void Write(Page page, IReadOnlyList<LoadedTopology> topologies)
    {
        foreach (var topology in topologies)
        {
            foreach (var problem in topology.Reading.All)
            {
                Write(page, problem);
            }
        }

        foreach (var topology in topologies)
        {
            var files =
                topology.Paths.Length == 1
                    ? topology.Paths[0]
                    : $"{topology.Paths[0]} and {topology.Paths.Length - 1} more";
            page.Line($"{Printable.Of(files)}: {Verdict(topology.Reading)}", ToneOf(WorstOf(topology.Reading)));
        }
    }

    /// <summary>Prints one problem and the reason for its rule.</summary>
    public static void Write(Page page, TopologyProblem problem)
    {
        page.Line(problem.ToString(), ToneOf(problem.Severity));
        page.Line($"    why: {problem.Why}", Tone.Quiet);
    }

    /// <summary>How many there are of each kind: "1 error, 2 notes".</summary>
    public static string Counted(IEnumerable<TopologyProblem> problems) =>
        string.Join(
            ", ",
            problems
                .GroupBy(problem => problem.Severity)
                .OrderByDescending(group => group.Key)
                .Select(group => Counted(group.Count(), TopologyRule.WordOf(group.Key)))
        );

    /// <summary>The highest severity in a file; null if it has no problems.</summary>
    public static TopologySeverity? WorstOf(TopologyReading reading) =>
        reading.All.IsEmpty ? null : reading.All.Max(problem => problem.Severity);

    private static string Verdict(TopologyReading reading)
    {
        var text = Counted(reading.All);
        if (reading is TopologyReading.Accepted { Topology: var topology })
        {
            var what = $"cluster {topology.Cluster}, {topology.Size}, digest {topology.Digest.ToString()[..12]}";
            return WorstOf(reading) switch
            {
                null => $"clean ({what})",
                TopologySeverity.Note => $"clean, {text} ({what})",
                _ => $"{text} ({what})",
            };
        }

        return WorstOf(reading) == TopologySeverity.Unusable ? "unusable" : text;
    }

    private static string Counted(int count, string word) => $"{count} {word}{(count == 1 ? "" : "s")}";

    public static Tone ToneOf(TopologySeverity? severity) =>
        severity switch
        {
            null => Tone.Good,
            TopologySeverity.Note => Tone.Plain,
            TopologySeverity.Warning => Tone.Uneasy,
            _ => Tone.Bad,
        };
}
