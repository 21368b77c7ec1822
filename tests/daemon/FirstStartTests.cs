namespace ClusterRas.Daemon.Tests;

/// <summary>One of three control nodes is broken on the day of the installation.</summary>
public sealed class FirstStartTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Cluster_OneControlNodeMissing_IsBootstrappedByAnOperatorAndTakesItInLater()
    {
        foreach (var node in cluster.Nodes.Skip(1))
        {
            node.Start();
        }

        await cluster.UntilAsync("both that are there say for whom they wait", async () =>
            (await cluster[2].StatusAsync())?.FirstStartWaits == "waiting for control nodes: n1"
        );

        var done = await Rasctl.RunAsync(
            cluster.TopologyPath,
            ["cluster", "init", "--without", "n1", "--by", "anna", "--why", "no power supply"]
        );

        done.Status.ShouldBe(0, done.Error);
        done.Out.ShouldContain("bootstrapped; master is ");
        await cluster.MasterAsync();
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(1)));
        var entries = await cluster[3].Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon);
        entries.Acts.ShouldHaveSingleItem().Kind.ShouldBe(ActKind.Init);
        entries.Acts[0].LostNodeNames.ShouldBe(["n1"]);

        cluster[1].Start();
        await cluster.UntilAsync("the missing one has a seat", async () =>
            (await cluster[2].StatusAsync())?.Members.SingleOrDefault(member => member.NodeName == "n1")?.Voter == true
        );
    }
}
