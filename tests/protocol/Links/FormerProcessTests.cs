namespace ClusterRas.Protocol.Tests;

/// <summary>ADR 46: frames of a peer's former boot that come behind the hello of its next.</summary>
public sealed class FormerProcessTests
{
    private const int Peer = 1;
    private const ulong Former = 11;
    private const ulong Present = 13;

    private readonly NodeFixture fixture = new();
    private readonly Instant openedAt;
    private TimeSpan behind;

    public FormerProcessTests()
    {
        openedAt = fixture.Now;
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(Peer)));
        fixture.Runs(1);
    }

    [Theory]
    [InlineData(Former)]
    [InlineData(0ul)] // A version that names no process, before its upgrade.
    public void Frame_OfTheFormer_IsNeitherAnsweredNorCounted(ulong process)
    {
        Greets(Present);
        Comes(process, new Message.LivenessProbe(1), sequence: 500);
        fixture.Done<Effect.Send>().ShouldBeEmpty();
        Comes(Present, new Message.LivenessProbe(2), sequence: 1);
        fixture.Done<Effect.Send>().ShouldHaveSingleItem().Frame.AckHighest.ShouldBe(1ul);
    }

    [Fact]
    public void Clock_OfTheFormer_TakesNoTimeFromAHandler()
    {
        Greets(Present);
        fixture.Runs(2_000);
        Comes(Former, new Message.LinkAck());
        StartsHandler().ShouldBeTrue();
    }

    // Else its machine had stood still with its clock, as a virtual one does that is moved.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Frames_ThatLookOldOnANewConnection_AreSoUnlessTheirHelloAnswersOneOfThatConnection(bool isAnswer)
    {
        Greets(Present);
        Comes(Present, new Message.LinkAck());
        fixture.Does(new Input.LinkClosed(NodeFixture.Link(Peer), LinkLoss.Closed));
        fixture.Runs(5_000);
        fixture.Does(new Input.LinkOpened(NodeFixture.Link(Peer)));
        behind = TimeSpan.FromSeconds(5);
        Greets(Present, isAnswer ? fixture.Now : openedAt);
        StartsHandler().ShouldBe(isAnswer);
    }

    [Fact]
    public void Start_BehindAHelloThatTookLongerThanItsDeadline_WaitsForAQuickAnswer()
    {
        fixture.Runs(1_500);
        Greets(Present);
        StartsHandler().ShouldBeFalse();
        Greets(Present, fixture.Now);
        StartsHandler().ShouldBeTrue();
    }

    [Fact]
    public void LateHello_OfABootThatWasNeverLetIn_CostsThePresentOneARoundTrip()
    {
        Greets(Present);
        Greets(Former);
        var asked = fixture.Sent<Message.Hello>().ShouldHaveSingleItem();
        asked.WantsAnswer.ShouldBeTrue();
        IsAnswered(Former).ShouldBeFalse();
        Greets(Present, fixture.Now);
        IsAnswered(Present).ShouldBeTrue();
    }

    [Fact]
    public void Present_WhoseHelloWasLost_IsAskedForAnother_AndTheFormerDisturbsItNoMore()
    {
        Greets(Former);
        fixture.Runs(300);
        IsAnswered(Present).ShouldBeFalse();
        var asked = fixture.Sent<Message.Hello>().ShouldHaveSingleItem();
        asked.WantsAnswer.ShouldBeTrue();
        IsAnswered(Present).ShouldBeFalse();
        fixture.Sent<Message.Hello>().ShouldBeEmpty("it has just asked");

        Greets(Present, fixture.Now);
        Greets(Former);
        (IsAnswered(Present), IsAnswered(Former)).ShouldBe((true, false));
    }

    [Fact]
    public void Refusal_OfTheFormer_IsShownUntilThePresentOneSpeaks()
    {
        Greets(Present);
        Comes(Former, new Message.Refused("another topology"));
        fixture.Status().Links.ShouldContain(link => link.Refusal == "another topology");
        Comes(Present, new Message.LinkAck());
        fixture.Status().Links.ShouldAllBe(link => link.Refusal == "");
    }

    private bool StartsHandler()
    {
        var call = new HandlerCall(
            new IncidentId(new LogIndex(2)),
            "fence",
            default,
            EventKind.Panic,
            null,
            TimeSpan.FromSeconds(1),
            new Term(2)
        );
        Comes(Present, new Message.HandlerStart(call, fixture.HelloOf(Peer).Answers, fixture.Now));
        return fixture.Done<Effect.StartHandler>().Length > 0;
    }

    private bool IsAnswered(ulong process)
    {
        Comes(process, new Message.LivenessProbe(1));
        return fixture.Sent<Message.LivenessReply>().Length > 0;
    }

    private void Greets(ulong process, Instant? answers = null) =>
        Comes(
            process,
            fixture.HelloOf(Peer) with
            {
                Nonce = process,
                AnswersSentAt = answers ?? openedAt,
                Boot = new BootIdentity(new BootId(process), (int)process),
            }
        );

    // The former boot had run for days.
    private void Comes(ulong process, Message message, ulong sequence = 0, ulong acknowledged = 0)
    {
        var frame = new Frame(sequence, acknowledged, 0, message)
        {
            Process = ProcessMark.Of(process),
            SentAt = fixture.Now - behind + TimeSpan.FromDays(process == Present ? 0 : 3),
        };
        fixture.Does(new Input.Arrived(NodeFixture.Link(Peer), frame));
    }
}
