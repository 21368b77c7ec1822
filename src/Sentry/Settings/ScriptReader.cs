using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>Reads <c>sentryctl set …</c> lines: a file for a node, or one script with all.</summary>
/// <remarks>
/// A command belongs to the host it runs on (ssh, a pasted prompt, a branch on the host name), else to the node of the last
/// heading, else to the file's name. Where nothing names the nodes, a second <c>--cna</c> or <c>--eid</c> starts the next one.
/// </remarks>
public sealed class ScriptReader
{
    private const string ScriptAdvice = "write the values out, or import the nodes' live settings with --root";

    private static readonly string[] TopologyOptions =
    [
        SettingOption.Cna,
        SettingOption.Eid,
        SettingOption.PanicTimeout,
        SettingOption.RebootTimeout,
        SettingOption.ServerEid,
        SettingOption.JettyId,
        SettingOption.ServerCna,
    ];

    private readonly Dictionary<(NodeSettings Node, string Option), (string Value, ScriptCall Call)> earlier = [];
    private readonly HashSet<int> notedBranches = [];
    private readonly ProblemList problems;
    private readonly SettingsSink sink;
    private readonly List<NodeSettings> nodes;
    private readonly string? nameOfFile;
    private readonly CommandTally? commands;
    private NodeSettings? current;
    private string? headingName;

    private ScriptReader(
        ProblemList problems,
        List<NodeSettings> nodes,
        OtherSettings others,
        string? nameOfFile,
        CommandTally? commands
    )
    {
        this.commands = commands;
        this.problems = problems;
        this.nodes = nodes;
        this.nameOfFile = nameOfFile;
        sink = new SettingsSink(problems, others);
    }

    /// <summary>True: it looks like such lines, and not like a topology file.</summary>
    public static bool IsScript(ReadOnlySpan<byte> utf8)
    {
        // A topology file begins with its brace, or with a comment; a pasted prompt may begin with a bracket.
        var start = utf8.TrimStart(" \t\r\n"u8);
        return start is not [(byte)'{', ..] and not [(byte)'/', (byte)'/' or (byte)'*', ..]
            && start.IndexOf("sentryctl"u8) >= 0;
    }

    /// <summary>Reads one text.</summary>
    /// <param name="source">The text.</param>
    /// <param name="nameOfFile">What its nodes are called where nothing in it says it: the file's name. Null: nothing.</param>
    /// <param name="nodes">Nodes so far; those of the text are added, or go on.</param>
    /// <param name="others">What is set beside the map is counted there.</param>
    /// <param name="problems">Taken to.</param>
    /// <returns>The cluster's name, where the text has it.</returns>
    public static string? Read(
        SourceText source,
        string? nameOfFile,
        List<NodeSettings> nodes,
        OtherSettings others,
        ProblemList problems
    ) => Read(source, nameOfFile, nodes, others, problems, commands: null);

    /// <summary>The same up to some command, with each of them as it stands; null: all, and nobody wants them.</summary>
    internal static string? Read(
        SourceText source,
        string? nameOfFile,
        List<NodeSettings> nodes,
        OtherSettings others,
        ProblemList problems,
        CommandTally? commands
    )
    {
        ScriptFlow flow;
        try
        {
            flow = ScriptFlow.Follow(source);
        }
        catch (InvalidDataException)
        {
            problems.Add(
                source.At(0),
                TopologyProblemCode.Syntax,
                "the script is recursive or too complex to follow",
                ShellBudget.Limits,
                ScriptAdvice
            );
            return null;
        }

        var found = new ProblemList();
        var reader = new ScriptReader(found, nodes, others, nameOfFile, commands);
        var calls = flow.Trace.Calls;
        string? cluster = null;
        foreach (
            var (call, heading) in calls
                .Zip(ScriptHeadings.Of(calls, nameOfFile, nodes))
                .TakeWhile(_ => commands is not { IsFull: true })
        )
        {
            if (heading is not null && call.Host is null)
            {
                reader.Begin(heading);
            }

            cluster = heading?.Cluster ?? cluster;
            reader.Take(call, flow.Scope);
        }

        var used =
            flow.Scope.Defaults.Count == 0
                ? []
                : calls.SelectMany(call => call.Words).SelectMany(word => word.Offsets).ToHashSet();
        foreach (var assumed in flow.Scope.Defaults.Where(word => used.Overlaps(word.Offsets)))
        {
            reader.Assume(
                assumed.At,
                $"used the default of {Spelling.Plain(assumed.Text, 64)}",
                "the value used on the node",
                "set the variable in the script if it differs"
            );
        }

        // Loops and functions repeat a line, and with it its problems.
        foreach (var problem in flow.Trace.Problems.InOrderOfText().Concat(found.InOrderOfText()).Distinct())
        {
            problems.Add(problem);
        }

        if (found.IsFull || flow.Trace.Problems.IsFull)
        {
            problems.Add(
                source.At(0),
                TopologyProblemCode.Syntax,
                "the script has too many problems to list",
                "fewer than 1000",
                ScriptAdvice
            );
        }

        if (calls.Count == 0)
        {
            problems.Add(
                source.At(0),
                TopologyProblemCode.NoSettings,
                "found no sentryctl set command to import",
                "lines such as: sentryctl set sentry_remote_reporter --cna=N --eid='...'",
                "check that this is the right file; lines that begin with # are comments"
            );
        }

        return cluster;
    }

    /// <summary>Whether the flag, which may be abbreviated, sets something that a topology holds.</summary>
    internal static bool IsTopologyFlag(string flag) =>
        flag is ['-', '-', .. { Length: > 0 } name]
        && (
            TopologyOptions.Contains(name)
            || (
                !SettingOption.All.Any(option => option.Name == name)
                && TopologyOptions.Any(option => option.StartsWith(name, StringComparison.Ordinal))
            )
        );

