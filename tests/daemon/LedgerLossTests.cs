namespace ClusterRas.Daemon.Tests;

/// <summary>Servers that have lost their ledger wait, and health says for what.</summary>
public sealed class LedgerLossTests
{
    [Fact]
    public async Task EveryLedgerLost_ServersWaitThroughRestarts_UntilOrderedToStartEmpty()
    {
        using var cluster = new RealCluster(nodeCount: 3);
        await cluster.StartAsync();
        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        Damage(cluster[1]);
        File.Delete(Path.Combine(cluster[2].Data, "ledger.db"));
        Delete(cluster[3]);

        cluster[1].Start();
        cluster[2].Start();
        var early = await ProblemAsync(cluster, cluster[1], "lost on n1, n2; waiting for n3");
        early.Fix.ShouldStartWith("start rasd on n3");
        early.Fix.ShouldNotContain("cluster init");
        (await InitAsync(cluster, "--without", "n3")).Error.ShouldContain("not a new cluster");
        (await InitAsync(cluster, "--start-empty")).Error.ShouldContain("may still have the ledger: n3");

        await cluster[1].StopAsync();
        Directory.Delete(Directory.GetDirectories(cluster[1].Data, "set-aside-*").Single(), recursive: true);
        cluster[1].Start();
        cluster[3].Start();
        foreach (var node in cluster.Nodes)
        {
            var problem = await ProblemAsync(cluster, node, "lost on n1, n2, n3, and no server has a copy");
            problem.Code.ShouldBe("ledger_lost");
            problem.Fix.ShouldMatch("rasctl ledger restore FILE.*rasctl cluster init --start-empty");
        }

        (await Rasctl.RunAsync(cluster.TopologyPath, "health")).Status.ShouldBe(2);
        var done = await InitAsync(cluster, "--start-empty");
        done.Status.ShouldBe(0, done.Error);
        await cluster.MasterAsync();
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(2)));
    }

    [Fact]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task EmptiedServerMeetsItsAgent_ItKeepsRecording_WithNewIds_AndShowsTheLossUntilConfirmed()
    {
        using var cluster = new RealCluster(1, tuning: new([new(Fabric.ClusterOption.AgentPort, Ports.Next())]));
        var files = await TlsFiles.InitAsync(cluster);
        files.Enable(cluster[1]);
        await cluster.StartAsync();
        using var logind = new FakeLogind(cluster.Folder);
        await logind.StartBusAsync();
        await logind.StartServiceAsync();
        using var agent = new RealAgent(cluster, files);
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        agent.LogOom(0);
        agent.Start(logind);
        var earlier = (await cluster.SameOnAllAsync("the OOM", list => list.Count > 0))[0].Id;
        await Task.WhenAll(agent.StopAsync(), cluster[1].StopAsync());
        Directory.Delete(cluster[1].Data, recursive: true);
        await cluster.StartAsync();
        agent.LogOom(1);
        agent.Start(logind);

        (await ProblemAsync(cluster, cluster[1], "c1 was an agent of the earlier cluster")).Code.ShouldBe(
            "ledger_lost"
        );
        var later = await cluster.SameOnAllAsync("the next OOM", list => list.Count > 0);
        later.ShouldAllBe(incident => incident.Id > earlier + 1_000_000);

        var done = await InitAsync(cluster, "--start-empty", "--credentials", files.Admin);
        done.Out.ShouldContain("tokens and console sessions have ended", customMessage: done.Error);
        await cluster.UntilAsync("the loss is accepted", async () =>
            (await cluster[1].StatusAsync())?.Health.Problems.All(one => one.Code != "ledger_lost") == true
        );
    }

    [Fact]
    public async Task MostLedgersLost_HealthAdvisesARecoveryFromTheSurvivor()
    {
        using var cluster = new RealCluster(nodeCount: 3);
        await cluster.StartAsync();
        (await Rasctl.RunAsync(cluster.TopologyPath, "nodes", "quarantine", "n2", "--why", "bad DIMM")).Status.ShouldBe(
            0
        );
        await cluster.UntilAsync("n3 has the quarantine", () => IsQuarantinedAsync(cluster[3]));

        // Only an orderly stop is sure to store the commit index, without which a lone server does not show the entry.
        await cluster[3].StopAsync();
        await Task.WhenAll(cluster[1].StopAsync(Posix.Kill), cluster[2].StopAsync(Posix.Kill));
        Delete(cluster[1]);
        Delete(cluster[2]);
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        foreach (var node in cluster.Nodes)
        {
            var problem = await ProblemAsync(
                cluster,
                node,
                "only 1 of 3 voters available, 2 needed; n1, n2 cannot vote"
            );
            problem.Fix.ShouldBe("stop rasd on n1, n2, then plan a recovery: rasctl recover --lost n1,n2");
        }

        (await InitAsync(cluster, "--start-empty")).Error.ShouldContain("already belongs");
        (await IsQuarantinedAsync(cluster[3])).ShouldBeTrue();
    }

    private static async Task<bool> IsQuarantinedAsync(RealNode node) =>
        (await node.StatusAsync())?.Conditions.Any(one => one.Latest.Type == "quarantine") == true;

    private static void Damage(RealNode node)
    {
        File.Delete(Path.Combine(node.Data, "ledger.db-wal"));
        File.WriteAllBytes(Path.Combine(node.Data, "ledger.db"), new byte[8192]);
    }

    private static void Delete(RealNode node) => Array.ForEach(Directory.GetFiles(node.Data, "ledger.*"), File.Delete);

    private static Task<Rasctl> InitAsync(RealCluster cluster, params string[] options) =>
        Rasctl.RunAsync(cluster.TopologyPath, ["cluster", "init", .. options]);

    private static async Task<(string Code, string Fix)> ProblemAsync(RealCluster cluster, RealNode node, string text)
    {
        var problem = await cluster.UntilAsync($"{node.Name} says: {text}", async () =>
            (await node.StatusAsync())?.Health.Problems.FirstOrDefault(one =>
                one.Message.Contains(text, StringComparison.Ordinal)
            )
        );
        return (problem.Code, problem.Fix);
    }
}
