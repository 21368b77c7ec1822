using System.Diagnostics;
using ClusterRas.Ctl.Reference;

namespace ClusterRas.Ctl.Tests;

public sealed class ReferenceTests
{
    private readonly System.CommandLine.RootCommand root = Rasctl.CreateRoot(
        Run.Around(TextWriter.Null, TextWriter.Null)
    );

    [Fact]
    public void Page_MatchesTheCommandTree()
    {
        var commands = CommandReference.Below(root).ToList();
        var shared = commands
            .SelectMany(command => command.Parameters)
            .Where(parameter => parameter.Syntax.StartsWith('-'))
            .CountBy(parameter => parameter)
            .Where(pair => pair.Value > 3)
            .Select(pair => pair.Key)
            .ToList();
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
                    command.Parameters.Intersect(shared).Select(option => $" [{option.Syntax}]")
                );
                blocks.Add($"**`{command.Synopsis}{options}`**: {Escape(command.Description)}");
                blocks.Add(Bullets(command.Parameters.Except(shared)));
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
    public void HelpExamples_Parse()
    {
        var lines = CommandReference
            .Below(root)
            .SelectMany(command => command.Examples)
            .Select(example => example.Line.Split('|', '>', '&', ')')[0].Split("rasctl ", 2)[1])
            .ToList();

        lines.Count.ShouldBeGreaterThan(40);
        lines.Where(line => root.Parse(line).Errors.Count > 0).ShouldBeEmpty();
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
    [InlineData("--json events ", "list show cat crashes export attach analyze watch close release")]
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
        using var map = Map.Of(Map.Nobody(1), Map.Nobody(2));

        var run = await Run.OfAsync(["__complete", "--", "--topology", map.Path, .. line.Split(' ')]);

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
