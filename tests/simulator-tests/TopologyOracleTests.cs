using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Maps that must be refused, refusals that must be true, and links that must end.</summary>
public sealed class TopologyOracleTests
{
    private static readonly ProtocolOptions Options = new();

    [Theory]
    [InlineData(nameof(TopologyEditKind.Rename), "has the id of n")]
    [InlineData(nameof(TopologyEditKind.Renumber), "n2 has the id of nobody")]
    [InlineData(nameof(TopologyEditKind.OtherCluster), "is of cluster next-door")]
    [InlineData(nameof(TopologyEditKind.OtherDies), "with 2 DIEs")]
    [InlineData(nameof(TopologyEditKind.Same), "changes nothing")]
    public void Topology_ThatIsAMistake_IsReportedOnceCommitted(string act, string words) =>
        Bootstrapped()
            .Agree(Entry(2, TopologyOf(Enum.Parse<TopologyEditKind>(act))))
            .Judge(new OneTopology())
            .ShouldNotBeNull()
            .ShouldContain(words);

    [Theory]
    [InlineData("busy", true, true)]
    [InlineData("busy", false, true)]
    [InlineData("", true, false)]
    public void Topology_ThatIsRefusedAndCommitted_IsReported(string refusal, bool isCommittedFirst, bool isReported)
    {
        var topology = Entry(2, TopologyOf(TopologyEditKind.Move));
        var trace = Bootstrapped().Take(B, new Input.Asked(7, topology.Payload));
        (isCommittedFirst ? trace.Agree(topology) : trace).Decide(B, new Effect.Granted(7, refusal));
        (isCommittedFirst ? trace : trace.Agree(topology))
            .Reports(new TrueRefusals(), "told that it is refused: busy")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0, 4, false, null)]
    [InlineData(0, 7, false, "#0 keeps its links to #2")]
    [InlineData(0, 7, true, null)]
    [InlineData(2, 7, true, "#2 is out of the map and has no seat")]
    public void Link_OfWhoIsOutOfTheTopology_IsReportedAfterAWhile(
        int node,
        int seconds,
        bool isHeard,
        string? words
    ) =>
        StaysLinked(WithoutVoteOfC(), new NodeId(node), seconds, isHeard)
            .Reports(new LeaversLetGo(Options, new Hearing(Options)), words ?? "")
            .ShouldBe(words is not null);

    [Theory]
    [InlineData(true, 1ul, 7, false)]
    [InlineData(false, 1ul, 7, true)]
    [InlineData(true, 0ul, 7, true)]
    [InlineData(true, 1ul, 1, true)]
    public void Link_OfWhoOnlySaysHello_IsReportedUnlessItGoesOnAnsweringAndMayHaveANewerTopology(
        bool knowsOurTopology,
        ulong answers,
        int greetsForSeconds,
        bool isReported
    )
    {
        var hello = new Message.Hello(C, BootOf(C), DiskOf(C), new ClusterId(1), "other", 9, answers, true)
        {
            RelatedDigests = knowsOurTopology ? [Three.Topology.Digest.ToString()] : [],
        };
        var trace = StaysLinked(WithoutVoteOfC(), A, 0, isHeard: false);
        for (var step = 0; step < 40; step++)
        {
            (step < greetsForSeconds * 5 ? trace.Hear(A, C, hello) : trace).Runs(A);
        }

        trace.Reports(new LeaversLetGo(Options, new Hearing(Options)), "#0 keeps its links to #2").ShouldBe(isReported);
    }

    [Fact]
    public void Link_OfWhoHasYetToReadANewerTopology_IsNotReported()
    {
        var newer = Entry(3, TopologyOf(TopologyEditKind.Move) with { Version = 2 });
        StaysLinked(WithoutVoteOfC().Agree(newer), C, 7, isHeard: true)
            .Judge(new LeaversLetGo(Options, new Hearing(Options)))
            .ShouldBeNull();
    }

    [Fact]
    public void Link_OfWhoHasAVoteYet_IsNotReported() =>
        StaysLinked(Bootstrapped(), A, 7, isHeard: false)
            .Judge(new LeaversLetGo(Options, new Hearing(Options)))
            .ShouldBeNull();

    [Theory]
    [InlineData(1, 30, true)]
    [InlineData(1, 5, false)]
    [InlineData(0, 30, false)]
    public void ControlList_ThatWasAppliedAndHasNotItsVoters_IsReportedWhenAllHasLongBeenAtRest(
        long version,
        double restsFor,
        bool isReported
    )
    {
        var (four, outsider) = (new Simulator.Shape(4, 3, 1, false), new NodeId(3));
        EquatableArray<Voter> promoted = [.. new[] { A, B, outsider }.Select(node => new Voter(node, DiskOf(node)))];
        var trace = Bootstrapped()
            .Agree(Entry(2, new EntryPayload.GroupChanged(promoted, promoted[2], GroupCause.Seated, null)))
            .After(restsFor);
        var status = trace.StatusOf(A) with
        {
            IsReady = true,
            TopologyStatus = new TopologyStatus(four.Topology, version, [], []),
        };
        trace
            .Add(new Simulator.Sighting.StatusRead(trace.At, A, status))
            .Settle(A, B, C, outsider)
            .Judge(new TopologyAtTheEnd(Options), four)
            .ShouldBe(isReported ? "G8: #2 is in the control list and has no seat at the end, and #3 has one" : null);
    }

    private static Trace WithoutVoteOfC()
    {
        EquatableArray<Voter> left = [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))];
        var removal = Entry(2, new EntryPayload.GroupChanged(left, new Voter(C, DiskOf(C)), GroupCause.Stopped, null));
        return Bootstrapped().Agree(removal).Commit(C, removal);
    }

    private static Trace StaysLinked(Trace trace, NodeId node, int seconds, bool isHeard)
    {
        var peer = node == C ? A : C;
        var link = new LinkId(peer, new Die(0), TransportKind.Grpc);
        trace.Decide(node, new Effect.TopologyTaken(Three.Topology, 1, [new FormerNode(C, "gone")], [link]));
        for (var step = 0; step < seconds * 5; step++)
        {
            (isHeard ? trace.Hear(node, peer, new Message.Heartbeat(BootOf(peer), [])) : trace).Runs(node);
        }

        return trace;
    }

    // Life 972000000004899: a silence may be found while the removal is on its way.
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Silence_OfWhoIsInTheTopologyAgain_IsReportedUntilItHasJoinedAgain(
        bool isAdded,
        bool hasJoined,
        bool isReported
    )
    {
        var removal = TopologyOf(TopologyEditKind.Move) with { Former = [new FormerNode(C, "gone")] };
        var silence = new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);
        Bootstrapped()
            .Agree(
                Entry(2, removal),
                Entry(3, isAdded ? TopologyOf(TopologyEditKind.Move) with { Version = 2 } : new EntryPayload.NoOp())
            )
            .Store(A, Entry(4, hasJoined ? new EntryPayload.Joined(C, BootOf(C), DiskOf(C)) : new EntryPayload.NoOp()))
            .Store(A, Entry(5, silence))
            .Reports(new AwaitedReturns(), "has not joined since it left the map by entry 2")
            .ShouldBe(isReported);
    }

    private static EntryPayload.TopologyChanged TopologyOf(TopologyEditKind kind) =>
        TopologyEdit.Proposal(
            Three.Topology,
            TopologyEdit.Of(Three.Topology, C, kind, new Prng(1)).ShouldNotBeNull(),
            1
        ) with
        {
            Version = 1,
        };
}
