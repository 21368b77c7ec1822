using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Tests;

/// <summary>What pages show of maps and configuration is what the commands do: it is run, in a copy of tests/ctl/maps.</summary>
public sealed partial class TopologyPageTests : IDisposable
{
    private const string PageName = "topology.md";

    private readonly string folder = Directory.CreateTempSubdirectory("maps").FullName;

    public TopologyPageTests()
    {
        var topologies = Path.Combine(AppContext.BaseDirectory, "maps");
        foreach (var file in Directory.EnumerateFiles(topologies, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(topologies, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(PageName, 2)]
    [InlineData("config.md", 1)]
    [InlineData("sysSentry.md", 1)]
    public async Task Commands_OnThePage_SayWhatThePageShows(string name, int least)
    {
        var page = ReadPage(name);
        var fresh = new StringBuilder();
        var at = 0;
        var count = 0;
        foreach (var block in Block().Matches(page).Cast<Match>())
        {
            fresh.Append(page.AsSpan(at, block.Index - at));
            at = block.Index + block.Length;
            fresh.Append("```\n");
            foreach (
                var line in block
                    .Groups[1]
                    .Value.Split('\n')
                    .Where(line => line.StartsWith("$ ", StringComparison.Ordinal))
            )
            {
                fresh.Append(await RunAsync(line));
                count++;
            }

            fresh.Append("```\n");
        }

        fresh.Append(page.AsSpan(at));
        count.ShouldBeGreaterThanOrEqualTo(least);
        Compare(fresh.ToString(), page, name);
    }

    [Fact]
    public async Task SampleCommands_PrintTheirGoldenOutput()
    {
        const string name = "topology-commands.txt";
        var lines = ReadPage($"goldens/{name}").Split('\n').Where(line => line.StartsWith('$')).ToList();
        var output = new StringBuilder();
        foreach (var line in lines)
        {
            output.Append(await RunAsync(line));
        }

        lines.Count.ShouldBeGreaterThanOrEqualTo(20);
        output.ToString().ShouldBeGolden(name);
    }

    [Fact]
    public void Rules_OnThePage_AreAllRules() =>
        CompareTable(
            PageName,
            "rules",
            ["Rule", "Severity", "Why it matters"],
            TopologyRule.All.Select(rule => new[] { $"`{rule.Name}`", TopologyRule.WordOf(rule.Severity), rule.Why })
        );

    [Fact]
    public void Options_OnThePage_AreAllOptions()
    {
        foreach (
            var (marker, options) in new[]
            {
                ("node options", NodeOption.All.AsEnumerable()),
                ("agent options", AgentFile.Options.Except(NodeOption.All)),
            }
        )
        {
            CompareTable(
                "config.md",
                marker,
                ["Member", "Flag", "Meaning", "Default"],
                options.Select(option =>
                    new[]
                    {
                        $"`{option.Name}`",
                        string.Join(", ", option.Aliases.Prepend(option.CommandLine).Select(flag => $"`{flag}`")),
                        option.What + (option.Choices.IsEmpty ? "" : $": {string.Join(", ", option.Choices)}"),
                        option.Default,
                    }
                )
            );
        }

        CompareTable(
            "config.md",
            "cluster options",
            ["Member", "Meaning", "Default", "Range"],
            ClusterOption.All.Select(option =>
                new[]
                {
                    $"`{option.Member}.{option.Name}`",
                    option.What,
                    $"{option.Default}",
                    $"{option.Min} to {option.Max}",
                }
            )
        );
    }

    private static void CompareTable(string name, string marker, string[] headings, IEnumerable<string[]> rows)
    {
        var page = ReadPage(name);
        var start = page.IndexOf('\n', page.IndexOf($"<!-- {marker}", StringComparison.Ordinal)) + 1;
        var end = page.IndexOf($"<!-- end of {marker}", StringComparison.Ordinal);
        var lines = rows.Prepend([.. headings.Select(_ => "---")])
            .Prepend(headings)
            .Select(cells =>
                $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |\n"
            );
        Compare(page[..start] + string.Concat(lines) + page[end..], page, name);
    }

    private async Task<string> RunAsync(string line)
    {
        // The shell's part: quotes, and files by their names.
        var words = Word()
            .Matches(line)
            .Select(word => word.Groups[1].Value + word.Groups[2].Value + word.Groups[3].Value)
            .Skip(2);
        var run = await Run.OfAsync([.. words.Select(InFolder)]);
        var text = (run.Error + run.Out).Replace(folder + "/", "", StringComparison.Ordinal);
        return $"{line}\n{text}{(text.Length == 0 || text.EndsWith('\n') ? "" : "\n")}";
    }

    private string InFolder(string word) =>
        FileName().IsMatch(word) || Directory.Exists(Path.Combine(folder, word)) ? Path.Combine(folder, word) : word;

    private static string ReadPage(string name) => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, name));

    private static void Compare(string fresh, string page, string name)
    {
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 })
        {
            var docs = Path.Combine(AppContext.BaseDirectory, "../../../../docs");

            // A guide and a reference page may have the same name.
            var paths = Directory.GetFiles(docs, name, SearchOption.AllDirectories);
            File.WriteAllText(
                paths.Length == 1 ? paths[0] : paths.Single(path => File.ReadAllText(path) == page),
                fresh
            );
            File.WriteAllText(Path.Combine(AppContext.BaseDirectory, name), fresh);
            return;
        }

        fresh.ShouldBe(page, "regenerate with: CLUSTERRAS_REWRITE_GOLDENS=1 ./x test ctl options");
    }

    [GeneratedRegex(@"^```\n(\$ rasctl (?:topology (?!probe)|config )[\s\S]*?)^```\n", RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?:'([^']*)'|""([^""]*)""|([^\s'""]+))")]
    private static partial Regex Word();

    [GeneratedRegex(@"^[\w-]+\.(?:json|sh|txt|svg)$")]
    private static partial Regex FileName();
}
