using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A disk without a log, and a topology file that the cluster has long left behind.</summary>
public sealed class OldFileTests : TopologyChangeFixture
{
    [Fact]
    public void EmptyDisk_WithAForeignFile_IsRefusedAndToldWhatToDo()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.Stop(4);
        cluster.Wipe(4);
        cluster.Boot[4]++;
        cluster.Files[4] = cluster.TopologyOf([0, 1, 2, 4], [0, 1, 2]);
        cluster.Start(4);
        cluster.Run(3);
        cluster.Status(4).Master.ShouldBeNull();
        cluster.Status(4).Links.ShouldContain(link => link.Refusal.Contains("rasctl topology apply"));

        // With the first file it is of this cluster, however old that is.
        cluster.Stop(4);
        cluster.Files[4] = cluster.Topology;
        cluster.Boot[4]++;
        cluster.Start(4);
        cluster.RunUntil(() => Run(cluster, next, 1, 4), 8).ShouldBeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void EmptyDisk_WithTheFirstFile_IsToldTheRest_WhereNobodyElseOfItIsLeft(bool withAnotherFile)
    {
        var cluster = Joined(3, 3);
        var first = cluster.Topology;
        var five = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, first, five).ShouldBeEmpty();
        cluster.Add(five);
        cluster.Add(five);
        cluster.RunUntil(() => VotersOf(cluster, 0).Count() == 5, 10).ShouldBeTrue();
        var three = cluster.TopologyOf([0, 3, 4]);
        cluster.RunUntil(() => Apply(cluster, 0, five, three).Length == 0, 5).ShouldBeTrue();
        cluster.RunUntil(() => VotersOf(cluster, 3).SequenceEqual([0, 3, 4]), 20).ShouldBeTrue();
        cluster.Stop(1);
        cluster.Stop(2);
        cluster.Stop(0);
        cluster.Run(1);

        cluster.Wipe(0);
        cluster.Files[0] = withAnotherFile ? five : first;
        cluster.Boot[0]++;
        cluster.Start(0);

        cluster.RunUntil(() => Run(cluster, three, 2, 0), 8).ShouldBeTrue();
    }

    [Fact]
    public void SeedsThatAreAllWiped_FoundNoSecondCluster_WhereOthersHaveTheLog()
    {
        var cluster = Joined(3, 3);
        var first = cluster.Topology;
        var six = cluster.TopologyOf(Enumerable.Range(0, 6), [3, 4, 5]);
        Apply(cluster, 0, first, six).ShouldBeEmpty();
        cluster.Add(six);
        cluster.Add(six);
        cluster.Add(six);
        cluster.RunUntil(() => VotersOf(cluster, 5).Contains(5), 20).ShouldBeTrue();
        var known = cluster.Status(5).Cluster;
        int[] seeds = [0, 1, 2];
        foreach (var seed in seeds)
        {
            cluster.Stop(seed);
            cluster.Wipe(seed);
            cluster.Boot[seed]++;
        }

        foreach (var seed in seeds)
        {
            cluster.Start(seed);
            cluster.Run(1);
        }

        cluster.RunUntil(() => seeds.All(seed => !cluster.Status(seed).Cluster.IsNone), 10).ShouldBeTrue();
        seeds.ShouldAllBe(seed => cluster.Status(seed).Cluster == known);
    }
}
