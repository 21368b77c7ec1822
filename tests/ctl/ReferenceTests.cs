using System.CommandLine;
using System.CommandLine.Parsing;
using System.Diagnostics;
using ClusterRas.Ctl.Reference;

namespace ClusterRas.Ctl.Tests;

public sealed class ReferenceTests
{
    private readonly RootCommand root = Rasctl.CreateRoot(Run.Around(TextWriter.Null, TextWriter.Null));

    [Fact]
    public void Page_MatchesTheCommandTree()
    {
        var commands = CommandReference.Below(root).ToList();
        var shared = commands
            .SelectMany(command => command.Parameters)
            .CountBy(parameter => parameter)
            .Where(pair => pair.Value > 3)
            .Select(pair => pair.Key)
            .ToList();
        var etcd = shared.FindAll(option => option.Syntax.StartsWith("--etcd-", StringComparison.Ordinal));
        List<string> blocks =
        [
            "## Options",
            "For every command:",
            Bullets(new CommandReference(root).Parameters),
            "Where a command lists them:",
            Bullets(shared),
        ];
        foreach (var group in commands.GroupBy(command => command.Name.Split(' ')[1]))
        {
            blocks.Add($"## {group.Key}");
            foreach (var command in group)
            {
                var options = string.Concat(
                    command
                        .Parameters.Intersect(shared)
                        .Where(option =>
                            option.Syntax.StartsWith('-')
                            && !command.Synopsis.Contains(option.Syntax, StringComparison.Ordinal)
                        )
                        .Select(option => etcd.Contains(option) ? " [--etcd-*]" : $" [{option.Syntax}]")
                        .Distinct()
                );
                var own = command.Parameters.Except(shared).ToList();
                var twin = group.First(other =>
                    other.Parameters.SequenceEqual(command.Parameters) && other.Notes == command.Notes
                );
                blocks.Add($"**`{command.Synopsis}{options}`**: {Escape(command.Description)}");
                if (twin != command && own.Count > 1)
                {
                    blocks[^1] += command.Description.Contains(twin.Name, StringComparison.Ordinal)
                        ? ""
                        : $" See `{twin.Name}`.";
                    continue;
                }

                // Long runs of options that an earlier command has described are only named.
                if (
                    commands
                        .TakeWhile(other => other != command)
                        .FirstOrDefault(other => own.Intersect(other.Parameters).Count() > 2) is
                    { } earlier
                )
                {
                    var same = own.Intersect(earlier.Parameters).ToList();
                    own =
                    [
                        .. own.Except(same),
                        (string.Join(", ", same.Select(option => option.Syntax)), $"As for `{earlier.Name}`"),
                    ];
                }

                blocks.Add(Bullets(own));
                blocks.Add(
                    command.Notes.Contains("\n  ", StringComparison.Ordinal)
                        ? $"```\n{command.Notes}\n```"
                        : Escape(command.Notes)
                );
            }
        }

        GeneratedPage.Verify("rasctl.md", string.Join("\n\n", blocks.Where(block => block.Length > 0)));

        static string Bullets(IEnumerable<(string Syntax, string Description)> parameters) =>
            string.Join(
                '\n',
                parameters.Select(parameter => $"- `{parameter.Syntax}`: {Escape(parameter.Description)}")
            );
        static string Escape(string text) =>
            string.Concat(text.Select(letter => letter is '*' or '<' ? $"\\{letter}" : $"{letter}"));
    }

    [Fact]
    public async Task Help_OfEveryCommand_ShowsOnlyItsOwnExamples_WhichParse()
    {
        List<string> problems = [];
        foreach (var command in Tree(root))
        {
            var name = HelpPage.FullName(command);
            var page = (await Run.OfAsync([.. name.Split(' ').Skip(1), "--help"])).Out;
            var isShown = command.Action is null;
            foreach (var (line, _) in HelpPage.Of(command).Examples)
            {
                page.ShouldContain($"\n  {line}");
                var parsed = root.Parse(line.Split("rasctl ", 2)[1].Split('|', '>', '&', ')')[0].Replace('\'', '"'));
                problems.AddRange(parsed.Errors.Select(error => $"{line}: {error.Message}"));
                Tree(command).ShouldContain(parsed.CommandResult.Command, line);
                isShown |= parsed.CommandResult.Command == command;

                // A command that takes any number of arguments would take a misspelt option as one. Only set means to.
                problems.AddRange(
                    parsed
                        .Tokens.Where(token =>
                            token is { Type: TokenType.Argument, Value: ['-', '-', ..] } && name != "rasctl set"
                        )
                        .Select(token => $"{line}: no option {token.Value}")
                );
            }

            if (!isShown)
            {
                problems.Add($"{name} has no example; add one to {nameof(CommandExamples)}");
            }
        }

        problems.ShouldBeEmpty();

        static IEnumerable<Command> Tree(Command top) =>
            top.Subcommands.Where(child => !child.Hidden).SelectMany(Tree).Prepend(top);
    }

    [Fact]
    public async Task Man_HasEveryCommand_AndEscapesRoff()
    {
        var page = (await Run.OfAsync("man")).Out;

        page.ShouldStartWith(".TH RASCTL 1 ");
        page.Split("\n.SS ").Length.ShouldBe(CommandReference.Below(root).Count() + 1);
        page.ShouldContain(".SS rasctl recover \\-\\-lost NODES\n");
        page.ShouldContain(@"jq \-c \(aq.acts[]\(aq");
        page.ShouldNotContain("__complete");
    }

    [Theory]
    [InlineData("ev", "events")]
    [InlineData("_", "")]
    [InlineData("--json events ", "list show cat crashes export attach analyze watch note take close release")]
    [InlineData("events list --open --sin", "--since")]
    [InlineData("events list --kind p", "poweroff panic")]
    [InlineData("events list --victim ", "n01 n02")]
    [InlineData("events show ", "")]
    [InlineData("drain ", "n01 n02")]
    [InlineData("drain n01 ", "")]
    [InlineData("completion ", "bash fish zsh")]
    [InlineData("topology check a.json ", ":files")]
    [InlineData("topology get -o ", ":files")]
    [InlineData("--topology twice drain ", "")]
    public async Task Completion_OffersWhatFits(string line, string expected)
    {
        using var topology = TestTopology.Of(TestTopology.Nobody(1), TestTopology.Nobody(2));

        var run = await Run.OfAsync(["__complete", "--", "--topology", topology.Path, .. line.Split(' ')]);

        run.ExitCode.ShouldBe(0);
        run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .ShouldBe(expected.Split(' ', StringSplitOptions.RemoveEmptyEntries), ignoreOrder: true);
    }

    [Fact]
    public async Task BashScript_CompletesThroughTheProgram()
    {
        const string Script = """
            rasctl() { dotnet "$0" "$@"; }
            source <(rasctl completion bash)
            COMP_WORDS=(rasctl events list --kind = pa) COMP_CWORD=5
            _rasctl rasctl pa
            echo "${COMPREPLY[*]}"
            """;
        using var bash = Process.Start(
            new ProcessStartInfo("bash", ["-c", Script, Path.Combine(AppContext.BaseDirectory, "rasctl.dll")])
            {
                RedirectStandardOutput = true,
            }
        )!;

        (await bash.StandardOutput.ReadToEndAsync().WaitAsync(Run.Within)).ShouldBe("panic\n");
    }
}
