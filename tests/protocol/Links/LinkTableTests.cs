using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who is heard, since when, and how all rails look together: to the millisecond (protocol.md 4, 6, 10).</summary>
public class LinkTableTests
{
    private static readonly NodeId Self = new(0);
    private static readonly NodeId Peer = new(1);
    private static readonly NodeId Other = new(2);

    private readonly List<Effect> effects = [];
    private readonly LinkTable links;
    private readonly StepContext step;

    public LinkTableTests()
    {
        links = new LinkTable(Self, new MiniCluster(4, 1).Topology, new ProtocolOptions(), new Prng(1), At(0))
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        foreach (var link in links.All)
        {
            link.State = LinkState.Up;
        }

        step = new StepContext(links);
        step.Begin(At(0), effects);
    }

    private static Instant At(double ms) => new((long)((100_000 + ms) * 1_000_000));

    private Link Rail(NodeId node, int die = 0) =>
        links.Find(new LinkId(node, new Die(die), TransportKind.Grpc)).ShouldNotBeNull();

    private void Says(NodeId from, double atMs, int peerAgoMs = 0) =>
        links.NoteVector(At(atMs), from, [new Heard(Peer, new Die(0), peerAgoMs, false)]);

    // The peer has kept its end, and would take a low number for a late copy.
    [Fact]
    public void Link_ThatATopologyHasDroppedAndAnotherBringsBack_CountsOn()
    {
        Rail(Peer).Frame(At(0), new Message.LivenessProbe(1), default).Sequence.ShouldBe(1ul);
        links.Follow(At(1), topology: null, []);
        links
            .Welcome(NodeFixture.Link(1), At(2))
            .Frame(At(3), new Message.LivenessProbe(2), default)
            .Sequence.ShouldBe(2ul);
    }

    // No deadline watches it, and its sender would repeat it only after seconds.
    [Theory]
    [InlineData(null, true, 1)]
    [InlineData(8ul, true, 1)]
    [InlineData(9ul, true, 0)]
    [InlineData(null, false, 0)]
    public void LargeSnapshot_WhoseRailIsLost_TakesASoundOneOnce_UnlessItWasTaken(
        ulong? accepted,
        bool isOtherUp,
        int copies
    )
    {
        var kept = Enumerable.Range(1, 257).Select(index => RaftFixture.NoOp(index, 1));
        var install = new Message.InstallSnapshot(new(1), default, new(new(257), new(1), [.. kept]), 9);
        links.Send(At(0), Peer, install, Spread.One, step);
        effects.ShouldHaveSingleItem().ShouldBeOfType<Effect.Send>().Frame.Sequence.ShouldBe(0ul);
        effects.Clear();
        if (accepted is { } probe)
        {
            var reply = new Message.AppendEntriesReply(new(1), default, true, default, probe);
            links.NoteFrame(At(1), Rail(Peer, 1), new Frame(0, 0, 0, reply), step);
        }

        Rail(Peer, 1).State = isOtherUp ? LinkState.Up : LinkState.Suspect;
        links.TakeElsewhere(At(2), Rail(Peer, 0), step);
        links.TakeElsewhere(At(3), Rail(Peer, 0), step);
        links.TakeElsewhere(At(4), Rail(Peer, 1), step);
        effects.OfType<Effect.Send>().Select(send => send.Link).ShouldBe(Enumerable.Repeat(Rail(Peer, 1).Id, copies));
    }

    [Fact]
    public void Node_IsHeardForTheSilenceTime_OnWhateverRail()
    {
        links.IsHeard(At(5_000), Self).ShouldBeTrue();
        links.IsHeard(At(0), Peer).ShouldBeFalse();
        Rail(Peer, 1).HeardAt = At(10);
        Rail(Peer, 0).HeardAt = At(0);
        links.HeardAt(Peer).ShouldBe(At(10));
        links.IsHeard(At(1_060), Peer).ShouldBeTrue();
        links.IsHeard(At(1_060.001), Peer).ShouldBeFalse();
        links.IsHeardInTime(At(1_060), Peer).ShouldBeTrue();
        links.IsHeardInTime(At(1_060.001), Peer).ShouldBeFalse();
    }

