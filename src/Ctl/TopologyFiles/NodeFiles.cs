using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>The result of checking a topology or configuration file.</summary>
/// <param name="Path">The path as it was given.</param>
/// <param name="Is">The detected type of file.</param>
/// <param name="Problems">In the order in which they appear in the file.</param>
internal sealed record CheckedFile(string Path, string Is, ImmutableArray<TopologyProblem> Problems)
{
    /// <summary>What it is, for text output; <see cref="Is"/> is a JSON value and keeps its wording.</summary>
    public string Description { get; init; } = Is;

    /// <summary>Null: nothing is wrong.</summary>
    public TopologySeverity? Worst => Problems.IsEmpty ? null : Problems.Max(problem => problem.Severity);
}

/// <summary>Checks configuration files together with their topologies.</summary>
internal static class NodeFiles
{
    /// <summary>
    /// Checks each file. A node file is also checked against the given topology if there is exactly one, or else the one it names.
    /// </summary>
    public static List<CheckedFile> Read(IReadOnlyList<string> paths, int? nodeCountMax)
    {
        var isScheduler = paths
            .Select(ReadFile.Of)
            .ToLookup(file => file.Problem is null && SchedulerFile.IsSchedulerFile(file.Bytes, file.Path));
        var isRules = isScheduler[false].ToLookup(file => file.Problem is null && SiteRuleFile.IsRuleFile(file.Bytes));
        var isChannels = isRules[false]
            .ToLookup(file => file.Problem is null && NotificationFileReader.IsNotificationFile(file.Bytes));
        var isAgent = isChannels[false]
            .ToLookup(file => file.Problem is null && NodeFileReader.IsAgentFile(file.Bytes));
        var isNode = isAgent[false].ToLookup(file => file.Problem is null && NodeFileReader.IsNodeFile(file.Bytes));
        var read = TopologyLoader.Read([.. isNode[false]], nodeCountMax);
        var given = read.Select(topology => topology.Reading).OfType<TopologyReading.Accepted>().ToList();
        var topologyPath = read.Count == 1 && given.Count == 1 ? read[0].Paths[0] : null;
        return
        [
            .. read.Select(clusterTopology => new CheckedFile(
                string.Join(' ', clusterTopology.Paths),
                Words(clusterTopology.Reading),
                clusterTopology.Reading.All
            )
            {
                Description = clusterTopology.Reading is TopologyReading.Accepted { Topology: var topology }
                    ? $"topology {topology}"
                    : "not loaded",
            }),
            .. isNode[true]
                .Select(node =>
                    Check(node.Path, node.Bytes, topologyPath, topologyPath is null ? null : given[0].Topology, paths)
                ),
            .. isAgent[true].Select(agent => CheckAgent(agent.Path, agent.Bytes, paths)),
            .. isChannels[true].Select(channels => Check(channels.Path, channels.Bytes)),
            .. isRules[true]
                .Select(rules => new CheckedFile(
                    rules.Path,
                    "kernel log rules",
                    SiteRuleFile.Read(rules.Bytes, rules.Path).Problems
                )),
            .. isScheduler[true]
                .Select(file => new CheckedFile(
                    file.Path,
                    "scheduler settings",
                    SchedulerFile.Read(file.Bytes, file.Path).Problems
                )),
        ];
    }

    private static CheckedFile CheckAgent(string path, byte[] bytes, IReadOnlyList<string> given) =>
        new(
            path,
            "agent file",
            ProblemsOf(RasdSettings.Read(new(IsAgent: true, path) { Content = bytes }), path, given)
        );

    private static CheckedFile Check(string path, byte[] bytes)
    {
        var (file, problems) = NotificationFileReader.Read(bytes, path);
        var count = file.Channels.Length;
        return new CheckedFile(
            path,
            string.Create(CultureInfo.InvariantCulture, $"notifications, {count} channel{(count == 1 ? "" : "s")}"),
            [.. problems.OrderBy(one => (one.Line, one.Column))]
        );
    }

    private static CheckedFile Check(
        string path,
        byte[] bytes,
        string? topologyPath,
        Topology? topology,
        IReadOnlyList<string> given
    )
    {
        var input = new OptionInput(IsAgent: false, path) { Content = bytes };
        var settings = RasdSettings.Read(
            topology is null ? input : input with { Topology = (topology, topologyPath!) }
        );
        var description = "node file, not checked against a topology";
        var what = "a node's file, held against no map";
        topologyPath = settings.TopologyPath;
        if (settings.Topology is not null)
        {
            what = $"a node's file, held against {topologyPath}";
            description = $"node file, checked against {topologyPath}";
        }
        else if (topologyPath is not null && !Path.Exists(topologyPath))
        {
            what += $": {Printable.Of(topologyPath)} is not here";
            description += $": {topologyPath} not found";
        }
        else if (topologyPath is not null && !IsAmong(given, topologyPath))
        {
            settings.Values.Problems.Add(
                OfWrongTopology(settings.Values.PlaceOf(CoreOptions.Topology), topologyPath, settings.TopologyProblems)
            );
        }

        return new CheckedFile(path, what, ProblemsOf(settings, path, given)) { Description = description };
    }

    /// <summary>Leaves out the problems of other files that are being checked anyway.</summary>
    private static ImmutableArray<TopologyProblem> ProblemsOf(
        RasdSettings settings,
        string path,
        IReadOnlyList<string> given
    )
    {
        if (settings.Values.IsFileIntact)
        {
            MachineChecks.Preview(settings);
        }

        return
        [
            .. settings
                .Values.Problems.Concat(settings.Warnings)
                .Concat(ProblemsOf(settings.Scheduler))
                .Where(one => one.Path == path || !IsAmong(given, one.Path))
                .OrderBy(one => one.Path != path)
                .ThenBy(one => one.Line)
                .ThenBy(one => one.Column),
        ];
    }

    private static ImmutableArray<TopologyProblem> ProblemsOf(SchedulerOptions? scheduler) =>
        scheduler is not null
        && ReadFile.Of(scheduler.SettingsPath ?? SchedulerFile.PathDefault) is { Problem: null } file
            ? SchedulerFile.Read(file.Bytes, file.Path).Problems
            : [];

    private static bool IsAmong(IReadOnlyList<string> paths, string path) =>
        paths.Any(other => Path.Exists(other) && Path.GetFullPath(other) == Path.GetFullPath(path));

    // Report the topology's problems as one. Checking that file lists them all.
    private static TopologyProblem OfWrongTopology(
        Place at,
        string topologyPath,
        ImmutableArray<TopologyProblem> problems
    ) =>
        at.Text.Problem(
            at.Offset,
            problems[0].Code == TopologyProblemCode.Unreadable
                ? TopologyProblemCode.Unreadable
                : TopologyProblemCode.Option,
            $"topology {Spelling.Shown(Path.GetFileName(topologyPath))}: {ProblemText.Counted(problems)}, the first: {problems[0].Found}",
            "a valid topology",
            $"for details run: rasctl topology check {topologyPath}"
        );

    private static string Words(TopologyReading reading) =>
        reading is TopologyReading.Accepted { Topology: var topology } ? $"the map {topology}" : "no map";
}
