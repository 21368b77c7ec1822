using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whose word on a silence counts: only that of who has listened for the whole of it (G3).</summary>
public class ListeningTests
{
    // By another map it may have had no link to the dead one before (M6).
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_ThatTakeOneTopologyAfterTheOther_AreNoWitnessesOfASilence(bool takeTopologies)
    {
        var cluster = Joined();
        var victim = (cluster.Master + 1) % 5;
        int[] others = [.. Enumerable.Range(0, 5).Where(node => node != victim)];
        cluster.Rewrite = (_, message) =>
            takeTopologies && message is Message.Heartbeat beat
                ? beat with
                {
                    TopologyVersion = (long)((cluster.Now - Instant.Zero).TotalMilliseconds / 500),
                }
                : message;
        Dies(cluster, victim);
        Becomes(cluster, others).ShouldBe(!takeTopologies);
    }
}