    [Theory]
    [InlineData(499.999, true)]
    [InlineData(500, false)]
    public void Node_WhoseFramesAreHeldForAsLongAsAMasterIsWaitedFor_IsNotHeardInTime(double heldMs, bool isInTime)
    {
        var rail = Rail(Peer);
        rail.Transit.Note(At(0), At(0));
        rail.Transit.Note(At(1_000), At(1_000 - heldMs));
        rail.HeardAt = At(1_000);
        links.IsHeardInTime(At(1_000), Peer).ShouldBe(isInTime);
    }

    [Fact]
    public void Silence_Here_CountsFromTheLastFrame_DirectOrRelayed_AndNotFromBeforeOneListened()
    {
        IsSilentFrom(1_050);
        Rail(Peer).HeardAt = At(100);
        IsSilentFrom(1_150);
        links.Unwrap(At(200), Other, new Message.Relayed(Peer, Self, 7, 1, new Message.LinkAck()), step);
        IsSilentFrom(1_250);
        links.OnPaused(At(300), TimeSpan.FromMilliseconds(60));
        IsSilentFrom(1_310);
    }

    // A voter that the map has no more: who has just started has not listened for it either.
    [Fact]
    public void Silence_OfWhomThereIsNoLinkTo_CountsFromWhenThisNodeListens()
    {
        var gone = new NodeId(9);
        IsSilentFrom(1_050, gone);
        links.OnPaused(At(300), TimeSpan.FromMilliseconds(60));
        IsSilentFrom(1_110, gone);
    }

    private void IsSilentFrom(double ms, NodeId? node = null)
    {
        links.IsSilentHere(At(ms), node ?? Peer).ShouldBeFalse();
        links.IsSilentHere(At(ms + 0.001), node ?? Peer).ShouldBeTrue();
    }

    [Theory]
    [InlineData(750, true)]
    [InlineData(750.001, false)]
    public void Witness_HasListened_IfItHasSaidSoAllTheTime(double pauseMs, bool hasListened)
    {
        links.HasListened(At(0), Other, Peer).ShouldBeFalse();
        Says(Other, 0);
        Says(Other, 500);
        Says(Other, 500 + pauseMs);
        links.HasListened(At(1_050), Other, Peer).ShouldBeFalse();
        links.HasListened(At(1_300), Other, Peer).ShouldBe(hasListened);
        links.ResetListening(Other);
        links.HasListened(At(9_000), Other, Peer).ShouldBeFalse();
    }

    [Theory]
    [InlineData(1_050, 600, false)]
    [InlineData(1_051, 600, true)]
    [InlineData(-1, 600, true)]
    [InlineData(0, 600, false)]
    [InlineData(1_051, 600.001, false)]
    public void Silence_AtAWitness_IsWhatItSaidLately(int agoMs, double afterMs, bool isSilent)
    {
        Says(Other, 0);
        Says(Other, 700);
        Says(Other, 1_400, agoMs);
        links.IsSilentAt(At(1_400 + afterMs), Other, Peer).ShouldBe(isSilent);
    }

    [Theory]
    [InlineData("0 0", NodeHealth.Up)]
    [InlineData("0 1350", NodeHealth.Up)]
    [InlineData("0 1351", NodeHealth.Degraded)]
    [InlineData("- 0", NodeHealth.Degraded)]
    [InlineData("1351 1351", NodeHealth.Unheard)]
    [InlineData("1351 -", NodeHealth.Unheard)]
    [InlineData("- -", NodeHealth.Unknown)]
    [InlineData("refused -", NodeHealth.AgentDown)]
    [InlineData("refused 1351", NodeHealth.AgentDown)]
    [InlineData("refused 0", NodeHealth.Degraded)]
    public void Health_IsWhatAllRailsSayTogether(string rails, NodeHealth health)
    {
        foreach (var (rail, die) in rails.Split(' ').Select((rail, die) => (rail, die)))
        {
            Rail(Peer, die).IsRefused = rail == "refused";
            Rail(Peer, die).HeardAt = double.TryParse(rail, null, out var agoMs) ? At(2_000 - agoMs) : null;
        }

        links.HealthOf(At(2_000), Peer).ShouldBe(health);
        links.HealthOf(At(2_000), Self).ShouldBe(NodeHealth.Up);
        links.HealthOf(At(2_000), new NodeId(9)).ShouldBe(NodeHealth.Unknown);
    }

