using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

public sealed class DiskRenewalTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void RolledBackVoter_VotesAgainOnlyUnderANewId_EvenIfRestoredTwice(int nodes)
    {
        var cluster = Joined(nodes, nodes);
        var node = cluster.Running.First(one => one != cluster.Master);
        var old = cluster.Disks[node].Id;
        foreach (var renewed in new[] { new DiskId(7001), new DiskId(7002) })
        {
            cluster.Disks[node].Forget(2);
            Restart(cluster, node, old);
            cluster.RunUntil(() => cluster.Machines[node].NeedsNewDiskId).ShouldBeTrue();
            Group(cluster).ShouldNotContain(node);
            cluster.Run(3);
            Group(cluster).ShouldNotContain(node);

            Restart(cluster, node, renewed);
            cluster.Run(4);
            cluster.Status(cluster.Master).Voters.ShouldContain(new Voter(new NodeId(node), renewed));
            cluster.Machines.ShouldAllBe(machine => !machine.NeedsNewDiskId);
        }
    }

    [Fact]
    public void RolledBackNonVoter_IsDeclaredLost()
    {
        var cluster = Joined(4, 3);
        cluster.Run(3);

        cluster.Disks[3].Forget(2);
        Restart(cluster, 3, cluster.Disks[3].Id);

        cluster.RunUntil(() => cluster.Machines[3].NeedsNewDiskId, 5).ShouldBeTrue();
    }

    private static void Restart(MiniCluster cluster, int node, DiskId disk)
    {
        cluster.Stop(node, LinkLoss.Refused);
        cluster.Run(0.01);
        cluster.Disks[node].Id = disk;
        cluster.Start(node);
    }
}
