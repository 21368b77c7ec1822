using System.Diagnostics;
using System.Text.RegularExpressions;

namespace ClusterRas.Daemon.Tests;

/// <summary>Runs the <c>sh</c> blocks of the manual in one shell, and expects its <c>text</c> blocks in the output.</summary>
public sealed partial class TutorialTests : IDisposable
{
    private const string CleanUp = "## Clean up";

    private static readonly string Root = Path.GetFullPath("../../../..", AppContext.BaseDirectory);

    private readonly DirectoryInfo temporary = Directory.CreateTempSubdirectory("tutorial-");

    [Fact]
    public async Task GettingStarted_HandlesADrillOnce_NotifiesIt_AndReplacesANode()
    {
        var output = await RunAsync(Page("guides/getting-started.md"));

        output.ShouldMatch(@"incident \d+: .*n3.*handled");
        output.ShouldMatch(@"(?m)^\d+ +n3 +panic +closed: rebooted .* drill, handled");
        Lines("handler.log").ShouldBe(["Panic of n3, drill=1"]);
        Lines("webhook.log")
            .Where(line => line.Contains("\"opened\"", StringComparison.Ordinal))
            .Where(line => line.Contains("\"panic\"", StringComparison.Ordinal))
            .ShouldHaveSingleItem()
            .ShouldContain("\"node\": \"n3\"");
    }

    [Fact]
    public async Task ApiExample_HandlesADrill()
    {
        Assert.SkipUnless(
            File.Exists("/usr/bin/grpc_python_plugin") && Directory.Exists("/usr/lib/python3/dist-packages/grpc"),
            "needs Debian's protobuf-compiler-grpc and python3-grpcio"
        );
        var tutorial = Page("guides/getting-started.md");

        var output = await RunAsync(
            tutorial[..tutorial.IndexOf("## Run a drill", StringComparison.Ordinal)]
                + Page("reference/grpc-api.md")
                + tutorial[tutorial.IndexOf(CleanUp, StringComparison.Ordinal)..]
        );

        output.ShouldMatch(@"incident \d+: .*n2.*handled");
    }

    public void Dispose() => temporary.Delete(recursive: true);

    internal static string Page(string name) => File.ReadAllText(Path.Combine(Root, "docs", name));

    internal static IEnumerable<string> Blocks(string page, string language) =>
        CodeBlock()
            .Matches(page)
            .Where(block => block.Groups[1].Value == language)
            .Select(block => block.Groups[2].Value);

    [GeneratedRegex(@"(?ms)^```(\w+)\n(.*?)^```$")]
    private static partial Regex CodeBlock();

    private IEnumerable<string> Lines(string name) =>
        temporary.GetFiles(name, SearchOption.AllDirectories).SelectMany(file => File.ReadLines(file.FullName));

    private async Task<string> RunAsync(string page)
    {
        // A subnet of its own, in case someone is following the tutorial on this machine.
        var script = string.Concat(Blocks(page, "sh"))
            .Replace("127.0.0.", $"127.5.{Environment.ProcessId % 256}.", StringComparison.Ordinal);
        var start = new ProcessStartInfo(
            "timeout",
            ["180", "bash", "-euc", "exec 2>&1; trap 'jobs -rp | xargs -r kill -KILL' EXIT\n" + script]
        )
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
