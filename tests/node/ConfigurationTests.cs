using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

/// <summary>The digests of a node's configuration, their collection from agents, and their comparison.</summary>
public sealed class ConfigurationTests : IDisposable
{
    private const string Pager = """{ "name": "p", "webhook": "https://h/a", "events": ["oom", "panic"] }""";

    private readonly Scratch scratch = new();
    private readonly ManualTime time = new();
    private readonly ConfigurationBoard board;
    private readonly AgentConfigurations agents;

    public ConfigurationTests()
    {
        board = new(time);
        agents = new(board, Key(1), time);
    }

    public void Dispose() => scratch.Dispose();

    [Theory]
    [InlineData("""/* x */ { "events": ["panic", "oom"], "webhook": "https://h/a", "name": "p", }""", true)]
    [InlineData("""{ "name": "p", "webhook_file": "url", "events": ["oom", "panic"] }""", true)]
    [InlineData("""{ "name": "p", "webhook": "https://h/b", "events": ["oom", "panic"] }""", false)]
    [InlineData("""{ "name": "p", "webhook": "https://h/a", "events": ["oom"] }""", false)]
    [InlineData("""{ "name": "p", "webhook": "https://h/a", "events": ["oom", "panic"], "end": false }""", false)]
    public void AChannelsDigest_CoversItsSettings_AndNotTheirLayout(string other, bool isSame)
    {
        File.WriteAllText(scratch.Path("url"), "https://h/a\n");

        (Digest(other, withSecrets: true) == Digest(Pager, withSecrets: true)).ShouldBe(isSame);
        (Digest(other, withSecrets: false) == Digest(Pager, withSecrets: false)).ShouldBe(isSame);
    }

    [Theory]
    [InlineData(""" "webhook": "https://ann:SECRET@h/a" """)]
    [InlineData(""" "webhook": "https://h/a?key=SECRET" """)]
    [InlineData(""" "webhook": "https://h/a", "token_file": "token" """)]
    [InlineData(""" "webhook": "https://h/a", "basic_auth": { "username": "u", "password": "SECRET" } """)]
    [InlineData(""" "webhook": "https://h/a", "http_headers": { "X-Key": { "files": ["token"] } } """)]
    [InlineData(""" "command": ["/bin/mail", "SECRET"] """)]
    public void ASecret_CountsOnlyInADigestThatWillBeKeyed(string members)
    {
        With("one", withSecrets: false).ShouldBe(With("two", withSecrets: false));
        With("one", withSecrets: true).ShouldNotBe(With("two", withSecrets: true));

        string With(string secret, bool withSecrets)
        {
            File.WriteAllText(scratch.Path("token"), secret);
            return Digest($$"""{ "name": "p", {{members.Replace("SECRET", secret)}} }""", withSecrets);
        }
    }

    [Fact]
    public void DigestsThatCoverSecrets_DependOnTheClusterKey()
    {
        var plain = new V1.NodeConfiguration
        {
            ChannelsDigest = "a",
            ChecksDigest = "a",
            HandlersDigest = "a",
            Channels = { ["p"] = "a" },
        };
        var (one, two) = (plain.Clone(), plain.Clone());
        Key(1).Apply(one);
        Key(2).Apply(two);

        one.KeyId.ShouldNotBe(two.KeyId);
        Of(one).Intersect([.. Of(two), "a"]).ShouldBeEmpty();

        static string[] Of(V1.NodeConfiguration it) =>
            [it.ChannelsDigest, it.ChecksDigest, it.HandlersDigest, it.Channels["p"]];
    }

    [Fact]
    public void Servers_ThatDiffer_AreNamed_ButNotForAnotherKeyOrAHandlerThatOnlySomeHave()
    {
        ConfiguredNode[] nodes =
        [
            new(
                "n1",
                true,
                new() { Channels = { ["pager"] = "a", ["chat"] = "c" }, Handlers = { ["h"] = "x", ["own"] = "z" } }
            ),
            new("n2", true, new() { Channels = { ["pager"] = "a", ["chat"] = "c" }, Handlers = { ["h"] = "y" } }),
            new("n3", true, new() { Channels = { ["pager"] = "b" }, ChecksDigest = "d" }),
            new("n4", true, new() { KeyId = 1, Channels = { ["pager"] = "e", ["chat"] = "f" } }),
            new("n5", false, new()),
        ];

        Findings(nodes)
            .ShouldBe([
                "channels_differ chat is missing on n3; pager is a on n[1-2], b on n3",
                "handlers_differ h is x on n1, y on n2",
            ]);
    }

