using System.Diagnostics;
using System.Text.RegularExpressions;

namespace ClusterRas.Daemon.Tests;

/// <summary>Runs the <c>sh</c> blocks of the manual in one shell, and expects its <c>text</c> blocks in the output.</summary>
public sealed partial class TutorialTests : IDisposable
{
    private const string PatientRasctl = """command rasctl "$@" --timeout 60s""";

    private static readonly string Root = Path.GetFullPath("../../../..", AppContext.BaseDirectory);

    private readonly DirectoryInfo temporary = Directory.CreateTempSubdirectory("tutorial-");

    private static string Tutorial => Page("guides/getting-started.md");

    private static string CleanUp => Tutorial[Tutorial.IndexOf("## Clean up", StringComparison.Ordinal)..];

    [Fact]
    public async Task GettingStarted_HandlesADrill_AndFollowsAnAgentThroughAConditionAndACrash()
    {
        var output = await RunAsync(Tutorial);

        output.ShouldMatch(@"incident \d+: .*n3.*handled");
        output.ShouldMatch(@"(?m)^cn1 +critical +fs-failed +sdb1 ");
        output.ShouldMatch(@"incident \d+: cn1 panicked, handled");
        output.ShouldMatch(@"(?m)^\d+ +cn1 +panic +closed: rebooted .*BUG: kernel NULL pointer");
        output.ShouldMatch(@"(?m)^ +frames +nic_complete\+");
        output.ShouldMatch(@"(?m)^ +before +critical fs-failed sdb1");
        Lines("handler.log").ShouldBe(["Panic of n3, drill=1", "Panic of cn1, drill=0"]);
        Lines("webhook.log")
            .Where(line => line.Contains("\"opened\"", StringComparison.Ordinal))
            .Where(line => line.Contains("\"drill\": true", StringComparison.Ordinal))
            .ShouldHaveSingleItem()
            .ShouldContain("\"node\": \"n3\"");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task OnCall_CommandsWork_WhileTheTutorialsAgentIsDown()
    {
        // The long window keeps the incident open on a slow machine.
        var crash = TutorialUpTo("## Boot it again")
            .Replace("report panic", "report panic --window 10m", StringComparison.Ordinal);
        const string ShowFailures = $$"""
            ```sh
            until rasctl health | grep panicked; do sleep 1; done
            rasctl() { {{PatientRasctl}} || echo "FAILED with $?: $*"; }
            echo ON CALL
            ```

            """;
        var page = Page("guides/on-call.md");

        var output = await RunAsync(crash + ShowFailures + IncidentNumber().Replace(page, " $$id") + CleanUp);

        output = output[output.IndexOf("ON CALL", StringComparison.Ordinal)..];
        output
            .Split('\n')
            .Where(line => line.StartsWith("FAILED", StringComparison.Ordinal))
            .ShouldBe(["FAILED with 1: health"]);
        string[] expected =
        [
            "^WARNING: 1 agent panicked: cn1",
            @"^\d+ +cn1 +panic +open .* in nic_complete",
            "^ +next +Wait for cn1 to reboot",
            "^agent cn1: panicked",
            @"^\[ +81.103010\] +nic_poll",
            "^[0-9a-f]{16} +1 +cn1 ",
            "^n2 +0 +grpc ",
            @"^muted cn1 \(maintenance\)",
            "^ended the maintenance of cn1",
            @"^\d+ +cn1 +panic +closed: resolved by an operator",
            "^no active condition matches",
            @"^\d+ +oom of cn1 .* OPS-17",
            @"^\d+ .* admin +closed incident \d+ of cn1 +waiting for parts",
            @"^wrote incident-\d+\.tar\.gz",
        ];
        foreach (var pattern in expected)
        {
            output.ShouldMatch($"(?m){pattern}");
        }

        var commands = string.Concat(Blocks(page, "sh"));
        InlineCommand()
            .Matches(page)
            .Select(command => command.Groups[1].Value)
            .ShouldAllBe(command => commands.Contains(command, StringComparison.Ordinal));
    }

    [Fact]
    public async Task ApiExample_HandlesADrill()
    {
        Assert.SkipUnless(
            File.Exists("/usr/bin/grpc_python_plugin") && Directory.Exists("/usr/lib/python3/dist-packages/grpc"),
            "needs Debian's protobuf-compiler-grpc and python3-grpcio"
        );

        var output = await RunAsync(TutorialUpTo("## Run a drill") + Page("reference/grpc-api.md") + CleanUp);

        output.ShouldMatch(@"incident \d+: .*n2.*handled");
    }

    public void Dispose() => temporary.Delete(recursive: true);

    internal static string Page(string name) => File.ReadAllText(Path.Combine(Root, "docs", name));

    internal static IEnumerable<string> Blocks(string page, string language) =>
        CodeBlock()
            .Matches(page)
            .Where(block => block.Groups[1].Value == language)
            .Select(block => block.Groups[2].Value);

    private static string TutorialUpTo(string heading) =>
        Tutorial[..Tutorial.IndexOf(heading, StringComparison.Ordinal)];

    [GeneratedRegex(@" 42\b")]
    private static partial Regex IncidentNumber();

    [GeneratedRegex("`(rasctl [^`]+)`")]
    private static partial Regex InlineCommand();

    [GeneratedRegex(@"(?ms)^```(\w+)\n(.*?)^```$")]
    private static partial Regex CodeBlock();

    private IEnumerable<string> Lines(string name) =>
        temporary.GetFiles(name, SearchOption.AllDirectories).SelectMany(file => File.ReadLines(file.FullName));

    private async Task<string> RunAsync(string page)
    {
        // A subnet of its own, in case someone is following the tutorial on this machine.
        var script = string.Concat(Blocks(page, "sh"))
            .Replace("127.0.0.", $"127.5.{Environment.ProcessId % 256}.", StringComparison.Ordinal);
        const string Prelude = $$"""
            exec 2>&1
            trap 'jobs -rp | xargs -r kill -KILL' EXIT
            rasctl() { {{PatientRasctl}}; }

            """;
        var start = new ProcessStartInfo("timeout", ["300", "bash", "-euc", Prelude + script])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
        };
        File.CreateSymbolicLink(Path.Combine(temporary.FullName, "rasd"), Path.GetFullPath(Programs.Rasd));
        File.CreateSymbolicLink(Path.Combine(temporary.FullName, "rasctl"), Path.GetFullPath(Programs.Rasctl));
        start.Environment["PATH"] = $"{temporary.FullName}:{start.Environment["PATH"]}";
        start.Environment["TMPDIR"] = temporary.FullName;
        start.Environment["DOTNET_TieredCompilation"] = "1";

        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();

        TestContext.Current.TestOutputHelper?.WriteLine(output + string.Join('\n', Lines("log")));
        shell.ExitCode.ShouldBe(0);
        foreach (var expected in Blocks(page, "text"))
        {
            output.ShouldContain(expected, Case.Sensitive);
        }

        return output;
    }
}
