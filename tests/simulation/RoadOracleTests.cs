using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>What must go over which road, and how often: the oracles are shown histories in which it did, and in which it did not.</summary>
public sealed class RoadOracleTests
{
    private static readonly Shape TwoRails = new(3, 3, 2, false);
    private static readonly LinkId First = new(B, new Die(0), TransportKind.Grpc);
    private static readonly LinkId Second = new(B, new Die(1), TransportKind.Grpc);
    private static readonly LinkId ToC = new(C, new Die(0), TransportKind.Grpc);
    private static readonly Message Said = new Message.Presence(LifeOf(A), DiskOf(A), 1, []);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Frame_OfAConnectionThatEnded_TakesAnotherRoad(bool isSentElsewhere)
    {
        var trace = Linked().Decide(A, Over(First, 1)).After(0.01);
        trace.Take(A, new Input.LinkClosed(First, LinkLoss.Closed));
        if (isSentElsewhere)
        {
            trace.Decide(A, Over(Second, 1));
        }

        IsReported(trace, new LostFrames(new OpenRoads()), "has lost").ShouldBe(!isSentElsewhere);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Frame_ThatNobodyAcknowledges_TakesAnotherRoad(bool isAcknowledged)
    {
        var trace = Linked().Decide(A, Over(First, 1));
        if (isAcknowledged)
        {
            trace.Take(A, new Input.Arrived(First, new Frame(0, 1, 0, new Message.LinkAck())));
        }

        for (var at = 0; at < 50; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
        }

        IsReported(trace, new LostFrames(new OpenRoads()), "nobody has acknowledged").ShouldBe(!isAcknowledged);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void SuspectRoad_IsSoundAgain_ByAnAcknowledgement(bool isAcknowledged)
    {
        var trace = Linked().Take(A, new Input.Arrived(First, new Frame(0, 1, 0, new Message.LinkAck())));
        for (var time = 2UL; time <= 4; time++)
        {
            trace
                .Decide(A, new Effect.Note(new Fact.LinkSuspect(First, default)))
                .Take(A, new Input.Arrived(First, new Frame(0, isAcknowledged ? time : 1, 0, new Message.LinkAck())))
                .Decide(A, new Effect.Note(new Fact.LinkSound(First)));
        }

        IsReported(trace, new LostFrames(new OpenRoads()), "sound again").ShouldBe(!isAcknowledged);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(4, true)]
    public void Suspect_AnswersThisVeryQuestion(ulong number, bool isReported)
    {
        var trace = Linked().Take(A, new Input.Arrived(First, new Frame(1, 0, 0, new Message.LifeProbe(5))));
        trace.Decide(A, new Effect.Send(First, new Frame(1, 0, 0, new Message.LifeReply(number, LifeOf(A)))));
        IsReported(trace, new Messengers(new OpenRoads(), new RelayedCopies()), "does not answer there")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(1)]
    [InlineData(0)]
    public void Message_ForAnother_IsPassedOnOverEveryRail(int railCount)
    {
        var relayed = new Message.Relayed(C, B, 7, 1, Said);
        var trace = Linked().Take(A, new Input.Arrived(ToC, new Frame(1, 0, 0, relayed)));
        foreach (var rail in new[] { First, Second }.Take(railCount))
        {
            trace.Decide(A, new Effect.Send(rail, new Frame(1, 0, 0, relayed with { HopsLeft = 0 })));
        }

        IsReported(trace, new Messengers(new OpenRoads(), new RelayedCopies()), "does not pass on")
            .ShouldBe(railCount < 2);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Message_ThatNobodyMayPassOn_IsReported(int hopsLeft, bool isReported) =>
        IsReported(
                Founded().Send(A, B, new Message.Relayed(A, C, 7, hopsLeft, Said)),
                new Messengers(new OpenRoads(), new RelayedCopies()),
                "does not let it pass it on"
            )
            .ShouldBe(isReported);

    [Theory]
    [InlineData(-1, true)]
    [InlineData(2_000, true)]
    [InlineData(100, false)]
    public void Message_GivenToWhoDoesNotHearItsAddressee_IsReported(int heardAgoMs, bool isReported)
    {
        var options = new ProtocolOptions();
        var beat = new Message.Heartbeat(LifeOf(B), [new Heard(C, new Die(0), heardAgoMs, false)]);
        var trace = Linked().Take(A, new Input.Arrived(First, new Frame(0, 0, 0, beat)));
        IsReported(
                trace.Send(A, B, new Message.Relayed(A, C, 7, 1, Said)),
                new ChosenMessengers(options, new Hearing(options)),
                "whom that one does not hear"
            )
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void SuspectRoad_IsDialledAnew(bool isDialled)
    {
        var trace = Linked().Decide(A, new Effect.Note(new Fact.LinkSuspect(First, default)));
        if (isDialled)
        {
            trace.Decide(A, new Effect.Relink(First));
        }

        IsReported(trace, new SuspectsDialled(new ProtocolOptions()), "does not dial it anew").ShouldBe(!isDialled);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void SuspectRoad_ThatStaysSo_IsDialledAgain(bool isDialled)
    {
        var trace = Linked()
            .Decide(A, new Effect.Note(new Fact.LinkSuspect(First, default)))
            .Decide(A, new Effect.Relink(First));
        for (var at = 0; at < 200; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
            if (isDialled && at % 50 == 0)
            {
                trace.Decide(A, new Effect.Relink(First));
            }
        }

        IsReported(trace, new SuspectsDialled(new ProtocolOptions()), "does not dial it again").ShouldBe(!isDialled);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Word_ForAVoterWithoutARoad_IsGivenToWhoHearsHim(bool isGiven, bool isReported)
    {
        var options = new ProtocolOptions();
        var beat = new Message.Heartbeat(LifeOf(B), [new Heard(C, new Die(0), 10, false)]);
        var words = WordsOf(A, B);
        var trace = Linked()
            .Take(A, new Input.Arrived(First, new Frame(0, 0, 0, beat)))
            .Decide(A, new Effect.Note(new Fact.WordRaised(words, null)));
        if (isGiven)
        {
            trace.Send(
                A,
                B,
                new Message.Relayed(A, C, 7, 1, new Message.Reporting(new Report(words, trace.Now, null)))
            );
        }

        IsReported(
                trace,
                new WordsThroughPeers(options, new OpenRoads(), new Hearing(options)),
                "to nobody who hears him"
            )
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(2_000, true)]
    [InlineData(100, false)]
    public void Rails_ThatThePeerDoesNotHearAll_TakeNoTurns(int heardAgoMs, bool isReported)
    {
        var beat = new Message.Heartbeat(
            LifeOf(B),
            [new Heard(A, new Die(0), 10, false), new Heard(A, new Die(1), heardAgoMs, false)]
        );
        var trace = Linked().Take(A, new Input.Arrived(First, new Frame(0, 0, 0, beat)));
        trace.Decide(
            A,
            new Effect.Send(First, new Frame(0, 0, 0, new Message.Heartbeat(LifeOf(A), []) { TakesTurns = true }))
        );
        IsReported(trace, new RailsInTurn(new ProtocolOptions()), "take turns").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Entries_OnTheRailThatLosesMost_AreReported(int die, bool isReported)
    {
        var trace = Linked();
        for (var beat = 0; beat < 40; beat++)
        {
            Beats(trace, 0, comes: beat is 0 or 39);
            Beats(trace.After(0.3), 1, comes: true);
        }

        var append = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, new LogIndex(1), 1, []);
        trace.Decide(A, new Effect.Send(die == 0 ? First : Second, new Frame(1, 0, 0, append)));
        IsReported(trace, new SoundestRail(new ProtocolOptions()), "has lost 31 of 32 beats").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0.3, true)]
    [InlineData(12, false)]
    public void BeatsLost_WhileTheirListenerStoodStill_AreNoneItKnowsOf(double listenerBeatsEvery, bool isReported)
    {
        var trace = Linked();
        var own = new Frame(0, 0, 0, new Message.Heartbeat(LifeOf(A), []));
        for (var beat = 0; beat < 40; beat++)
        {
            if (beat % (int)(listenerBeatsEvery / 0.3) == 0)
            {
                trace.Decide(A, new Effect.Send(Second, own));
            }

            Beats(trace, 0, comes: beat is 0 or 39);
            Beats(trace.After(0.3), 1, comes: true);
        }

        trace.Decide(A, new Effect.Send(Second, own));
        var append = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, new LogIndex(1), 1, []);
        trace.Decide(A, new Effect.Send(First, new Frame(1, 0, 0, append)));
        IsReported(trace, new SoundestRail(new ProtocolOptions()), "has lost 31 of 32 beats").ShouldBe(isReported);
    }

    [Fact]
    public void Entries_OfAMasterThatHasWokenAndNotBeatenYet_MayTakeAnyRail()
    {
        var trace = Linked();
        for (var beat = 0; beat < 40; beat++)
        {
            Beats(trace, 0, comes: beat is 0 or 39);
            Beats(trace.After(0.3), 1, comes: true);
        }

        trace.Decide(A, new Effect.Note(new Fact.Paused(TimeSpan.FromSeconds(12))));
        var append = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, new LogIndex(1), 1, []);
        trace.Decide(A, new Effect.Send(First, new Frame(1, 0, 0, append)));
        IsReported(trace, new SoundestRail(new ProtocolOptions()), "has lost 31 of 32 beats").ShouldBeFalse();
    }

    [Theory]
    [InlineData(0.5, true)]
    [InlineData(1.5, false)]
    public void Snapshot_SentAgainAtOnce_IsReported(double afterSeconds, bool isReported)
    {
        var snapshot = new Snapshot(new LogIndex(1), new Term(1), [Founding]);
        var trace = Founded();
        for (var time = 0UL; time < 3; time++)
        {
            trace.Send(A, B, new Message.InstallSnapshot(new Term(1), DiskOf(A), snapshot, time)).After(afterSeconds);
        }

        IsReported(trace, new OneSnapshotAtATime(), "again and again").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(7ul, true)]
    [InlineData(8ul, false)]
    public void Relay_UnderANumberOfAnEarlierProcess_IsReported(ulong number, bool isReported)
    {
        var trace = Founded()
            .Send(A, B, new Message.Relayed(A, C, 7, 1, Said))
            .Start(A, tag: 8)
            .Send(A, B, new Message.Relayed(A, C, number, 1, Said));
        IsReported(trace, new DistinctNames(), "as a process before it did").ShouldBe(isReported);
    }

    private static void Beats(Trace trace, int die, bool comes)
    {
        var frame = new Frame(0, 0, 0, new Message.Heartbeat(LifeOf(B), []));
        trace.Decide(B, new Effect.Send(new LinkId(A, new Die(die), TransportKind.Grpc), frame));
        if (comes)
        {
            trace.Take(A, new Input.Arrived(die == 0 ? First : Second, frame));
        }
    }

    private static Trace Linked() =>
        Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(First)))
            .Decide(A, new Effect.Note(new Fact.LinkUp(Second)))
            .After(0.01);

    private static Effect.Send Over(LinkId link, ulong number) => new(link, new Frame(number, 0, 0, Said));

    private static bool IsReported(Trace trace, IOracle oracle, string says) =>
        trace.Take(A, new Input.Woke()).Judge(oracle, TwoRails)?.Contains(says, StringComparison.Ordinal) ?? false;
}