    [Fact]
    public void TenThousandAgents_MakeAFewShortProblems()
    {
        var nodes = Enumerable
            .Range(1, 10_000)
            .Select(at => new ConfiguredNode(
                $"c{at}",
                false,
                new() { RulesDigest = at > 9000 ? "" : "a", ReloadProblem = $"f{at % 500}" }
            ));

        var findings = Findings([.. nodes]);

        findings.Count.ShouldBe(2);
        findings[0].ShouldEndWith("; and 496 more");
        findings[0].Length.ShouldBeLessThan(2000);
        findings[1].ShouldBe("rules_differ a on c[1-9000]; none on c[9001-10000]");
    }

    [Fact]
    public void Agents_AreAskedAtALimitedRate_UntilAllHaveReported_AndAgainOnlyWithNewsOrANewBoot()
    {
        for (var second = 0; second < 10_000 / AgentConfigurations.AsksPerSecond; second++)
        {
            var asked = Enumerable.Range(0, 10_000).Select(Beat).Where(agents.Ask).ToList();
            asked.Count.ShouldBe(AgentConfigurations.AsksPerSecond);
            asked.ForEach(beat => agents.Take(beat.Node, new() { BootLow = 1 }));
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Enumerable.Range(0, 10_000).Select(Beat).Where(agents.Ask).ShouldBeEmpty();
        agents.Ask(Beat(1) with { HasNewConfiguration = true }).ShouldBeTrue();
        agents.Ask(Beat(2) with { Boot = new(2) }).ShouldBeTrue();
    }

    [Fact]
    public void AnAgentThatNeverAnswers_IsAskedRarely_ButAtOnceWhenItIsUpgraded()
    {
        var asks = 0;
        for (var second = 0; second < 3600; second++, time.Advance(TimeSpan.FromSeconds(1)))
        {
            asks += agents.Ask(Beat(0)) ? 1 : 0;
        }

        asks.ShouldBeInRange(6, 16);
        agents.Ask(Beat(0) with { HasNewConfiguration = true }).ShouldBeTrue();
    }

    [Fact]
    public void ARunOfACheck_CountsOnlyForItsBoot()
    {
        var node = Beat(0).Node;
        agents.Take(
            node,
            new()
            {
                BootLow = 1,
                Checks =
                {
                    new V1.CheckState
                    {
                        Name = "nhc",
                        LastRunAgeMs = 0,
                        HoldsRelease = true,
                        TimeoutSeconds = 9,
                    },
                },
            }
        );

        var check = board.Find(node, new(1))!.Checks.ShouldHaveSingleItem();
        (check.HasLastRunAgeMs, check.HoldsRelease, check.TimeoutSeconds).ShouldBe((true, true, 9u));
        board.Find(node, new(2)).ShouldBeNull();
    }

    private static DigestKey Key(byte value) =>
        new([
            [.. Enumerable.Repeat(value, 32)],
        ]);

    private static AgentHeartbeat Beat(int agent) =>
        new(new NodeId(1000 + agent), new BootId(1), new NodeId(0), new Die(0), 1, default, WantsReply: true);

    private static List<string> Findings(ConfiguredNode[] nodes) =>
        [.. ConfigurationViewBuilder.Problems(nodes).Select(one => $"{one.Code} {one.Message.Split(": ", 2)[1]}")];

    private string Digest(string channel, bool withSecrets)
    {
        File.WriteAllText(scratch.Path("channels.json"), $$"""{ "version": 1, "channels": [{{channel}}] }""");
        File.WriteAllText(scratch.Path("rasd.json"), """{ "version": 1, "notifications": "channels.json" }""");
        var settings = RasdSettings.Read(new(IsAgent: false, scratch.Path("rasd.json")));
        settings.Notifications.Channels.ShouldHaveSingleItem();
        return SettingsDigests.Channels(settings, withSecrets)["p"];
    }
}
