using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A request is sent several times. Once the operator has seen it refused, no copy may take effect (S10).</summary>
public class RefusalTests : TopologyChangeFixture
{
    private const int Asker = 4;

    private readonly MiniCluster cluster = Joined(5, control: 3);

    private EntryPayload.TopologyChanged OneMore =>
        Proposal(cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2]));

    private bool IsApplied => cluster.Running.Any(node => cluster.Status(node).TopologyStatus.Version > 0);

    [Fact]
    public void Topology_RefusedDuringAHandoverThatFails_IsNotAppliedByTheCopyOnTheOtherRail()
    {
        var master = cluster.Master;
        cluster.MoreDelay = static message =>
            TimeSpan.FromSeconds(message is Message.TimeoutNow or Message.Relayed ? 100 : 0);
        HandOver();
        cluster.Run(0.1);
        var asked = AskWithOneLateCopy(2);
        cluster.Run(4);
        cluster.Master.ShouldBe(master);
        Answer(cluster, asked).ShouldBe("the master is handing over or waiting for its disk; try again");
        IsApplied.ShouldBeFalse();
    }

    [Fact]
    public void Topology_RefusedInOneTerm_IsNotAppliedByACopyThatFindsItsMasterElectedAgain()
    {
        var master = cluster.Master;
        cluster.MoreDelay = static message => TimeSpan.FromSeconds(message is Message.TimeoutNow ? 0.2 : 0);
        HandOver();
        cluster.Run(0.1);
        var asked = AskWithOneLateCopy(3);
        cluster.Run(1);
        Answer(cluster, asked).ShouldBe("the master is handing over or waiting for its disk; try again");
        HandOver(master);
        cluster.Run(4);
        cluster.Master.ShouldBe(master);
        IsApplied.ShouldBeFalse();
    }

    [Fact]
    public void Refusal_ThatComesWhenTheNextMasterHasTheProposal_IsNotReported()
    {
        cluster.MoreDelay = static message => TimeSpan.FromSeconds(message is Message.TimeoutNow ? 0.2 : 0);
        HandOver();
        cluster.Run(0.1);
        cluster.MoreDelay = static message => TimeSpan.FromSeconds(message is Message.Granting ? 0.55 : 0);
        var asked = Ask(cluster, Asker, OneMore);
        cluster.Run(0.45);
        cluster.SlowFsync = TimeSpan.FromSeconds(0.15);
        cluster.Run(3);
        IsApplied.ShouldBeTrue();
        Answer(cluster, asked).ShouldBe("");
    }

    private void HandOver(int? to = null)
    {
        var proposal = new EntryPayload.HandoverAsked(new NodeId(to ?? (cluster.Master + 1) % 3), new("anna", "", 7));
        _ = Ask(cluster, cluster.Master, proposal);
    }

    private ulong AskWithOneLateCopy(double seconds)
    {
        var (copies, others) = (0, cluster.MoreDelay);
        cluster.MoreDelay = message =>
            message is Message.Asking && ++copies == 2 ? TimeSpan.FromSeconds(seconds) : others(message);
        return Ask(cluster, Asker, OneMore);
    }
}
