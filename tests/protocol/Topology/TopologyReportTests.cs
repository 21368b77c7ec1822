using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>Words about nodes that the map has not, and has again later.</summary>
public class TopologyReportTests : TopologyChangeFixture
{
    // It leads until it has handed over, and may die before that (L4).
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Report_OnAMasterThatHasLeftTheTopology_LetsOthersStandAtOnce(int victim, bool isFollowed)
    {
        var cluster = Joined(5, 5);
        cluster.Master.ShouldBe(0);
        cluster.MoreDelay = static message => TimeSpan.FromSeconds(message is Message.TimeoutNow ? 5 : 0);
        var without = cluster.TopologyOf([2, 3, 4], [2, 3, 4]);
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, without, 1, 2, 3, 4), 2).ShouldBeTrue();
        cluster.Master.ShouldBe(0);

        cluster.Stop(0);
        cluster.Give(4, new Input.Raised(cluster.Panic(victim, 4), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 0.35).ShouldBe(isFollowed);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(4).Any()).ShouldBeTrue();
        cluster.Of<Effect.Release>(4).ShouldAllBe(release => release.Verdict == Verdict.UnknownVictim);
    }

    // Such a word is held as nobody's. By the time that it is dropped, it is somebody's.
    [Fact]
    public void Report_HeldSinceItsVictimWasInNoTopology_IsDroppedInItsTime()
    {
        const int gone = 6;
        const int witness = 5;
        var cluster = Joined(7);
        var without = cluster.TopologyOf(Enumerable.Range(0, 6));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, without, 1, Enumerable.Range(0, 6)), 2).ShouldBeTrue();
        var reported = new Input.Raised(cluster.Panic(gone, witness), new DeviceRef(0, 1));
        cluster.Give(witness, reported);
        cluster.Run(1);
        cluster.Status(0).State.Incidents.ShouldBeEmpty();

        var again = cluster.TopologyOf(Enumerable.Range(0, 7));
        Apply(cluster, 0, without, again).ShouldBeEmpty();
        cluster.Stop(witness);
        cluster.Start(witness);
        cluster.Run(1);
        cluster.Give(witness, reported);
        cluster.RunUntil(() => cluster.Status(0).State.Incidents.Count == 1).ShouldBeTrue();

        cluster.Run(61);
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness, msgid: 8), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Status(0).State.Incidents.Count == 2).ShouldBeTrue();
    }

    // It was answered, and is over: a later master must not make an incident of it because the map has its victim again.
    [Theory]
    [InlineData(61)]
    [InlineData(5)]
    public void Report_AnsweredWhileItsVictimWasInNoTopology_OpensNothingAfterwards(int heldFor)
    {
        const int gone = 6;
        const int witness = 5;
        var cluster = Joined(7);
        var without = cluster.TopologyOf(Enumerable.Range(0, 6));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, without, 1, Enumerable.Range(0, 6)), 2).ShouldBeTrue();
        cluster.Give(witness, new Input.Raised(cluster.Panic(gone, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any()).ShouldBeTrue();
        cluster.Run(heldFor);

        Apply(cluster, 0, without, cluster.TopologyOf(Enumerable.Range(0, 7))).ShouldBeEmpty();
        cluster.Run(1);
        cluster.Stop(cluster.Master);
        cluster.Run(3);
        cluster.Status(cluster.Master).State.Incidents.Values.ShouldAllBe(one => one.Victim.Value != gone);
    }
}
