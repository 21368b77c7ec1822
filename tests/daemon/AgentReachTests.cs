using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>A real agent says what is wrong with it, to the servers and to rasctl on its machine.</summary>
[SupportedOSPlatform("linux")]
public sealed class AgentReachTests : IDisposable
{
    private readonly RealCluster cluster = new(1, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
    private TlsFiles files = null!;

    public void Dispose() => cluster.Dispose();

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AnAgent_WarnsOfItsToken_AnswersRasctl_AndFollowsANewCa()
    {
        using var logind = new FakeLogind(cluster.Folder);
        using var agent = await StartAsync(logind, tokenDays: 1);
        await ProblemsAreAsync("agents_token_expiring");
        var health = await OnAgentAsync("health");
        health.Output.ShouldMatch("^WARNING: c1 .*join token expires");
        health.ExitCode.ShouldBe(1);

        await RotateCaAsync();
        var report = await OnAgentAsync("report", "oom", "--message", "after the rotation");
        report.EnsureSuccess().Output.ShouldContain("c1 ran out of memory");
        var status = JsonNode.Parse((await OnAgentAsync("status", "--json")).EnsureSuccess().Output)!;
        ((string?)status["master"]).ShouldBe("n1");
        ((string?)(await NodeAsync())["version"]).ShouldBe((string)status["version"]!);
        (await OnAgentAsync("events", "list")).Error.ShouldContain("this machine is an agent");

        await agent.StopAsync();
        (await OnAgentAsync("health")).Output.ShouldStartWith("UNKNOWN: this machine is an agent");
        await FailedFeatureIsShownAsync(agent, logind);

        await cluster[1].StopAsync();
        (await OnAgentAsync("report", "oom", "--window", "1s")).Error.ShouldContain("the agent keeps the report");
    }

    /// <summary>On demand, because it waits for several self-checks.</summary>
    [Fact(Explicit = true)]
    public async Task AnAgent_WithOutdatedFiles_OrFailingCalls_IsNotOk()
    {
        using var logind = new FakeLogind(cluster.Folder);
        using var agent = await StartAsync(logind, tokenDays: 90);
        await RotateCaAsync();
        await files.PkiAsync("rotate-ca", "--finish");
        await ProblemsAreAsync("agents_token_invalid", "agents_ca_outdated");

        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        File.Copy(files.In("ca/ca.crt"), CaPath, overwrite: true);
        await ProblemsAreAsync();

        await File.WriteAllTextAsync(CaPath, "damaged");
        await ProblemsAreAsync("agents_calls_failing");
        (await OnAgentAsync("health")).Output.ShouldMatch("^CRITICAL: c1 cannot call the servers: .*is damaged");

        File.Copy(files.In("ca/ca.crt"), CaPath, overwrite: true);
        await ProblemsAreAsync();
    }

    private string[] AsAdmin => ["--credentials", files.Admin, "--timeout=60000"];

    private string CaPath => Path.Combine(cluster.Folder, "ca.crt");

    private string ConfigPath => Path.Combine(cluster.Folder, "agent.json");

    private async Task<RealAgent> StartAsync(FakeLogind logind, int tokenDays)
    {
        files = await TlsFiles.StartAsync(cluster);
        File.Copy(files.In("ca/ca.crt"), CaPath);
        var agent = new RealAgent(cluster, files, CaPath);
        await File.WriteAllTextAsync(ConfigPath, $$"""{"version": 1, "data": "{{agent.Data}}"}""");
        string[] create = ["token", "create", "site", "--role", "join", "--days", $"{tokenDays}"];
        await File.WriteAllTextAsync(agent.TokenPath, await files.RunAsync([.. create, "--ca", files.In("ca")]));
        agent.Start(logind);
        await agent.SaidAsync("boot.recorded");
        return agent;
    }

    /// <summary>The agent's socket for rasctl is in use at first, so that feature fails, and then recovers.</summary>
    private async Task FailedFeatureIsShownAsync(RealAgent agent, FakeLogind logind)
    {
        using (var other = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            other.Bind(Options.AgentSocket.Of(agent.Data));
            agent.Start(logind);
            await cluster.UntilAsync("the servers know of the failure", async () =>
                $"{(await NodeAsync())["problems"]}".Contains("feature_failed", StringComparison.Ordinal)
            );
        }

        // Health is evaluated once a second, so it follows the node list.
        await cluster.UntilAsync("health names the agent", async () =>
            (await Rasctl.RunAsync(cluster.TopologyPath, ["health", .. AsAdmin])).Out.Contains(
                "1 agent (c1) had a feature fail",
                StringComparison.Ordinal
            )
        );
        await cluster.UntilAsync("the agent names the feature", async () =>
            (await OnAgentAsync("health")).Output.Contains("the rasctl socket has failed", StringComparison.Ordinal)
        );
    }

    /// <summary>The server reads its bundle in place. The agent keeps its copy of the old CA.</summary>
    private async Task RotateCaAsync()
    {
        await files.PkiAsync("rotate-ca");
        await files.PkiAsync("rotate");
        using var certificate = files.KeyPair("n1/tls/node");
        await cluster.SaidAsync(cluster[1], certificate.SerialNumber.ToLowerInvariant());
    }

    private Task<Command> OnAgentAsync(params string[] arguments) =>
        Command.RunAsync(
            [Programs.Rasctl, .. arguments, "--timeout", "30000"],
            new Launch().With("CLUSTERRAS_AGENT_CONFIG", ConfigPath)
        );

    private async Task<JsonNode> NodeAsync() =>
        JsonNode.Parse(await files.RunAsync(["nodes", "c1", "--json", .. AsAdmin]))!["nodes"]![0]!;

    private Task ProblemsAreAsync(params string[] codes) =>
        new Wait(TimeSpan.FromMinutes(2), 500).EventuallyAsync(
            async () =>
            {
                var run = await Rasctl.RunAsync(cluster.TopologyPath, ["health", "--json", .. AsAdmin]);
                var health = JsonNode.Parse(run.Out)!;
                ((string?)health["health"]).ShouldNotBe("unknown");
                health["problems"]!
                    .AsArray()
                    .Select(problem => $"{problem!["code"]}")
                    .Where(code => code.StartsWith("agents_", StringComparison.Ordinal))
                    .ShouldBe(codes, ignoreOrder: true);
            },
            error => error is ShouldAssertException
        );
}
