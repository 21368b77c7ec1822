using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Sentry;

namespace ClusterRas.Daemon.Tests;

/// <summary>A stock kernel panics, and the daemon on another node's jetty is the only one who hears it.</summary>
[Collection<Serial>]
public sealed class StockKernelTests : IDisposable
{
    private RealCluster? present;

    [Fact]
    public async Task Panic_OfAStockKernel_IsReportedAndAcked()
    {
        var cluster = NewCluster(daemons: 1);
        await cluster.StartAloneAsync(cluster[1]);
        using var kernel = new StockKernel(ClusterTopology.EidOf(2, 0));
        var panic = Panic(2);

        await kernel.SayUntilAckedAsync(ClusterTopology.EidOf(1, 0), panic);

        // Its own address and nothing else, said again; and only what is committed is answered.
        kernel.Acks.ShouldAllBe(ack =>
            ack == new NodeMessage(NodeMessageType.PanicAck, panic.Cna, 0, 0, ack.Result, panic.Eid)
        );
        await cluster.SameOnAllAsync("one panic of n2, acked", list =>
            list is [{ Kind: EventKind.Panic, VictimNodeName: "n2", AckedCount: 1 }]
        );
    }

    [Fact]
    public async Task Copy_AfterTheAck_IsAnsweredAgainAndIsNoOtherIncident()
    {
        var cluster = NewCluster(daemons: 1);
        await cluster.StartAloneAsync(cluster[1]);
        using var kernel = new StockKernel(ClusterTopology.EidOf(2, 0));
        await kernel.SayUntilAckedAsync(ClusterTopology.EidOf(1, 0), Panic(2));
        var before = kernel.Acks.Count;

        // The ack was lost: the kernel says it once more.
        kernel.Say(ClusterTopology.EidOf(1, 0), Panic(2));

        await cluster.UntilAsync("it is answered again", () => Task.FromResult(kernel.Acks.Count > before));
        await cluster.SameOnAllAsync("one panic of n2", list => list is [{ VictimNodeName: "n2", AckedCount: 1 }]);
    }

    [Fact]
    public async Task Panic_ThatNamesAnotherNode_IsNotTaken()
    {
        var cluster = NewCluster(daemons: 1);
        await cluster.StartAloneAsync(cluster[1]);
        using var kernel = new StockKernel(ClusterTopology.EidOf(2, 0));

        kernel.Say(ClusterTopology.EidOf(1, 0), Panic(1));

        await cluster.SaidAsync(cluster[1], "source.message_refused");
        (await cluster[1].IncidentsAsync()).ShouldBeEmpty();
        kernel.Acks.ShouldBeEmpty();
    }

