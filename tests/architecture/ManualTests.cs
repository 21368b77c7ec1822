using System.Text.RegularExpressions;

namespace ClusterRas.Architecture.Tests;

/// <summary>References into the manual. <see cref="ArchitectureTests"/> checks that linked files exist.</summary>
public partial class ManualTests
{
    [Fact]
    public void Anchors_MatchAHeading()
    {
        var links = (
            from file in Repository.Files(".", "*.md")
            from Match link in AnchorLink().Matches(Prose(file))
            let path = link.Groups[1].Value
            select (
                File: file,
                Target: path.Length == 0 ? file : Path.Combine(Path.GetDirectoryName(file)!, path),
                Anchor: link.Groups[2].Value
            )
        ).ToList();

        links.ShouldNotBeEmpty();
        links.Where(link => !Anchors(link.Target).Contains(link.Anchor)).ShouldBeEmpty();
    }

    [Fact]
    public void PagesNamedInSource_Exist()
    {
        var missing =
            from file in Repository.Files("src", "*.cs")
            from Match page in PagePath().Matches(Repository.Read(file))
            where
                !File.Exists(Path.Combine(Repository.Root, page.Groups[1].Value))
                || (page.Groups[2].Success && !Anchors(page.Groups[1].Value).Contains(page.Groups[2].Value))
            select $"{file}: {page.Value}";

        missing.ShouldBeEmpty();
    }

    [Fact]
    public void HealthPage_ListsExactlyTheProblemCodes()
    {
        var raised =
            from file in Repository.Files("src", "*.cs")
            let source = Repository.Read(file)
            where source.Contains("HealthProblem", StringComparison.Ordinal)
            from Match call in ProblemCall().Matches(source)
            select call.Groups[1].Value;
        var listed =
            from Match row in ProblemRow().Matches(Repository.Read("docs/reference/health.md"))
            from Capture code in row.Groups[1].Captures
            select code.Value;

        listed.ShouldBe(raised.Distinct(), ignoreOrder: true);
    }

    [Fact]
    public void OnCallPage_ListsExactlyTheAlertRules()
    {
        static IEnumerable<string> Alerts(string file) =>
            AlertName().Matches(Repository.Read(file)).Select(name => name.Value).Distinct();

        Alerts("docs/guides/on-call.md")
            .ShouldBe(Alerts("deploy/prometheus/alerts.yml").Append("ClusterRasIncident"), ignoreOrder: true);
    }

    [Fact]
    public void Index_LinksToEveryPage()
    {
        var index = Repository.Read("docs/README.md");

        Repository
            .Files("docs", "*.md")
            .Select(file => Path.GetRelativePath("docs", file))
            .Where(page => page.Count(character => character == '/') == 1)
            .Where(page => !index.Contains($"]({page})", StringComparison.Ordinal))
            .ShouldBeEmpty();
    }

    [GeneratedRegex(@"\bClusterRas[A-Z]\w+")]
    private static partial Regex AlertName();

    [GeneratedRegex(@"(?:\b(?:Warning|Critical)\(|(?:HealthLevel|AgentFaults)\.\w+,)\s*""([a-z0-9_]+)"",")]
    private static partial Regex ProblemCall();

    [GeneratedRegex(@"(?m)^\|(?: `([a-z0-9_]+)`,?)+ \| (?:critical|warning|unknown)")]
    private static partial Regex ProblemRow();

    private static string Prose(string file) => CodeBlock().Replace(Repository.Read(file), "");

    private static IEnumerable<string> Anchors(string file) =>
        Heading()
            .Matches(Prose(file))
            .Select(heading => Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant());

    [GeneratedRegex(@"\]\(([\w./-]+\.md)?#([^)\s]+)\)")]
    private static partial Regex AnchorLink();

    [GeneratedRegex(@"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?")]
    private static partial Regex PagePath();

    [GeneratedRegex("(?s)```.*?```")]
    private static partial Regex CodeBlock();

    [GeneratedRegex("(?m)^#+ (.+)$")]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
