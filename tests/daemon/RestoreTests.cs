using System.Text.Json;

namespace ClusterRas.Daemon.Tests;

/// <summary>All disks of a cluster are gone, and somebody has a copy of one ledger.</summary>
public sealed class RestoreTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Cluster_OfWhichOneCopyIsLeft_GoesOnWithAllThatItKnew()
    {
        await cluster.StartAsync();
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(1)));
        var known = await cluster.SameOnAllAsync("the panic", incidents => incidents.Any(one => one.AckedCount > 0));
        var node = cluster[3];
        var ledger = Path.Combine(node.Data, "ledger.db");
        var committed = (long)(await cluster.UntilAsync("it answers", node.StatusAsync)).CommitIndex;
        await cluster.UntilAsync("the running node has moved its journal into the database", () =>
            Task.FromResult(Storage.LedgerVerifier.Run(ledger).LastIndex >= committed)
        );
        node.Data = Path.Combine(cluster.Folder, "restored");

        var (status, text) = await Rasd.RunAsync([.. node.Arguments(), "--restore", ledger]);

        status.ShouldBe(0, string.Join('\n', text));
        foreach (var each in cluster.Nodes)
        {
            each.Kill();
            each.NewBoot();
        }

        Directory.Delete(cluster[1].Data, recursive: true);
        Directory.Delete(cluster[2].Data, recursive: true);
        (await Rasd.RunAsync([.. node.Arguments(), "--restore", ledger])).Status.ShouldBe(1, "there is one already");
        node.Start();
        await RecoverAsync(cluster, "n1,n2");

        (await cluster.StartAsync(cluster[1], cluster[2])).ShouldBe(node);
        var after = await cluster.SameOnAllAsync("what was known", incidents => incidents.Count > 0);
        after.ShouldContain(incident => incident.Id == known[0].Id && incident.AckedCount == known[0].AckedCount);
        var stats = await Rasctl.RunAsync(cluster.TopologyPath, "stats", "--json", "--node", "n1");
        stats.Out.ShouldContain("was recovered from a backup");
    }

    [Fact]
    public async Task OnlyServer_IsRecoveredAsHealthAdvises()
    {
        using var alone = new RealCluster(nodeCount: 1);
        var node = await alone.StartAsync();
        await node.StopAsync();
        var ledger = Path.Combine(node.Data, "ledger.db");
        node.Data = Path.Combine(alone.Folder, "restored");
        (await Rasd.RunAsync([.. node.Arguments(), "--restore", ledger])).Status.ShouldBe(0);
        node.Start();

        var status = await alone.UntilAsync("it answers", node.StatusAsync);
        status.Health.Problems[0].Fix.ShouldEndWith("rasctl recover --lost n1");
        await RecoverAsync(alone, "n1");
    }

    internal static async Task RecoverAsync(RealCluster cluster, string lost)
    {
        string[] names = ["--lost", lost];
        var word = "";
        await cluster.UntilAsync("there is a plan", async () =>
        {
            var shown = await Rasctl.RunAsync(cluster.TopologyPath, ["recover", .. names, "--json"]);
            word = shown.Status == 0 ? JsonElement.Parse(shown.Out).GetProperty("confirmation").GetString()! : "";
            return word.Length > 0;
        });
        var done = await Rasctl.RunAsync(
            cluster.TopologyPath,
            ["recover", .. names, "--i-have-fenced", "--confirm", word]
        );

        done.Status.ShouldBe(0, done.Error);
    }
}
