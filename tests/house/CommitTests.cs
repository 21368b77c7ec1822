using System.Text.RegularExpressions;

namespace ClusterRas.House.Tests;

/// <summary>Features commit through ClusterClient, which alone waits, retries and reads the master's refusals.</summary>
public partial class CommitTests
{
    private const string Core = "src/Node/Core/";
    private const string Protocol = "src/Protocol/";

    [Fact]
    public void OnlyTheCore_SendsRequestsToTheStateMachine() =>
        Matching(RawRequest(), Core, Protocol, "src/Transport/Recording/")
            .ShouldBeEmpty("use ClusterClient.CommitAsync");

    [Fact]
    public void OnlyTheCore_ReadsTheTextOfARefusal() =>
        Matching(RetryText(), Core, Protocol).ShouldBeEmpty("use CommitPolicy and CommitResult.Status");

    /// <summary>Older masters send these texts too, so they cannot be reworded.</summary>
    [Fact]
    public void TheTextsThatTheClientKnows_AreThoseThatTheMasterSends()
    {
        var master = string.Concat(House.Files("src/Protocol", "*.cs").Select(House.Read));
        var known = Constant()
            .Matches(House.Read($"{Core}CommitResult.cs"))
            .Select(match => match.Groups[1].Value)
            .ToList();

        known.ShouldNotBeEmpty();
        known.Where(text => !master.Contains(text, StringComparison.Ordinal)).ShouldBeEmpty();
        ClusterRas.Protocol.AttachmentRules.Retry.ShouldBe("the incident or the master has changed; try again");
    }

    private static IEnumerable<string> Matching(Regex pattern, params string[] allowed) =>
        House
            .Files("src", "*.cs")
            .Where(file => !allowed.Any(folder => file.StartsWith(folder, StringComparison.Ordinal)))
            .Where(file => pattern.IsMatch(House.Read(file)));

    [GeneratedRegex(@"\bWishDesk\b|\bInput\.Asked\b")]
    private static partial Regex RawRequest();

    [GeneratedRegex(
        @"Rules\.Retry\b|CommitResult\.(MasterChanging|MasterBusy|NotCaughtUp|HandoverFailed)|master has changed; try again|master is changing; try again|its disk; try again|""it is not caught up"
    )]
    private static partial Regex RetryText();

    [GeneratedRegex("const string \\w+ = \"(.+)\";")]
    private static partial Regex Constant();
}
