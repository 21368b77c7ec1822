using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What excuses a word that is called nobody's (F5), and for how long.</summary>
public sealed class TopologyHistoryTests
{
    private static readonly EventReport OfC = ReportOf(A, C);
    private static readonly Topology WithoutC = Edited(Three.Topology, TopologyEditKind.Remove);

    private readonly TopologyHistory topologies = new(Three.Topology);

    [Theory]
    [InlineData(4, true)]
    [InlineData(6, false)]
    public void Report_OnANodeThatIsBack_WasNobodysOnlyIfSaidBeforeTheLastKnewThat(int reportedAt, bool wasNobodys)
    {
        Commit(1, WithoutC);
        Start(A, WithoutC);
        Commit(2, Three.Topology);
        topologies.Take(
            new Sighting.Decided(Second(5), A, default, new Effect.TopologyTaken(Three.Topology, 2, [], []))
        );
        topologies.WasNobodys(OfC, Second(reportedAt)).ShouldBe(wasNobodys);
    }

    [Fact]
    public void Node_ThatStartsWithAFileWithoutTheVictim_DoesNotKnowIt()
    {
        Start(A, WithoutC);
        Start(B, Three.Topology);
        (topologies.KnowsVictim(A, OfC), topologies.KnowsVictim(B, OfC)).ShouldBe((false, true));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_ThatHasLeftAtWrongAddresses_StaysMisaddressed(bool wasRepaired)
    {
        var wrong = Edited(Three.Topology, TopologyEditKind.Misaddress);
        Commit(1, wrong);
        Commit(2, Edited(wrong, wasRepaired ? TopologyEditKind.Readdress : TopologyEditKind.Move));
        Commit(3, WithoutC);
        topologies.IsMisaddressed(C).ShouldBe(!wasRepaired);
    }

    private static TimeSpan Second(int second) => TimeSpan.FromSeconds(second);

    private static Topology Edited(Topology topology, TopologyEditKind kind) =>
        TopologyEdit.Of(topology, C, kind, new Prng(1))!;

    private void Start(NodeId node, Topology topology) =>
        topologies.Take(
            new Sighting.Started(
                default,
                node,
                new NodeIdentity(node, BootOf(node), 1),
                StoredState.Empty(DiskOf(node)),
                Topology: topology
            )
        );

    private void Commit(long version, Topology topology)
    {
        var entry = Entry(1 + version, TopologyEdit.Proposal(Three.Topology, topology, 0) with { Version = version });
        topologies.Take(new Sighting.Decided(default, A, default, new Effect.Committed([entry], entry.Index)));
    }
}
