using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterRas.Ctl.Logs;

namespace ClusterRas.Ctl.Tests;

/// <summary>rasctl explains every log event, with the text from the event's declaration.</summary>
public sealed class LogsTests
{
    [Fact]
    public void Catalog_IsGeneratedFromTheDeclarations()
    {
        var sources = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(Here())!, "..", "..", "src"));
        var declared = Directory
            .EnumerateFiles(sources, "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => LogDeclarations.Parse(File.ReadAllText(file)))
            .OrderBy(one => one.Group, StringComparer.OrdinalIgnoreCase)
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .ToList();

        declared.Select(one => one.Name).ShouldBeUnique();
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 })
        {
            File.WriteAllLines(
                Path.Combine(sources, "Ctl", "Logs", "events.tsv"),
                [
                    "# Generated from the declarations in src: CLUSTERRAS_REWRITE_GOLDENS=1 ./x test ctl",
                    .. declared.Select(one => $"{one.Name}\t{one.Group}\t{one.Meaning}\t{one.Action}".TrimEnd()),
                ]
            );
            return;
        }

        const string Stale = "src/Ctl/Logs/events.tsv is stale; run CLUSTERRAS_REWRITE_GOLDENS=1 ./x test ctl";
        declared.Except(LogCatalog.All).ShouldBeEmpty(Stale);
        LogCatalog.All.Except(declared).ShouldBeEmpty(Stale);
    }

    [Theory]
    [InlineData("""[LoggerMessage(EventName = "a.b")]""", "a.b needs")]
    [InlineData("/// <summary>No group.</summary>\n[LoggerMessage(EventName = \"a.b\")]", "a.b needs")]
    [InlineData("""[LoggerMessage(Message = "No name")]""", "needs an EventName")]
    public void Declaration_WithoutNameGroupOrSummary_IsRejected(string declaration, string problem)
    {
        var source = $"""
            /// <summary group="Links">Documented.</summary>
            [LoggerMessage(EventName = "a.a")]
            static partial void First(ILogger log);

            {declaration}
            static partial void Second(ILogger log);
            """;

        Should.Throw<FormatException>(() => LogDeclarations.Parse(source).ToList()).Message.ShouldContain(problem);
    }

    [Fact]
    public async Task Explain_AName_AlsoWithTheColonOfItsLine()
    {
        var run = await Run.OfAsync("logs", "explain", "window.over:");

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldStartWith("window.over (Reports and acks)\n  means  A window ended without an answer.");
        run.Out.ShouldContain("\n  to do  Check for a lost quorum (rasctl status)");
    }

    [Fact]
    public async Task Explain_ANameThatIsNone_GuessesWhatWasMeant()
    {
        var run = await Run.OfAsync("logs", "explain", "window.ovr");

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain("unknown log event \"window.ovr\"; did you mean \"window.over\"?");
    }

    [Fact]
    public async Task Explain_All_AsATable_AndAsJson()
    {
        var table = await Run.OfAsync("logs", "explain");
        var json = await Run.OfAsync("logs", "explain", "--json");

        LogCatalog.All.ShouldAllBe(one => table.Out.Contains(one.Name, StringComparison.Ordinal));
        using var read = JsonDocument.Parse(json.Out);
        read.RootElement.GetProperty("names").GetArrayLength().ShouldBe(LogCatalog.All.Count);
    }

    private static string Here([CallerFilePath] string path = "") => path;
}
