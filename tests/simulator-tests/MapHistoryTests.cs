using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What excuses a word that is called nobody's (F5), and for how long.</summary>
public sealed class MapHistoryTests
{
    private static readonly Words OfC = WordsOf(A, C);
    private static readonly Topology WithoutC = Edited(Three.Topology, MapAct.Remove);

    private readonly MapHistory maps = new(Three.Topology);

    [Theory]
    [InlineData(4, true)]
    [InlineData(6, false)]
    public void Word_OnANodeThatIsBack_WasNobodysOnlyIfSaidBeforeTheLastKnewThat(int saidAt, bool wasNobodys)
    {
        Commit(1, WithoutC);
        Start(A, WithoutC);
        Commit(2, Three.Topology);
        maps.Take(new Sighting.Decided(Second(5), A, default, new Effect.MapTaken(Three.Topology, 2, [], [])));
        maps.WasNobodys(OfC, Second(saidAt)).ShouldBe(wasNobodys);
    }

    [Fact]
    public void Node_ThatStartsWithAFileWithoutTheVictim_DoesNotKnowIt()
    {
        Start(A, WithoutC);
        Start(B, Three.Topology);
        (maps.KnowsVictim(A, OfC), maps.KnowsVictim(B, OfC)).ShouldBe((false, true));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_ThatHasLeftAtWrongAddresses_StaysMisaddressed(bool wasMended)
    {
        var wrong = Edited(Three.Topology, MapAct.Misaddress);
        Commit(1, wrong);
        Commit(2, Edited(wrong, wasMended ? MapAct.Readdress : MapAct.Move));
        Commit(3, WithoutC);
        maps.IsMisaddressed(C).ShouldBe(!wasMended);
    }

    private static TimeSpan Second(int second) => TimeSpan.FromSeconds(second);

    private static Topology Edited(Topology map, MapAct act) => MapEdit.Of(map, C, act, new Prng(1))!;

    private void Start(NodeId node, Topology map) =>
        maps.Take(
            new Sighting.Started(
                default,
                node,
                new NodeIdentity(node, LifeOf(node), 1),
                StoredState.Empty(DiskOf(node)),
                Map: map
            )
        );

    private void Commit(long version, Topology map)
    {
        var entry = Entry(1 + version, MapEdit.Wish(Three.Topology, map, 0) with { Version = version });
        maps.Take(new Sighting.Decided(default, A, default, new Effect.Committed([entry], entry.Index)));
    }
}
