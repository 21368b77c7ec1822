using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What goes through others comes by on many ways, and is taken once (protocol.md 4).</summary>
public class RelayTests
{
    private readonly Relay relay = new(new NodeId(1), 40);

    [Fact]
    public void Message_ThatComesByAgain_OrIsOurOwn_IsNotNew()
    {
        relay.IsNew(new NodeId(2), 41).ShouldBeTrue();
        relay.IsNew(new NodeId(2), 41).ShouldBeFalse();
        relay.IsNew(new NodeId(3), 41).ShouldBeTrue();
        relay.IsNew(new NodeId(1), 41).ShouldBeFalse();
    }

    [Fact]
    public void Numbers_GoOnFromARandomOne() => (relay.NextSequence(), relay.NextSequence()).ShouldBe((41ul, 42ul));

    // Else a master that was stopped lets somebody go, or starts a handler, when another one has long done so.
    [Fact]
    public void Message_ThatPeersPassOn_GrowsOldAsAnyOther()
    {
        var decided = new Instant(5_000);
        var answer = new Message.Answering(default, null, Verdict.Recorded, 0, new Term(1), decided);
        Freshness.DecidedAt(new Message.Relayed(new NodeId(1), new NodeId(2), 1, 1, answer)).ShouldBe(decided);
    }

    // A half that was declared lost may still be heard by somebody who passes on what it says.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Message_ThatIsPassedOn_CountsByTheLineageOfWhoSaidIt(bool isOfOurs)
    {
        var fixture = new NodeFixture();
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(1)));
        fixture.Greets(1);
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), new Voter(new NodeId(2), new DiskId(102)), []);
        var lineage = isOfOurs ? default : Lineage.Of(new ClusterId(7), [mark]);
        var ask = new Message.RequestVote(new Term(9), new DiskId(102), new LogIndex(1), new Term(1), null, false);

        fixture.Comes(1, new Message.Relayed(new NodeId(2), new NodeId(0), 1, 0, ask) { Lineage = lineage });

        fixture.Done<Effect.Persist>().Any(persist => persist.Write.HardState?.Vote is not null).ShouldBe(isOfOurs);
        fixture
            .Facts<DiagnosticEvent.FrameDropped>()
            .Any(dropped => dropped.Reason == "from a different cluster or recovery")
            .ShouldBe(!isOfOurs);
    }
}
