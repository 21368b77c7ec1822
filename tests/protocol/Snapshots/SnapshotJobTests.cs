using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Snapshots are built and replayed outside the steps, while the node goes on.</summary>
public sealed class SnapshotJobTests
{
    private static readonly TimeSpan LongerThanASilence = TimeSpan.FromSeconds(3);

    private ulong reports;

    [Fact]
    public void Node_ThatBuildsASnapshot_GoesOnCommitting_AndKeepsTheLaterEntries()
    {
        var cluster = Started(new() { LogEntriesMax = 16, ClosedIncidentsMax = 4 });
        cluster.SlowJobs = LongerThanASilence;

        Report(cluster, 30);
        cluster.Running.ShouldAllBe(node => cluster.Machines[node].State.Incidents.Count == 30);
        cluster.Running.ShouldAllBe(node => cluster.Of<Effect.RunJob>(node).Count() == 1);
        cluster.Disks.ShouldAllBe(disk => disk.State.Snapshot == null);

        cluster.RunUntil(() => cluster.Disks[0].State.Snapshot is not null).ShouldBeTrue();
        var stored = cluster.Disks[0].State;
        stored.Entries.ShouldNotBeEmpty();
        var replayed = ReplayableIncident.Replay(stored.Snapshot!.Entries.Concat(stored.Entries));
        cluster.Machines[0].State.Incidents.Keys.ShouldBe(replayed.Incidents.Keys);
        replayed.Incidents.Count.ShouldBeLessThan(30);
    }

    [Fact]
    public void Nodes_TakeTheirSnapshotsAtDifferentEntries_AndDropIncidentsInSeveralSteps()
    {
        var cluster = Started(new() { LogEntriesMax = 1200, ClosedIncidentsMax = 4 });
        var (known, mostDropped) = (0, 0);
        cluster.Stepped = (_, _, _) =>
        {
            var count = cluster.Machines[0].State.Incidents.Count;
            (known, mostDropped) = (count, Math.Max(mostDropped, known - count));
        };

        Report(cluster, 1250);

        var indexes = cluster.Disks.Select(disk => disk.State.Snapshot!.LastIndex.Value).ToList();
        indexes.Zip(indexes.Skip(1), (one, next) => one - next).ShouldAllBe(apart => apart > 100);
        mostDropped.ShouldBe(LogCompactor.DropsPerStep);
        known.ShouldBeLessThan(100);
    }

    [Fact]
    public void Node_ThatReplaysALargeSnapshot_IsHeardMeanwhile_AndCatchesUp()
    {
        var cluster = Started(new() { LogEntriesMax = 16 });
        var lagging = Lag(cluster);
        Report(cluster, 40);
        cluster.SlowJobs = LongerThanASilence;
        cluster.IsLost = static (_, _, _) => false;

        cluster.RunUntil(() => Replays(cluster, lagging) > 0).ShouldBeTrue();
        cluster.Run(2.5);
        cluster.Of<Effect.Restored>(lagging).ShouldBeEmpty();

        cluster.RunUntil(() => cluster.Machines[lagging].State.Incidents.Count == 40).ShouldBeTrue();
        cluster.Run(5);
        Replays(cluster, lagging).ShouldBe(1, "a copy that was sent again is not replayed");
        cluster.Machines[cluster.Master].State.Incidents.Values.ShouldAllBe(one => one.Kind == EventKind.LinkChange);
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(35, true)]
    public void Master_WithALargeSnapshot_KeepsItsLogAWhileForAFollowerThatLags(int lagSeconds, bool needsSnapshot)
    {
        var cluster = Started(new() { LogEntriesMax = 5000, ClosedIncidentsMax = 10_000 });
        var master = cluster.Master;
        var lagging = Lag(cluster);
        while (!cluster.Of<Effect.RunJob>(master).Any())
        {
            Report(cluster, 100);
        }

        cluster.Run(lagSeconds);
        (cluster.Disks[master].State.Snapshot is not null).ShouldBe(needsSnapshot);
        cluster.IsLost = static (_, _, _) => false;

        cluster
            .RunUntil(() =>
                cluster.Disks[master].State.Snapshot is not null
                && cluster.Machines[lagging].State.Incidents.Count == (int)reports
            )
            .ShouldBeTrue();
        cluster.Of<Effect.Restored>(lagging).Any().ShouldBe(needsSnapshot);
    }

    [Fact]
    public void OwnSnapshot_ThatTheMastersOvertakes_IsNotInstalled()
    {
        var cluster = Started(new() { LogEntriesMax = 16, ClosedIncidentsMax = 0 });
        cluster.SlowJobs = TimeSpan.FromSeconds(20);
        var lagging = cluster.Running.First(node => node != cluster.Master);
        Report(cluster, 17);
        cluster.Of<Effect.RunJob>(lagging).ShouldHaveSingleItem();
        cluster.SlowJobs = TimeSpan.Zero;
        Lag(cluster);
        cluster.Give(cluster.Master, new Input.JobDone(JobKind.BuildSnapshot));
        Report(cluster, 40);
        cluster.IsLost = static (_, _, _) => false;
        cluster.RunUntil(() => cluster.Of<Effect.Restored>(lagging).Any()).ShouldBeTrue();
        var installed = cluster.Of<Effect.Restored>(lagging).First().Snapshot.LastIndex;

        cluster.Run(20);

        cluster.Disks[lagging].State.Snapshot!.LastIndex.Value.ShouldBeGreaterThanOrEqualTo(installed.Value);
        cluster.Status(lagging).CommitIndex.ShouldBe(cluster.Status(cluster.Master).CommitIndex);
    }

    private static MiniCluster Started(ProtocolOptions options)
    {
        var cluster = new MiniCluster(3, dies: 1, options: options);
        cluster.RunUntil(() => cluster.Machines.All(machine => machine.State.NodeBoots.Count == 3)).ShouldBeTrue();
        return cluster;
    }

    private static int Replays(MiniCluster cluster, int node) =>
        cluster.Of<Effect.RunJob>(node).Count(job => job.Kind == JobKind.ReplaySnapshot);

    /// <summary>A follower gets heartbeats, but no entries.</summary>
    private static int Lag(MiniCluster cluster)
    {
        var lagging = cluster.Running.First(node => node != cluster.Master);
        cluster.IsLost = (_, to, message) =>
            to == lagging
            && ((message as Message.Relayed)?.Inner ?? message)
                is Message.AppendEntries { Entries.Count: > 0 }
                    or Message.InstallSnapshot;
        return lagging;
    }

    private void Report(MiniCluster cluster, int count)
    {
        var master = cluster.Master;
        var (node, boot) = (new NodeId(master), cluster.BootOf(master));
        for (var left = count; left > 0; left--)
        {
            var id = ReportId.ForNonce(node, boot.Id, ReportOrigin.KernelLog, EventKind.LinkChange, ++reports);
            var report = new EventReport(id, null, null, node, boot.Id, boot.Counter, Waiter.Nobody, null, null);
            cluster.Give(master, new Input.Raised(new Report(report, cluster.Now, null), null));
            cluster.Run(0.005);
        }

        cluster.Run(0.3);
    }
}
