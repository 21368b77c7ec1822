using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl;

/// <summary>Finds the slips that the parser accepts, in every command: missing or empty values, and unknown options that it takes for names.</summary>
internal static class CommandLineCheck
{
    /// <summary>Options with this placeholder take any text, even none.</summary>
    private const string FreeText = "TEXT";

    /// <summary>What other tools call our options.</summary>
    private static readonly Dictionary<string, string> Synonyms = new()
    {
        ["--limit"] = "--count",
        ["--lines"] = "--count",
        ["--top"] = "--count",
        ["-n"] = "--count",
        ["--reason"] = "--why",
        ["--comment"] = "--why",
        ["--duration"] = "--for",
        ["--host"] = "--victim",
    };

    /// <summary>A word that starts with "@" is text, not the name of a file to read.</summary>
    public static ParseResult Parse(Command root, string[] words) =>
        root.Parse(words, new() { ResponseFileTokenReplacer = null });

    /// <summary>Parses the line. Without problems, the command may run.</summary>
    public static (ParseResult Parsed, List<string> Problems) Run(RootCommand root, string[] args)
    {
        // An option that lacks its value may have taken a command word, so the second pass may know more options.
        var (words, _) = OptionWords.Check(args, TakesValue(Parse(root, args)));
        (words, var problems) = OptionWords.Check(words, TakesValue(Parse(root, words)));
        var parsed = Parse(root, words);
        return (
            parsed,
            problems.Count > 0 || parsed.Action is HelpPage or VersionLine ? problems : Problems(parsed, words)
        );
    }

    private static Func<string, bool> TakesValue(ParseResult parsed) =>
        word =>
            Commands(parsed)
                .SelectMany(static result => result.Command.Options)
                .FirstOrDefault(option => option.Name == word || option.Aliases.Contains(word))
                is { Arity.MinimumNumberOfValues: > 0 };

    /// <summary>The parser's errors and ours, then what may have been meant.</summary>
    private static List<string> Problems(ParseResult parsed, string[] args)
    {
        var command = parsed.CommandResult.Command;
        var problems = parsed.Errors.Select(static error => error.Message).ToList();

        // These pass their words on to another parser.
        if (command.Hidden || HelpPage.FullName(command) == "rasctl set")
        {
            return [.. problems, .. EmptyValues(parsed, withArguments: false)];
        }

        // After "--", a word that starts with a dash is meant as a name.
        var words = args.TakeWhile(static word => word != "--").ToList();
        var unknown = Values(parsed)
            .Where(value => value.Symbol is Argument && IsOption(value.Text) && words.Contains(value.Text))
            .Select(static value => value.Text)
            .ToList();
        problems.AddRange(unknown.Select(static word => $"unknown option {Spelling.Shown(word)}."));
        problems.AddRange(EmptyValues(parsed, withArguments: true));
        problems.AddRange(DashedDirectories(parsed));
        problems.AddRange(Misplaced(parsed));
        if (problems.Count > 0)
        {
            var names = Values(parsed)
                .Where(static value => value.Symbol is Argument)
                .Select(static value => value.Text);
            var guesses = unknown
                .Concat(parsed.UnmatchedTokens)
                .Select(word => Guess(parsed, word))
                .Concat(
                    names.Select(name => OptionsOf(parsed).FirstOrDefault(option => option.Name == $"--{name}")?.Name)
                );
            problems.AddRange(guesses.OfType<string>().Take(1).Select(static guess => $"did you mean {guess}?"));
        }

        return [.. problems.Distinct()];
    }

    private static bool IsOption(string word) => word is ['-', not (>= '0' and <= '9'), ..];

    private static IEnumerable<CommandResult> Commands(ParseResult parsed)
    {
        for (var command = parsed.CommandResult; command is not null; command = command.Parent as CommandResult)
        {
            yield return command;
        }
    }

    private static IEnumerable<Option> OptionsOf(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.Union(
            parsed.RootCommandResult.Command.Options.Where(static option => option.Recursive)
        );

    private static Symbol? SymbolOf(SymbolResult result) =>
        result switch
        {
            OptionResult { Implicit: false } given => given.Option,
            ArgumentResult { Tokens.Count: > 0 } given => given.Argument,
            _ => null,
        };

    private static IEnumerable<(Symbol Symbol, string Text)> Values(ParseResult parsed) =>
        from command in Commands(parsed)
        from child in command.Children
        let symbol = SymbolOf(child)
        where symbol is not null
        from token in child.Tokens
        select (symbol, token.Value);

    private static string Empty(string name) =>
        $"{name} is empty; an empty value never means everything or the default.";

    private static IEnumerable<string> EmptyValues(ParseResult parsed, bool withArguments) =>
        from value in Values(parsed)
        where value.Symbol is Option option ? option.HelpName != FreeText : withArguments
        where value.Text.All(static letter => char.IsWhiteSpace(letter) || letter == ',')
        select Empty(value.Symbol.Name);

    private static IEnumerable<string> DashedDirectories(ParseResult parsed) =>
        from value in Values(parsed)
        where value is (Option { HelpName: "DIR" }, "-")
        select $"{value.Symbol.Name} takes a directory, so \"-\" cannot stand for standard input or output.";

    // The subcommand would not see them, so "nodes --type oops clear n1" would clear every type.
    private static IEnumerable<string> Misplaced(ParseResult parsed) =>
        from command in Commands(parsed).Skip(1)
        from symbol in command.Children.Select(SymbolOf)
        where symbol is Argument or Option { Recursive: false }
        select $"{symbol.Name} comes before \"{parsed.CommandResult.Command.Name}\"; put it after the last command word.";

    private static string? Guess(ParseResult parsed, string word)
    {
        var (command, options) = (parsed.CommandResult.Command, OptionsOf(parsed).ToList());
        var names = options.ConvertAll(static option => option.Name);
        var (flag, bare) = (word.Split('=')[0], word.Split('=')[0].TrimStart('-'));
        var withValue = options.Find(option =>
            option.Arity.MinimumNumberOfValues > 0
            && option.GetCompletions(CompletionContext.Empty).Any(item => item.Label == bare)
        );
        var children = command.Subcommands.Where(static child => !child.Hidden);
        var child = Spelling.Closest(bare, children.SelectMany(static child => child.Aliases.Append(child.Name)));
        return (withValue, child) switch
        {
            (not null, _) => $"{withValue.Name} {bare}",
            (_, not null) when flag == bare || child == bare => $"{HelpPage.FullName(command)} {child}",
            _ when Synonyms.TryGetValue(flag, out var ours) && names.Contains(ours) => ours,
            _ when flag == bare => names.Find(name => name == $"--{bare}"),
            _ => Spelling.Closest(bare, names.Select(static name => name.TrimStart('-'))) is { } near
                ? $"--{near}"
                : null,
        };
    }
}