    // However lately it was heard: nothing is open, and its host says that nobody listens there.
    [Fact]
    public void Health_OfWhomHasEndedAndIsRefused_IsAgentDownAtOnce()
    {
        (Rail(Peer, 0).HeardAt, Rail(Peer, 0).State, Rail(Peer, 0).IsRefused) = (At(0), LinkState.Down, true);
        links.HealthOf(At(0), Peer).ShouldBe(NodeHealth.Degraded);
        Rail(Peer, 1).State = LinkState.Down;
        links.HealthOf(At(0), Peer).ShouldBe(NodeHealth.AgentDown);
    }

    [Fact]
    public void Vector_SaysOfEachRailHowLongAgoItWasHeard()
    {
        Rail(Peer, 0).HeardAt = At(40);
        Rail(Peer, 1).IsRefused = true;
        links
            .Vector(At(60))
            .Where(heard => heard.Node == Peer)
            .ShouldBe([new Heard(Peer, new Die(0), 20, false), new Heard(Peer, new Die(1), -1, true)]);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(0, 0)]
    public void Message_ForAnother_IsPassedOnOnceOverEachRail_WhileItHasHopsLeft(int hopsLeft, int frames)
    {
        var relayed = new Message.Relayed(Peer, Other, 7, hopsLeft, new Message.LinkAck());
        links.Unwrap(At(0), Other, relayed, step).ShouldBeNull();
        links.Unwrap(At(0), Other, relayed, step).ShouldBeNull();
        var sent = effects.OfType<Effect.Send>().ToArray();
        sent.Length.ShouldBe(frames);
        var passedOn = relayed with { HopsLeft = hopsLeft - 1 };
        sent.ShouldAllBe(send => send.Link.Peer == Other && send.Frame.Message == passedOn);
    }

    [Fact]
    public void Message_ForThisNode_IsTakenOnce()
    {
        var inner = new Message.LivenessProbe(3);
        var relayed = new Message.Relayed(Peer, Self, 7, 0, inner);
        links.Unwrap(At(0), Other, relayed, step).ShouldBe(inner);
        links.Unwrap(At(0), Other, relayed, step).ShouldBeNull();
        links.Unwrap(At(0), Other, relayed with { Origin = Self }, step).ShouldBeNull();
        effects.ShouldBeEmpty();
    }

    [Fact]
    public void Flood_GoesOnEachRail_AndThroughAllWhoHearThePeer()
    {
        Says(Other, 0);
        Says(new NodeId(3), 0);
        links.Send(At(0), Peer, new Message.Granting(1, ""), Spread.Flood, step);
        effects.OfType<Effect.Send>().Select(send => send.Link.Peer.Value).ShouldBe([1, 1, 2, 3]);
    }

    [Theory]
    [InlineData("question", 1_049, true, new[] { 1, 1, 3 })]
    [InlineData("answer", 1_049, true, new[] { 1, 1, 3 })]
    [InlineData("answer", 1_050, true, new[] { 1, 1 })]
    [InlineData("vote", 0, true, new[] { 1, 1 })]
    [InlineData("answer", 0, false, new[] { 3, 2 })]
    public void Peer_ThatHasBroughtAPreVote_IsADetourForOneSilenceTime(string what, int afterMs, bool isUp, int[] given)
    {
        Message brought = what switch
        {
            "question" => new Message.PreVote(default, default, default, default, null),
            "answer" => new Message.PreVoteReply(default, default, true),
            _ => new Message.RequestVoteReply(default, default, true),
        };
        Rail(Peer, 0).State = Rail(Peer, 1).State = isUp ? LinkState.Up : LinkState.Down;
        Says(Other, 0);
        Says(new NodeId(3), 0);
        links.Unwrap(At(0), new NodeId(3), new Message.Relayed(Peer, Self, 7, 0, brought), step);
        links.Send(At(afterMs), Peer, new Message.Granting(1, ""), Spread.All, step);
        effects.OfType<Effect.Send>().Select(send => send.Link.Peer.Value).ShouldBe(given);
    }

