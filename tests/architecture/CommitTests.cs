using System.Text.RegularExpressions;

namespace ClusterRas.Architecture.Tests;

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
    public void OnlyTheCodec_ReadsTheTextOfARefusal() =>
        Matching(RetryText(), "src/Codec/RefusalCodes.cs", Protocol)
            .ShouldBeEmpty("use CommitPolicy and CommitResult.Status");

    private static IEnumerable<string> Matching(Regex pattern, params string[] allowed) =>
        Repository
            .Files("src", "*.cs")
            .Where(file => !allowed.Any(folder => file.StartsWith(folder, StringComparison.Ordinal)))
            .Where(file => pattern.IsMatch(Repository.Read(file)));

    [GeneratedRegex(@"\bProposalRegistry\b|\bInput\.Asked\b")]
    private static partial Regex RawRequest();

    [GeneratedRegex(
        @"MasterReply\.|master has changed; try again|master is changing; try again|its disk; try again|""it is not caught up"
    )]
    private static partial Regex RetryText();
}
