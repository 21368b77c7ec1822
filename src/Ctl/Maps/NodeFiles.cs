using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Maps;

/// <summary>A checked file: a map, the file of a node, or one of channels.</summary>
/// <param name="Path">As it was given.</param>
/// <param name="Is">What it turned out to be, in a word or two.</param>
/// <param name="Problems">In the order of its text.</param>
internal sealed record CheckedFile(string Path, string Is, ImmutableArray<TopologyProblem> Problems)
{
    /// <summary>What it is, for text output; <see cref="Is"/> is a JSON value and keeps its wording.</summary>
    public string Description { get; init; } = Is;

    /// <summary>Null: nothing is wrong.</summary>
    public TopologySeverity? Worst => Problems.IsEmpty ? null : Problems.Max(problem => problem.Severity);
}

/// <summary>Files of nodes, beside the maps that they are of.</summary>
internal static class NodeFiles
{
    /// <summary>Each file by itself; and a node's file against the only map that is given, or the map that it names.</summary>
    public static List<CheckedFile> Read(IReadOnlyList<string> paths, int? nodeCountMax)
    {
        var isRules = paths
            .Select(ReadFile.Of)
            .ToLookup(file => file.Problem is null && SiteRuleFile.IsRuleFile(file.Bytes));
        var isChannels = isRules[false]
            .ToLookup(file => file.Problem is null && NotificationFileReader.IsNotificationFile(file.Bytes));
        var isAgent = isChannels[false]
            .ToLookup(file => file.Problem is null && NodeFileReader.IsAgentFile(file.Bytes));
        var isNode = isAgent[false].ToLookup(file => file.Problem is null && NodeFileReader.IsNodeFile(file.Bytes));
        var read = MapFiles.Read([.. isNode[false]], nodeCountMax);
        var given = read.Select(map => map.Reading).OfType<TopologyReading.Accepted>().ToList();
        var mapPath = read.Count == 1 && given.Count == 1 ? read[0].Paths[0] : null;
        return
        [
            .. read.Select(map => new CheckedFile(string.Join(' ', map.Paths), Words(map.Reading), map.Reading.All)
            {
                Description = map.Reading is TopologyReading.Accepted { Topology: var topology }
                    ? $"topology {topology}"
                    : "not loaded",
            }),
            .. isNode[true]
                .Select(node =>
                    Check(node.Path, node.Bytes, mapPath, mapPath is null ? null : given[0].Topology, paths)
                ),
            .. isAgent[true].Select(agent => CheckAgent(agent.Path, agent.Bytes)),
            .. isChannels[true].Select(channels => Check(channels.Path, channels.Bytes)),
            .. isRules[true]
                .Select(rules => new CheckedFile(
                    rules.Path,
                    "kernel log rules",
                    SiteRuleFile.Read(rules.Bytes, rules.Path).Problems
                )),
        ];
    }

    private static CheckedFile CheckAgent(string path, byte[] bytes)
    {
        var (file, problems) = NodeFileReader.ReadAgent(bytes, path);
        var source = new SourceText(path, bytes);
        var found =
            from problem in AgentFile.Problems(name =>
                [.. file.Values.GetValueOrDefault(name, []).Select(one => one.Value)]
            )
            let given = file.Values.GetValueOrDefault(problem.Name, [])
            select source.Problem(
                given.IsEmpty ? 0 : given[0].At.Offset,
                given.IsEmpty ? TopologyProblemCode.NeedsFlag : TopologyProblemCode.Option,
                $"{problem.Name} {problem.Fault}",
                problem.Expected,
                "see rasd agent --help"
            );

        // An option that could not be read would be reported again as missing.
        return new CheckedFile(path, "agent file", problems.IsEmpty ? [.. found] : problems);
    }

    private static CheckedFile Check(string path, byte[] bytes)
    {
        var (file, problems) = NotificationFileReader.Read(bytes, path);
        var count = file.Channels.Length;
        return new CheckedFile(
            path,
            string.Create(CultureInfo.InvariantCulture, $"notifications, {count} channel{(count == 1 ? "" : "s")}"),
            problems
        );
    }

    private static CheckedFile Check(
        string path,
        byte[] bytes,
        string? mapPath,
        Topology? map,
        IReadOnlyList<string> given
    )
    {
        var (file, problems) = NodeFileReader.Read(bytes, path);
        var isWhole = problems.IsEmpty;
        var description = "node file, not checked against a topology";
        var what = "a node's file, held against no map";
        if (map is null && file.Topology is { } named)
        {
            mapPath = Path.Combine(Path.GetDirectoryName(path) ?? "", named.Value);
            if (Path.Exists(mapPath))
            {
                var reading = MapFiles.TryReadBytes(mapPath, out var content, out var unreadable)
                    ? TopologyFile.Read(content, mapPath, new TopologyReadOptions { Limit = Limits.NodeCountMax })
                    : new TopologyReading.Refused([unreadable]);
                map = (reading as TopologyReading.Accepted)?.Topology;
                problems =
                    map is null && !IsAmong(given, mapPath)
                        ? [.. problems, OfWrongMap(named, mapPath, reading)]
                        : problems;
            }
            else
            {
                what += $": {Printable.Of(mapPath)} is not here";
                description += $": {mapPath} not found";
            }
        }

        if (map is not null)
        {
            what = $"a node's file, held against {mapPath}";
            description = $"node file, checked against {mapPath}";
            problems = [.. problems, .. NodeFileRule.Check(file, map, mapPath!)];
        }

        // An option that could not be read would be reported again as missing.
        if (isWhole)
        {
            problems = [.. problems, .. NodeStartRule.Check(file, new SourceText(path, bytes), map)];
        }

        if (
            file.Notifications is { } channels
            && Path.Combine(Path.GetDirectoryName(path) ?? "", channels.Value) is var channelsPath
            && !IsAmong(given, channelsPath)
            && InputFile.Refusal(channelsPath, out var channelBytes) is null
        )
        {
            problems = [.. problems, .. Check(channelsPath, channelBytes).Problems];
        }

        return new CheckedFile(
            path,
            what,
            [.. problems.OrderBy(one => one.Path != path).ThenBy(one => one.Line).ThenBy(one => one.Column)]
        )
        {
            Description = description,
        };
    }

    private static bool IsAmong(IReadOnlyList<string> paths, string path) =>
        paths.Any(other => Path.Exists(other) && Path.GetFullPath(other) == Path.GetFullPath(path));

    // Its own problems are told by a check of it: here it is one.
    private static TopologyProblem OfWrongMap(Said<string> named, string mapPath, TopologyReading reading) =>
        named.At.Text.Problem(
            named.At.Offset,
            reading.All[0].Code == TopologyProblemCode.Unreadable
                ? TopologyProblemCode.Unreadable
                : TopologyProblemCode.Option,
            $"topology {Spelling.Shown(named.Value)}: {ProblemText.Counted(reading.All)}, the first: {reading.All[0].Found}",
            "a valid topology",
            $"for details run: rasctl topology check {mapPath}"
        );

    private static string Words(TopologyReading reading) =>
        reading is TopologyReading.Accepted { Topology: var map } ? $"the map {map}" : "no map";
}