    private void Take(ScriptCall call, ShellScope scope)
    {
        var options = KnownArguments(call, scope) is { } words
            ? CommandReader.Read([.. words], call.At, problems)
            : null;
        var node = call.Host is { } host ? Find(NameIn(host.Text), call.At) : LocalNode(call, options ?? []);
        node.IsMentioned = true;
        node.HasBadCommand |= options is null;
        commands?.Take(
            new SetCommand(
                node,
                call.At,
                [
                    .. call
                        .Words.Skip(1)
                        .Select(word => word.Text.Replace(ShellScope.Unknown, '?').Replace(ShellScope.ThisHost, '?')),
                ]
            )
        );
        if (options is not null)
        {
            CheckConditions(node, call, options);
            Apply(node, options);
        }
    }

    /// <returns>The words after <c>set</c>; null, with a problem, if the topology depends on an unknown one.</returns>
    private List<ShellWord>? KnownArguments(ScriptCall call, ShellScope scope)
    {
        if (call.Host is { } host && scope.CauseOf(host) is { } unknownHost)
        {
            Unresolved(call.At, $"this command's host depends on {unknownHost}");
            return null;
        }

        var words = new List<ShellWord>();
        foreach (var word in call.Words.Skip(2))
        {
            if (scope.CauseOf(word) is not { } cause)
            {
                words.Add(word);
                continue;
            }

            var isSeparate = !word.Text.StartsWith('-') && words.Count > 0;
            var flag = isSeparate ? words[^1].Text : word.Text.Split('=')[0];
            var isOption = SettingOption.All.Any(option => $"--{option.Name}" == flag);
            if (!isOption || IsTopologyFlag(flag))
            {
                Unresolved(call.At, $"{(isOption ? flag : "this command")} depends on {cause}");
                return null;
            }

            if (isSeparate)
            {
                words.RemoveAt(words.Count - 1);
            }

            problems.Add(
                call.At,
                TopologyProblemCode.Ignored,
                $"{flag} was not checked: it depends on {cause}",
                "a literal value",
                "write the value to have it checked"
            );
        }

        return words;
    }

    private NodeSettings LocalNode(ScriptCall call, List<GivenOption> options)
    {
        var node = current ??= Find(headingName ?? nameOfFile, call.At);
        var startsNext =
            headingName is null
            && options.Exists(option =>
                (
                    (option.Option.Name == SettingOption.Cna && node.HasCna)
                    || (option.Option.Name == SettingOption.Eid && node.OwnEids is not null)
                )
                && (
                    !earlier.TryGetValue((node, option.Option.Name), out var before)
                    || (before.Value != option.Value.Text && before.Call.Branch == call.Branch)
                )
            );
        if (startsNext)
        {
            // The file has several nodes, so its name is not a node's.
            node.Name = null;
            current = Find(null, call.At);
        }

        return current;
    }

    private void CheckConditions(NodeSettings node, ScriptCall call, List<GivenOption> options)
    {
        var isReported = false;
        foreach (var option in options.Where(option => TopologyOptions.Contains(option.Option.Name)))
        {
            var key = (node, option.Option.Name);
            if (
                call.Branch != 0
                && !isReported
                && earlier.TryGetValue(key, out var before)
                && before.Call.Branch != call.Branch
                && before.Value != option.Value.Text
            )
            {
                isReported = true;
                Unresolved(
                    call.At,
                    $"a condition decides between this --{option.Option.Name} and the one on {before.Call.At.SeenFrom(call.At)}"
                );
            }
            else if (call.Branch != 0 && !isReported && notedBranches.Add(call.Branch))
            {
                Assume(
                    call.At,
                    "assumed that the condition around this command holds",
                    "a command that always runs",
                    "remove the command if it does not apply"
                );
            }

            earlier[key] = (option.Value.Text, call);
        }
    }

    private void Unresolved(Place at, string found) =>
        problems.Add(
            at,
            TopologyProblemCode.Unresolved,
            found,
            "a value that is known without running the script",
            ScriptAdvice
        );

    // Assumptions concern the topology, not the verdict on a single command.
    private void Assume(Place at, string found, string expected, string advice)
    {
        if (commands is null)
        {
            problems.Add(at, TopologyProblemCode.Assumed, found, expected, advice);
        }
    }

    private void Apply(NodeSettings node, List<GivenOption> options)
    {
        var owner = node.Name is { } name ? $"node {Spelling.Shown(name)}" : "node";
        foreach (var (place, option) in options.Index())
        {
            if (options.Skip(place + 1).Any(later => later.Option == option.Option))
            {
                sink.CheckForm(owner, option);
            }
            else
            {
                sink.Take(node, owner, option);
            }
        }
    }

    private void Begin(ScriptHeadings.Heading heading)
    {
        if (heading.IsGuess)
        {
            Assume(
                heading.At,
                $"took the node name {Spelling.Shown(heading.Node)} from this line",
                "the name of a node",
                "if it is wrong, remove the line or use --names"
            );
        }

        headingName = heading.Node;
        current = null;
    }

    // Lines of one node may stand apart, and in several files.
    private NodeSettings Find(string? name, Place at)
    {
        if (nodes.Find(node => name is not null && node.Name == name) is { } known)
        {
            return known;
        }

        var node = new NodeSettings(name, at);
        nodes.Add(node);
        return node;
    }

    private static string NameIn(string host) =>
        host.AsSpan().ContainsAny('.', ':') && System.Net.IPAddress.TryParse(host, out var address)
            ? $"ip-{address}".Replace('.', '-').Replace(':', '-')
            : HostName.FirstLabel(host).Replace('_', '-');
}