    [Fact]
    public async Task Panic_OfAStrangerWithAMembersCna_IsNotTaken()
    {
        var cluster = NewCluster(daemons: 1);
        var witness = cluster[1];
        await cluster.StartAloneAsync(witness);
        var eid = ClusterTopology.EidOf(9, 0);
        using var stranger = new StockKernel(eid);

        stranger.Say(ClusterTopology.EidOf(1, 0), Panic(2) with { Eid = eid });

        await cluster.UntilAsync("it is heard", () =>
            Task.FromResult(witness.HasSaid("outside the topology") || witness.HasSaid("word.raised"))
        );
        witness.HasSaid("word.raised").ShouldBeFalse();
        (await witness.IncidentsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Panic_ThatEndedWhileItsWitnessStoodStill_IsReportedAndNotAcked()
    {
        var cluster = NewCluster(daemons: 1);
        await cluster.StartAloneAsync(cluster[1]);
        using var kernel = new StockKernel(ClusterTopology.EidOf(2, 0));
        cluster[1].Freeze();
        await kernel.SayThroughItsWindowAsync(ClusterTopology.EidOf(1, 0), Panic(2) with { TimeoutMs = 2000 });

        cluster[1].Thaw();

        await cluster.SameOnAllAsync("one panic of n2", list => list is [{ VictimNodeName: "n2" }]);
        await cluster.UntilAsync("its word has ended", () =>
            Task.FromResult(cluster[1].HasSaid("window.over") || kernel.Acks.Count > 0)
        );
        kernel.Acks.ShouldBeEmpty();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Panic_ReadAfterItsVictimHasRebooted_IsOfThePreviousBoot()
    {
        var cluster = NewCluster(daemons: 3);
        var (witness, victim) = (cluster[1], cluster[4]);
        await cluster.StartAsync(cluster.Nodes);
        await cluster.SaidAsync(cluster[2], "n4 joined with boot");
        victim.Kill();
        witness.Freeze();
        using (var kernel = new StockKernel(ClusterTopology.EidOf(4, 0)))
        {
            await kernel.SayThroughItsWindowAsync(ClusterTopology.EidOf(1, 0), Panic(4) with { TimeoutMs = 2000 });
        }

        var mark = cluster[2].LogMark;
        victim.NewBoot();
        victim.Start();
        await cluster.SaidAsync(cluster[2], "n4 joined with boot", mark);

        witness.Thaw();

        // Where the life was called silent meanwhile the word goes to that claim, else it is one that is closed at once.
        await cluster.SaidAsync(witness, "incident.released");
        var line = witness.Log().First(text => text.Contains("Late at n1", StringComparison.Ordinal));
        var id = ulong.Parse(line.Split("Incident ")[1].Split(':')[0], CultureInfo.InvariantCulture);

        // By its number, since lists leave a silence out.
        var incident = await cluster.UntilAsync("its incident is shown", () => witness.IncidentAsync(id));
        (incident.VictimNodeName, incident.CloseReason).ShouldBe(("n4", CloseReason.Rebooted));
        await cluster.SameOnAllAsync("no panic of the present life", list =>
            list.All(one => one.CloseReason == CloseReason.Rebooted)
        );
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Panic_ThatGoesOnWhenItsWitnessResumes_IsOneIncidentAndAcked()
    {
        // Without CNAs: with them a claim takes words for 40 s more.
        var cluster = NewCluster(daemons: 1);
        var topology = cluster.Topology;
        TopologyNode[] nodes =
        [
            .. topology.Nodes.Select(node => new TopologyNode(node.Id, node.Name, null, node.Dies)),
        ];
        await File.WriteAllTextAsync(
            cluster.TopologyPath,
            TopologyFile.Write(
                Topology.Create(topology.Cluster, nodes, topology.ControlGroup, topology.Ub, topology.Tuning)
            )
        );
        await cluster.StartAloneAsync(cluster[1]);
        using var kernel = new StockKernel(ClusterTopology.EidOf(2, 0));
        var panic = Panic(2) with { TimeoutMs = 3000 };
        cluster[1].Freeze();

        // For so long that a claim of the standstill's beginning would take no word of its end.
        await kernel.SayThroughItsWindowAsync(ClusterTopology.EidOf(1, 0), panic);
        await kernel.SayThroughItsWindowAsync(ClusterTopology.EidOf(1, 0), panic);
        cluster[1].Thaw();

        // More often than a kernel does: a busy machine may make this test miss a round.
        await cluster.UntilAsync("it is answered", () =>
        {
            kernel.TrySay(ClusterTopology.EidOf(1, 0), panic);
            return Task.FromResult(kernel.Acks.Count > 0);
        });

        var incidents = await cluster.SameOnAllAsync("the ack", list => list.Any(one => one.AckedCount > 0));
        incidents.Where(one => one.Kind == EventKind.Panic).ShouldHaveSingleItem().AckedCount.ShouldBe(1u);
    }

    [Fact]
    public async Task Panic_WithoutAMajority_IsNotAcked()
    {
        var cluster = NewCluster(daemons: 3);
        await cluster.StartAsync(cluster[1], cluster[2], cluster[3]);
        cluster[2].Kill();
        cluster[3].Kill();
        using var kernel = new StockKernel(ClusterTopology.EidOf(4, 0));

        kernel.Say(ClusterTopology.EidOf(1, 0), Panic(4) with { TimeoutMs = 3000 });

        await cluster.SaidAsync(cluster[1], "word.raised");
        await cluster.SaidAsync(cluster[1], "window.over");
        kernel.Acks.ShouldBeEmpty();
    }

    public void Dispose() => present?.Dispose();

    /// <summary>So many daemons that vote, and one more machine that has nothing but its kernel.</summary>
    private RealCluster NewCluster(int daemons)
    {
        var cluster = present = new RealCluster(daemons + 1, control: daemons);
        foreach (var node in cluster.Nodes)
        {
            node.Around = StockKernel.Around(node.Node.Dies[0].Eid);
            node.Options.AddRange(["--wires", "urma,grpc", "--urma-library", NativeTransports.UrmaLibrary]);
        }

        return cluster;
    }

    private static NodeMessage Panic(int number) =>
        new(
            NodeMessageType.Panic,
            (uint)ClusterTopology.CnaOf(number).Value,
            35_000,
            0xdeadbeef,
            0,
            ClusterTopology.EidOf(number, 0)
        );
}
