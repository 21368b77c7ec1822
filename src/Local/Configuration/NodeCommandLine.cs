using System.Collections.Immutable;
using System.CommandLine;
using System.Net;
using ClusterRas.Options;

namespace ClusterRas.Local;

/// <summary>The flags of <c>rasd</c> and their help, generated from <see cref="NodeOption.All"/> or <see cref="AgentFile.Options"/>.</summary>
public sealed class NodeCommandLine
{
    public const string AgentDescription =
        "Run as an agent: report to the cluster's servers, without a ledger or a vote.";

    private readonly Dictionary<string, Option> flags = [];
    private readonly Option<string?> config = new("--config") { HelpName = "FILE" };
    private readonly bool isAgent;

    /// <summary>Adds the flags to a command.</summary>
    public NodeCommandLine(Command command, bool isAgent = false)
    {
        this.isAgent = isAgent;
        config.Description = $"The configuration file; flags override it. Default: {PathDefault}, if it exists.";
        command.Add(config);
        foreach (var option in isAgent ? AgentFile.Options : NodeOption.All)
        {
            command.Add(flags[option.Name] = FlagOf(option));
        }
    }

    private string PathDefault => isAgent ? AgentFile.PathDefault : NodeFile.PathDefault;

    /// <summary>Runs the chosen command, and returns the exit code.</summary>
    public static async Task<int> RunAsync(RootCommand root, string[] args)
    {
        root.Options.OfType<System.CommandLine.Help.HelpOption>().Single().Action = new GroupedHelp();
        var (result, problems) = Parse(root, args);
        if (problems.Count > 0)
        {
            foreach (var problem in problems)
            {
                await System.Console.Error.WriteLineAsync($"rasd: {problem}");
            }

            var known = result.CommandResult.Command.Options.Select(static option => option.Name).ToList();
            var guesses = result.UnmatchedTokens.Select(word => Fabric.Spelling.Closest(word.Split('=')[0], known));
            foreach (var guess in guesses.OfType<string>())
            {
                await System.Console.Error.WriteLineAsync($"rasd: did you mean {guess}?");
            }

            return 2;
        }

        // Signals are ours: by default the process would be ended, with 143, two seconds after SIGTERM, whatever it still has to do.
        var invocation = new InvocationConfiguration { ProcessTerminationTimeout = null };
        return await result.InvokeAsync(invocation);
    }

    /// <summary>No option takes another as its value, and a word that starts with "@" is not the name of a file to read.</summary>
    public static (ParseResult Result, List<string> Problems) Parse(RootCommand root, string[] args)
    {
        var names = root
            .Options.Concat(root.Subcommands.SelectMany(static command => command.Options))
            .Where(static option => option.Arity.MinimumNumberOfValues > 0)
            .SelectMany(static option => option.Aliases.Append(option.Name))
            .ToHashSet();
        var (words, problems) = OptionWords.Check(args, names.Contains);
        var result = root.Parse(words, new() { ResponseFileTokenReplacer = null });
        return (result, problems.Count > 0 ? problems : [.. result.Errors.Select(static error => error.Message)]);
    }

    /// <summary>The values that were given, on this machine.</summary>
    public OptionInput Read(ParseResult parsed) =>
        new(isAgent, parsed.GetValue(config) ?? (File.Exists(PathDefault) ? PathDefault : null))
        {
            Flags = flags.ToImmutableDictionary(flag => flag.Key, flag => ValuesOf(flag.Value, parsed)),
            HostName = Dns.GetHostName(),
        };

    private static ImmutableArray<string> ValuesOf(Option flag, ParseResult parsed) =>
        flag switch
        {
            Option<bool> toggle when parsed.GetValue(toggle) => [bool.TrueString],
            Option<string[]> repeated when parsed.GetValue(repeated) is { } values => [.. values],
            Option<string?> single when parsed.GetValue(single) is { } value => [value],
            _ => [],
        };

    private static Option FlagOf(NodeOption option)
    {
        string[] aliases = [.. option.Aliases];
        var help = $"{char.ToUpperInvariant(option.What[0])}{option.What[1..]}";
        if (option.Kind == NodeOptionKind.Switch)
        {
            return new Option<bool>(option.Flag, aliases) { Description = $"{help}." };
        }

        Option flag = option.IsList
            ? new Option<string[]>(option.Flag, aliases)
            : new Option<string?>(option.Flag, aliases);
        var syntax = option.CommandLine[(option.Flag.Length + 1)..];
        (flag.HelpName, var values) = option.Kind switch
        {
            // Too long for the column of flags.
            NodeOptionKind.Handlers => ("SPEC", $": {syntax} [ARG...]"),
            NodeOptionKind.Choice or NodeOptionKind.Text when !option.Choices.IsEmpty => (
                syntax,
                $"; one of {string.Join(", ", option.Choices)}"
            ),
            NodeOptionKind.Set => (syntax, $": all, or some of {string.Join(',', option.Choices)}"),
            NodeOptionKind.Preference => (
                syntax,
                $": some of {string.Join(',', option.Choices)}, ending with {option.Choices[^1]}"
            ),
            _ => (syntax, ""),
        };
        flag.Description = $"{help}{values}.{(option.IsList ? " May be repeated." : "")} Default: {option.Default}.";
        return flag;
    }
}
