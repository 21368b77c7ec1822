using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl topology check prints.</summary>
internal sealed record TopologyCheckJson(
    string Verdict,
    IEnumerable<CheckedTopologyJson> Maps,
    IEnumerable<FileProblemJson> Problems
) : ICtlReply
{
    public static TopologyCheckJson Of(IReadOnlyList<LoadedTopology> topologies)
    {
        var all = topologies.SelectMany(topology => topology.Reading.All).ToList();
        return new(
            VerdictOf(all.Count == 0 ? null : all.Max(problem => problem.Severity)),
            topologies.Select(CheckedTopologyJson.Of),
            all.Select(FileProblemJson.Of)
        );
    }

    public static string VerdictOf(TopologySeverity? worst) =>
        worst switch
        {
            null or TopologySeverity.Note => "clean",
            TopologySeverity.Unusable => "unusable",
            _ => "problems",
        };
}

internal sealed record CheckedTopologyJson(
    IEnumerable<string> Files,
    string Verdict,
    string? Cluster,
    int? NodeCount,
    int? DieCount,
    string? Digest
)
{
    public static CheckedTopologyJson Of(LoadedTopology loaded)
    {
        var topology = (loaded.Reading as TopologyReading.Accepted)?.Topology;
        return new(
            Files: loaded.Paths,
            Verdict: TopologyCheckJson.VerdictOf(ProblemText.WorstOf(loaded.Reading)),
            Cluster: topology?.Cluster.OrNull(),
            NodeCount: topology?.Nodes.Length,
            DieCount: topology?.DieCount,
            Digest: topology?.Digest.ToString()
        );
    }
}

internal sealed record FileProblemJson(
    string File,
    int Line,
    int Column,
    string Severity,
    string Code,
    string Found,
    string Expected,
    string Why,
    string Fix
)
{
    public static FileProblemJson Of(TopologyProblem problem) =>
        new(
            File: problem.Path,
            Line: problem.Line,
            Column: problem.Column,
            Severity: TopologyRule.WordOf(problem.Severity),
            Code: problem.Rule.Name,
            Found: problem.Found,
            Expected: problem.Expected,
            Why: problem.Why,
            Fix: problem.Advice
        );
}
