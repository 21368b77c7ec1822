using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>Loads topologies from topology files or sentryctl scripts.</summary>
internal static class TopologyLoader
{
    /// <summary>Loads one topology from a topology file or a script that covers all nodes, and prints its warnings.</summary>
    /// <exception cref="RefusedException">It is invalid. The message lists every problem.</exception>
    public static Topology Load(string path, Surroundings surroundings)
    {
        var accepted = Accept(path);
        foreach (var problem in accepted.Warnings.Where(problem => problem.Severity == TopologySeverity.Warning))
        {
            surroundings.Note(problem.ToString());
        }

        return accepted.Topology;
    }

    /// <summary>Loads a topology only to look up addresses, so its warnings are not printed.</summary>
    /// <param name="advice">An alternative to suggest if the file is invalid; may be empty.</param>
    /// <exception cref="RefusedException">It is invalid. The message lists every problem.</exception>
    public static Topology LoadToAsk(string path, string advice) => Accept(path, advice).Topology;

    private static TopologyReading.Accepted Accept(string path, string advice = "")
    {
        // Use the highest node limit, so that rasctl accepts every topology that a rasd may run with.
        var reading = Read([path], Limits.NodeCountMax)[0].Reading;
        return reading as TopologyReading.Accepted
            ?? throw RefusedException.Usage(
                $"the topology is invalid:\n  {string.Join("\n  ", reading.All)}{(advice.Length > 0 ? $"\n  {advice}" : "")}"
            );
    }

    /// <summary>Each topology file yields its own topology, and all scripts together yield one.</summary>
    public static List<LoadedTopology> Read(IReadOnlyList<string> paths, int? nodeCountMax) =>
        Read([.. paths.Select(ReadFile.Of)], nodeCountMax);

    /// <summary>For files that have already been read, since a pipe can be read only once.</summary>
    public static List<LoadedTopology> Read(IReadOnlyList<ReadFile> files, int? nodeCountMax)
    {
        var topologies = new List<LoadedTopology>();
        var scripts = new List<SourceText>();
        foreach (var (path, bytes, problem) in files)
        {
            if (problem is not null)
            {
                topologies.Add(new LoadedTopology([path], new TopologyReading.Refused([problem])));
            }
            else if (SourceText.Decode(path, bytes) is var script && ScriptReader.IsScript(script.Bytes))
            {
                scripts.Add(script);
            }
            else
            {
                var options = new TopologyReadOptions { Limit = nodeCountMax };
                topologies.Add(new LoadedTopology([path], TopologyFile.Read(bytes, path, options)));
            }
        }

        if (scripts.Count > 0)
        {
            var reading = ReadScripts(scripts, new SettingsTopologyOptions { IsOfUbOnly = true }, null, nodeCountMax);
            topologies.Add(new LoadedTopology([.. scripts.Select(script => script.Path)], reading));
        }

        return topologies;
    }

    /// <summary>Builds one topology from sentryctl scripts.</summary>
    /// <param name="cluster">The cluster name from the operator. If it is null, a name in a script is used.</param>
    public static TopologyReading ReadScripts(
        IReadOnlyList<SourceText> scripts,
        SettingsTopologyOptions options,
        string? cluster,
        int? nodeCountMax
    )
    {
        var problems = new ProblemList();
        var nodes = new List<NodeSettings>();
        var others = new OtherSettings();
        string? found = null;
        foreach (var script in scripts)
        {
            found = ScriptReader.Read(script, NodeNameOf(script.Path), nodes, others, problems) ?? found;
        }

        // With values missing, the rules would only report follow-on errors.
        if (
            problems
                .InOrderOfText()
                .Any(problem => problem.Code is TopologyProblemCode.Unresolved or TopologyProblemCode.Syntax)
        )
        {
            return new TopologyReading.Refused(problems.InOrderOfText());
        }

        others.Tell(problems);

        return Build(nodes, options with { Cluster = cluster ?? found ?? options.Cluster }, problems, nodeCountMax);
    }

    /// <summary>Builds a topology from sysSentry settings of any origin.</summary>
    public static TopologyReading Build(
        IReadOnlyList<NodeSettings> nodes,
        SettingsTopologyOptions options,
        ProblemList problems,
        int? nodeCountMax
    ) =>
        nodes.Any(node => node.IsMentioned)
            ? TopologyBuilder.Build(SettingsTopology.Draft(nodes, options, problems), problems, nodeCountMax)
            : new TopologyReading.Refused(problems.InOrderOfText());

    /// <summary>A file's bytes, or the problem that it cannot be read.</summary>
    public static bool TryReadBytes(string path, out byte[] bytes, out TopologyProblem problem)
    {
        var refusal = InputFile.Refusal(path, out bytes);
        problem = refusal is null
            ? null!
            : new SourceText(path, default).Problem(
                0,
                TopologyProblemCode.Unreadable,
                $"the file cannot be read: {refusal}",
                "a readable file",
                path == "-" ? "use /dev/stdin for standard input" : "check the path and its permissions"
            );
        return refusal is null;
    }

    // With one script per node, n03.sh belongs to n03. Node names inside a script take precedence.
    public static string? NodeNameOf(string path)
    {
        var name = Path.GetFileName(path).Split('.')[0].ToLowerInvariant().Replace('_', '-');
        return DnsLabel.IsValid(name) ? name : null;
    }
}

/// <summary>The result of loading one topology.</summary>
/// <param name="Paths">Several files if they are scripts.</param>
/// <param name="Reading">The topology or its problems.</param>
internal sealed record LoadedTopology(ImmutableArray<string> Paths, TopologyReading Reading);

/// <summary>A file's contents, or the problem that prevented reading it.</summary>
internal sealed record ReadFile(string Path, byte[] Bytes, TopologyProblem? Problem)
{
    public static ReadFile Of(string path) =>
        TopologyLoader.TryReadBytes(path, out var bytes, out var problem)
            ? new ReadFile(path, bytes, null)
            : new ReadFile(path, [], problem);
}
