namespace ClusterRas.Protocol.Tests;

/// <summary>ADR 46: frames of a peer's former boot that come behind the hello of its next.</summary>
public sealed class FormerProcessTests
{
    private const int Peer = 1;
    private const ulong Former = 11;
    private const ulong Present = 13;

    private readonly NodeBed bed = new();
    private readonly Instant openedAt;
    private TimeSpan behind;

    public FormerProcessTests()
    {
        openedAt = bed.Now;
        bed.Does(new Input.LinkOpened(NodeBed.Link(Peer)));
        bed.Runs(1);
    }

    [Theory]
    [InlineData(Former)]
    [InlineData(0ul)] // A version that names no process, before its upgrade.
    public void Frame_OfTheFormer_IsNeitherAnsweredNorCounted(ulong process)
    {
        Greets(Present);
        Comes(process, new Message.LifeProbe(1), sequence: 500);
        bed.Done<Effect.Send>().ShouldBeEmpty();
        Comes(Present, new Message.LifeProbe(2), sequence: 1);
        bed.Done<Effect.Send>().ShouldHaveSingleItem().Frame.AckHighest.ShouldBe(1ul);
    }

    [Fact]
    public void Clock_OfTheFormer_TakesNoTimeFromAHandler()
    {
        Greets(Present);
        bed.Runs(2_000);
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
        bed.Does(new Input.LinkClosed(NodeBed.Link(Peer), LinkLoss.Closed));
        bed.Runs(5_000);
        bed.Does(new Input.LinkOpened(NodeBed.Link(Peer)));
        behind = TimeSpan.FromSeconds(5);
        Greets(Present, isAnswer ? bed.Now : openedAt);
        StartsHandler().ShouldBe(isAnswer);
    }

    [Fact]
    public void Start_BehindAHelloThatTookLongerThanItsDeadline_WaitsForAQuickAnswer()
    {
        bed.Runs(1_500);
        Greets(Present);
        StartsHandler().ShouldBeFalse();
        Greets(Present, bed.Now);
        StartsHandler().ShouldBeTrue();
    }

    [Fact]
    public void LateHello_OfABootThatWasNeverLetIn_CostsThePresentOneARoundTrip()
    {
        Greets(Present);
        Greets(Former);
        var asked = bed.Said<Message.Hello>().ShouldHaveSingleItem();
        asked.WantsAnswer.ShouldBeTrue();
        IsAnswered(Former).ShouldBeFalse();
        Greets(Present, bed.Now);
        IsAnswered(Present).ShouldBeTrue();
    }

    [Fact]
    public void Present_WhoseHelloWasLost_IsAskedForAnother_AndTheFormerDisturbsItNoMore()
    {
        Greets(Former);
        bed.Runs(300);
        IsAnswered(Present).ShouldBeFalse();
        var asked = bed.Said<Message.Hello>().ShouldHaveSingleItem();
        asked.WantsAnswer.ShouldBeTrue();
        IsAnswered(Present).ShouldBeFalse();
        bed.Said<Message.Hello>().ShouldBeEmpty("it has just asked");

        Greets(Present, bed.Now);
        Greets(Former);
        (IsAnswered(Present), IsAnswered(Former)).ShouldBe((true, false));
    }

    [Fact]
    public void Refusal_OfTheFormer_IsShownUntilThePresentOneSpeaks()
    {
        Greets(Present);
        Comes(Former, new Message.Refused("another topology"));
        bed.Status().Links.ShouldContain(link => link.Refusal == "another topology");
        Comes(Present, new Message.LinkAck());
        bed.Status().Links.ShouldAllBe(link => link.Refusal == "");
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
        Comes(Present, new Message.HandlerStart(call, bed.HelloOf(Peer).Answers, bed.Now));
        return bed.Done<Effect.StartHandler>().Length > 0;
    }

    private bool IsAnswered(ulong process)
    {
        Comes(process, new Message.LifeProbe(1));
        return bed.Said<Message.LifeReply>().Length > 0;
    }

    private void Greets(ulong process, Instant? answers = null) =>
        Comes(
            process,
            bed.HelloOf(Peer) with
            {
                Nonce = process,
                AnswersSentAt = answers ?? openedAt,
                Life = new Life(new BootId(process), (int)process),
            }
        );

    // The former boot had run for days.
    private void Comes(ulong process, Message message, ulong sequence = 0, ulong acknowledged = 0)
    {
        var frame = new Frame(sequence, acknowledged, 0, message)
        {
            Process = ProcessMark.Of(process),
            SentAt = bed.Now - behind + TimeSpan.FromDays(process == Present ? 0 : 3),
        };
        bed.Does(new Input.Arrived(NodeBed.Link(Peer), frame));
    }
}
