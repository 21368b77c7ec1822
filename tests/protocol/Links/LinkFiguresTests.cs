using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a node tells people of its links: nothing is decided by these figures.</summary>
public class LinkFiguresTests
{
    private static MiniCluster Joined()
    {
        var cluster = new MiniCluster(3, dies: 1);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        return cluster;
    }

    private static LinkId LinkTo(int node) => new(new NodeId(node), new Die(0), TransportKind.Grpc);

    private static LinkStatus Link(MiniCluster cluster, int from, int to) =>
        cluster.Status(from).Links.Single(link => link.Link == LinkTo(to));

    [Fact]
    public void Jitter_IsHowFarRoundTripsAreFromTheUsualOne()
    {
        var cluster = Joined();
        var (master, even, uneven) = (cluster.Master, (cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        cluster.Distance[(master, even)] = TimeSpan.FromMilliseconds(100);
        var frames = 0;
        for (var beat = 0; beat < 300; beat++)
        {
            cluster.Distance[(master, uneven)] = TimeSpan.FromMilliseconds(++frames % 2 * 100);
            cluster.Run(0.1);
        }

        Link(cluster, master, even).RoundTrip!.Value.TotalMilliseconds.ShouldBeInRange(100, 115);
        Link(cluster, master, even).Jitter!.Value.TotalMilliseconds.ShouldBeInRange(0, 5);
        Link(cluster, master, uneven).RoundTrip!.Value.TotalMilliseconds.ShouldBeInRange(30, 80);
        Link(cluster, master, uneven).Jitter!.Value.TotalMilliseconds.ShouldBeInRange(40, 60);
    }

    [Fact]
    public void Loss_IsNotWhatWasMissedWhileThisNodeStoodStill()
    {
        var cluster = Joined();
        var (still, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Run(5);
        Link(cluster, still, other).LossPermille.ShouldBe(0);
        cluster.Freeze(still);
        cluster.Run(3);
        cluster.Thaw(still);
        cluster.Run(0.1);
        Link(cluster, still, other).LossPermille.ShouldBe(0);
    }

    // As many words as somebody may still look at.
    [Fact]
    public void Routes_OfAReport_AreKnownUntilAThousandOthersHaveCome()
    {
        var cluster = Joined();
        var (master, witness) = (cluster.Master, (cluster.Master + 1) % 3);
        var first = Says(1);
        cluster.Run(0.1);
        cluster.Status(master).Frames[first].ShouldBe([new(LinkTo(witness), 1)]);
        ReportId last = default;
        for (ulong word = 2; word <= 1_100; word++)
        {
            last = Says(word);
            cluster.Run(0.005);
        }

        cluster.Run(0.5);
        cluster.Status(master).Frames.Keys.ShouldContain(last);
        cluster.Status(master).Frames.Keys.ShouldNotContain(first);
        cluster.Status(master).Frames.Count.ShouldBe(1_024);

        ReportId Says(ulong word)
        {
            var report = cluster.Panic(witness, witness, word).Event with { Waiter = Waiter.Nobody, WindowMs = null };
            report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
            cluster.Give(witness, new Input.Raised(new Report(report, cluster.Now, null), null));
            return report.Id;
        }
    }
}