    // Before that it waits for a frame to ride on.
    [Fact]
    public void Frame_ThatNothingGoesBackFor_IsAcknowledgedByAFrameOfItsOwnAfterTenMilliseconds()
    {
        links.NoteFrame(At(0), Rail(Peer), new Frame(1, 0, 0, new Message.LivenessProbe(1)), step);
        links.Flush(At(9.999), step);
        effects.ShouldBeEmpty();
        links.Flush(At(10), step);
        links.Flush(At(20), step);
        var frame = effects.ShouldHaveSingleItem().ShouldBeOfType<Effect.Send>().Frame;
        (frame.Message, frame.AckHighest).ShouldBe((new Message.LinkAck(), 1ul));
    }

    [Theory]
    [InlineData(1_050, 1)]
    [InlineData(1_050.001, 0)]
    public void Message_WithoutARoute_GoesThroughWhoHasSaidLatelyThatItHearsThePeer(double afterMs, int frames)
    {
        Rail(Peer, 0).State = Rail(Peer, 1).State = LinkState.Down;
        Says(Other, 0);
        links.Send(At(afterMs), Peer, new Message.Granting(1, ""), Spread.One, step);
        effects.OfType<Effect.Send>().Count(send => send.Link.Peer == Other).ShouldBe(frames);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void Message_ForOneRoute_TakesTheRailThatLosesLess(int worn, int taken)
    {
        Rail(Peer, worn).Score.NoteBeat(At(0), TimeSpan.FromMilliseconds(300));
        Rail(Peer, worn).Score.NoteBeat(At(3_000), TimeSpan.FromMilliseconds(300));
        links.Send(At(3_000), Peer, new Message.Granting(1, ""), Spread.One, step);
        effects.OfType<Effect.Send>().ShouldHaveSingleItem().Link.ShouldBe(Rail(Peer, taken).Id);
    }

    // Whoever gives up a handover takes entries again, which the chosen one may lack.
    [Theory]
    [InlineData(499.999, 1)]
    [InlineData(500, 0)]
    public void Decision_ThatWasNotAcknowledged_TakesAnotherRouteOnlyWhileItIsFresh(double afterMs, int frames)
    {
        LinkTable.Emit(At(0), Rail(Peer, 0), new Message.TimeoutNow(new Term(1), At(0)), step);
        links.TakeElsewhere(At(afterMs), Rail(Peer, 0), step);
        effects.OfType<Effect.Send>().Count(send => send.Link == Rail(Peer, 1).Id).ShouldBe(frames);
    }

    // The first is heard by nobody that says so, and everybody else is asked who hears the suspect before whom does not.
    [Fact]
    public void Suspect_IsAskedOverItsRails_AndThroughThoseWhoHearIt()
    {
        foreach (var node in new[] { 2, 3 })
        {
            Rail(new NodeId(node)).HeardAt = At(0);
        }

        links.Ask(At(1_050), Peer, new Message.LivenessProbe(1), step).ShouldBe([Other, new NodeId(3)]);
        effects.OfType<Effect.Send>().Count(send => send.Link.Peer == Peer).ShouldBe(2);
        links.IsHeardBySomebody(At(1_050), Peer).ShouldBeFalse();
        Says(Other, 0, peerAgoMs: 1_050);
        links.IsHeardBySomebody(At(1_050), Peer).ShouldBeTrue();
        Says(Other, 0, peerAgoMs: 1_051);
        links.IsHeardBySomebody(At(1_050), Peer).ShouldBeFalse();
        links.Ask(At(1_050.001), Peer, new Message.LivenessProbe(1), step).ShouldBeEmpty();
    }
}
