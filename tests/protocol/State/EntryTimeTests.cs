using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class EntryTimeTests
{
    private readonly MiniCluster cluster = new(5, options: new ProtocolOptions { LogEntriesMax = 16 });

    [Fact]
    public void Times_AreTheMasters_OnEveryNode_AfterCatchUpSnapshotAndRestart()
    {
        Restart(0, 1, 2, 3, 4);
        cluster.Stop(3, LinkLoss.Refused);
        var happened = ClockOf(cluster.Master);
        var report = cluster.Panic(4, 0);
        cluster.Run(1);
        cluster.Give(0, new Input.Raised(report, null));
        cluster.Run(1);
        var rebooted = ClockOf(cluster.Master);
        cluster.Boot[4]++;
        Restart(4);
        var times = Times(0);
        times.Opened!.Value.ShouldBeInRange(happened, happened + 1);
        times.Acked!.Value.ShouldBeInRange(happened + 1000, happened + 1200);
        times.Closed!.Value.ShouldBeInRange(rebooted, rebooted + 1000);

        for (var nonce = 1ul; nonce <= 40; nonce++)
        {
            cluster.Give(0, new Input.Asked(nonce, new EntryPayload.ChannelDeclared($"c{nonce}")));
            cluster.Run(0.05);
        }

        Restart(3);
        cluster.Of<Effect.Restored>(3).ShouldNotBeEmpty();
        cluster.Running.Select(Times).Distinct().ShouldBe([times]);
        Restart(0, 1, 2, 3, 4);
        cluster.Running.Select(Times).Distinct().ShouldBe([times]);
    }

    [Theory]
    [InlineData(-1_800_000_000_000)]
    [InlineData(300_000_000_000_000)]
    public void ClockOutOfRange_CostsOnlyTheTime(long offsetMs)
    {
        Restart(0, 1, 2, 3, 4);
        cluster.Give(cluster.Master, new Input.WallClockSet(offsetMs));
        cluster.Give(0, new Input.Raised(cluster.Panic(4, 0), null));
        cluster.Run(1);

        Panic(cluster.Master).IsAcked.ShouldBeTrue();
        Panic(cluster.Master).OpenedUnixMs.ShouldBeNull();
    }

    // The nodes' clocks are an hour apart.
    private static long OffsetOf(int node) => 1_800_000_000_000 + (node * 3_600_000L);

    private long ClockOf(int node) => OffsetOf(node) + (cluster.Now.Nanoseconds / 1_000_000);

    private Incident Panic(int node) =>
        cluster.Status(node).State.Incidents.Values.Single(incident => incident.Victim == new NodeId(4));

    private (long? Opened, long? Acked, long? Closed) Times(int node)
    {
        var incident = Panic(node);
        return (incident.OpenedUnixMs, incident.TimeOf(incident.Releases[0].Index), incident.ClosedUnixMs);
    }

    private void Restart(params int[] nodes)
    {
        foreach (var node in nodes.Intersect(cluster.Running).ToArray())
        {
            cluster.Stop(node, LinkLoss.Refused);
        }

        cluster.Run(0.01);
        foreach (var node in nodes)
        {
            cluster.Start(node);
            cluster.Give(node, new Input.WallClockSet(OffsetOf(node)));
        }

        cluster.Run(4);
    }
}
