using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Maps that must be refused, refusals that must be true, and links that must end.</summary>
public sealed class MapOracleTests
{
    private static readonly ProtocolOptions Options = new();

    [Theory]
    [InlineData(nameof(MapAct.Rename), "has the id of n")]
    [InlineData(nameof(MapAct.Renumber), "n2 has the id of nobody")]
    [InlineData(nameof(MapAct.OtherCluster), "is of cluster next-door")]
    [InlineData(nameof(MapAct.OtherDies), "with 2 DIEs")]
    [InlineData(nameof(MapAct.Same), "changes nothing")]
    public void Map_ThatIsAMistake_IsReportedOnceCommitted(string act, string words) =>
        Founded()
            .Agree(Entry(2, MapOf(Enum.Parse<MapAct>(act))))
            .Judge(new OneMap())
            .ShouldNotBeNull()
            .ShouldContain(words);

    [Theory]
    [InlineData("busy", true, true)]
    [InlineData("busy", false, true)]
    [InlineData("", true, false)]
    public void Map_ThatIsRefusedAndCommitted_IsReported(string refusal, bool isCommittedFirst, bool isReported)
    {
        var map = Entry(2, MapOf(MapAct.Move));
        var trace = Founded().Take(B, new Input.Asked(7, map.Payload));
        (isCommittedFirst ? trace.Agree(map) : trace).Decide(B, new Effect.Granted(7, refusal));
        (isCommittedFirst ? trace : trace.Agree(map))
            .Reports(new TrueRefusals(), "told that it is refused: busy")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0, 4, false, null)]
    [InlineData(0, 7, false, "#0 keeps its links to #2")]
    [InlineData(0, 7, true, null)]
    [InlineData(2, 7, true, "#2 is out of the map and has no seat")]
    public void Link_OfWhoIsOutOfTheMap_IsReportedAfterAWhile(int node, int seconds, bool isHeard, string? words) =>
        StaysLinked(WithoutSeatOfC(), new NodeId(node), seconds, isHeard)
            .Reports(new LeaversLetGo(Options, new Hearing(Options)), words ?? "")
            .ShouldBe(words is not null);

    [Theory]
    [InlineData(true, 1ul, 7, false)]
    [InlineData(false, 1ul, 7, true)]
    [InlineData(true, 0ul, 7, true)]
    [InlineData(true, 1ul, 1, true)]
    public void Link_OfWhoOnlySaysHello_IsReportedUnlessItGoesOnAnsweringAndMayHaveANewerMap(
        bool knowsOurMap,
        ulong answers,
        int greetsForSeconds,
        bool isReported
    )
    {
        var hello = new Message.Hello(C, LifeOf(C), DiskOf(C), new ClusterId(1), "other", 9, answers, true)
        {
            MapKin = knowsOurMap ? [Three.Topology.Digest.ToString()] : [],
        };
        var trace = StaysLinked(WithoutSeatOfC(), A, 0, isHeard: false);
        for (var step = 0; step < 40; step++)
        {
            (step < greetsForSeconds * 5 ? trace.Hear(A, C, hello) : trace).Runs(A);
        }

        trace.Reports(new LeaversLetGo(Options, new Hearing(Options)), "#0 keeps its links to #2").ShouldBe(isReported);
    }

    [Fact]
    public void Link_OfWhoHasYetToReadANewerMap_IsNotReported()
    {
        var newer = Entry(3, MapOf(MapAct.Move) with { Version = 2 });
        StaysLinked(WithoutSeatOfC().Agree(newer), C, 7, isHeard: true)
            .Judge(new LeaversLetGo(Options, new Hearing(Options)))
            .ShouldBeNull();
    }

    [Fact]
    public void Link_OfWhoHasASeatYet_IsNotReported() =>
        StaysLinked(Founded(), A, 7, isHeard: false)
            .Judge(new LeaversLetGo(Options, new Hearing(Options)))
            .ShouldBeNull();

    [Theory]
    [InlineData(1, 30, true)]
    [InlineData(1, 5, false)]
    [InlineData(0, 30, false)]
    public void ControlList_ThatWasAppliedAndHasNotItsSeats_IsReportedWhenAllHasLongBeenAtRest(
        long version,
        double restsFor,
        bool isReported
    )
    {
        var (four, outsider) = (new Simulator.Shape(4, 3, 1, false), new NodeId(3));
        EquatableArray<Voter> seated = [.. new[] { A, B, outsider }.Select(node => new Voter(node, DiskOf(node)))];
        var trace = Founded()
            .Agree(Entry(2, new EntryPayload.GroupChanged(seated, seated[2], GroupCause.Seated, null)))
            .After(restsFor);
        var status = trace.StatusOf(A) with { IsReady = true, Map = new MapStatus(four.Topology, version, [], []) };
        trace
            .Add(new Simulator.Sighting.Told(trace.At, A, status))
            .Settle(A, B, C, outsider)
            .Judge(new MapAtTheEnd(Options), four)
            .ShouldBe(isReported ? "G8: #2 is in the control list and has no seat at the end, and #3 has one" : null);
    }

    private static Trace WithoutSeatOfC()
    {
        EquatableArray<Voter> left = [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))];
        var removal = Entry(2, new EntryPayload.GroupChanged(left, new Voter(C, DiskOf(C)), GroupCause.Stopped, null));
        return Founded().Agree(removal).Commit(C, removal);
    }

    private static Trace StaysLinked(Trace trace, NodeId node, int seconds, bool isHeard)
    {
        var peer = node == C ? A : C;
        var link = new LinkId(peer, new Die(0), TransportKind.Grpc);
        trace.Decide(node, new Effect.MapTaken(Three.Topology, 1, [new FormerNode(C, "gone")], [link]));
        for (var step = 0; step < seconds * 5; step++)
        {
            (isHeard ? trace.Hear(node, peer, new Message.Heartbeat(LifeOf(peer), [])) : trace).Runs(node);
        }

        return trace;
    }

    // Life 972000000004899: a silence may be found while the removal is on its way.
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Silence_OfWhoIsInTheMapAgain_IsReportedUntilItHasJoinedAnew(
        bool isAdded,
        bool hasJoined,
        bool isReported
    )
    {
        var removal = MapOf(MapAct.Move) with { Former = [new FormerNode(C, "gone")] };
        var silence = new EntryPayload.Opened(C, LifeOf(C), 0, EventKind.Silent, null, 0, null, []);
        Founded()
            .Agree(
                Entry(2, removal),
                Entry(3, isAdded ? MapOf(MapAct.Move) with { Version = 2 } : new EntryPayload.NoOp())
            )
            .Store(A, Entry(4, hasJoined ? new EntryPayload.Joined(C, LifeOf(C), DiskOf(C)) : new EntryPayload.NoOp()))
            .Store(A, Entry(5, silence))
            .Reports(new AwaitedReturns(), "has not joined since it left the map by entry 2")
            .ShouldBe(isReported);
    }

    private static EntryPayload.MapChanged MapOf(MapAct act) =>
        MapEdit.Wish(Three.Topology, MapEdit.Of(Three.Topology, C, act, new Prng(1)).ShouldNotBeNull(), 1) with
        {
            Version = 1,
        };
}
