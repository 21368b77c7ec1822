using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A node with an empty disk comes to a cluster (B2, B3).</summary>
public class EmptyDiskTests
{
    [Fact]
    public void EmptyDisk_ThatMissedTheFirstEntry_AsksUntilItHasIt()
    {
        var cluster = Joined();
        cluster.Stop(4);
        cluster.Wipe(4);
        cluster.Boot[4]++;
        cluster.Rewrite = static (_, message) => message is Message.Adopt ? new Message.LinkAck() : message;
        cluster.Start(4);
        cluster.Run(3);
        cluster.Status(4).Cluster.IsNone.ShouldBeTrue();

        cluster.Rewrite = static (_, message) => message;
        cluster.RunUntil(() => cluster.Status(4).Cluster == cluster.Status(0).Cluster, 5).ShouldBeTrue();
    }

    [Fact]
    public void FirstEntry_OfACluster_IsReportedAtOnceToAllWhoAreThere()
    {
        var cluster = new MiniCluster(5, 3);
        cluster.RunUntil(() => cluster.Running.Any(node => !cluster.Status(node).Cluster.IsNone)).ShouldBeTrue();
        cluster.Run(0.02);
        cluster.Running.ShouldAllBe(node => !cluster.Status(node).Cluster.IsNone);
    }

    [Fact]
    public void FirstStart_ThatWaitsForSomebody_SaysSoAfterFiveSeconds()
    {
        var cluster = new MiniCluster(3, 3);
        cluster.Stop(2);
        cluster.Run(4.9);
        Reported().ShouldBeFalse();
        cluster.Run(0.9);
        Reported().ShouldBeTrue();

        bool Reported() => cluster.Of<Effect.Note>(0).Any(note => note.Diagnostic is DiagnosticEvent.FirstStartWaits);
    }
}
