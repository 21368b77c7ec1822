using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>Words and wishes that somebody still owes something: what is not said again, not answered, or told with another age than it had.</summary>
public sealed class RhythmOracleTests
{
    private static readonly Words OfC = WordsOf(A, C);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Word_ThatNobodyHasAnswered_IsSaidAgain(bool isSaidAgain)
    {
        var report = new Report(OfC, default, Instant.Never);
        var trace = Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))));
        trace.Raise(OfC).Send(A, B, new Message.Reporting(report));
        for (var at = 0; at < 30; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
            if (isSaidAgain && at == 15)
            {
                trace.Send(A, B, new Message.Reporting(report));
            }
        }

        IsReported(trace.Judge(new SaidAgain(new ProtocolOptions(), new OpenRoads(), new Backlogs())), "has not said")
            .ShouldBe(!isSaidAgain);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(30, true)]
    public void Word_OfAProcessThatWakesLate_IsExcusedForThatTimeAlone(int stepsAfter, bool isReported)
    {
        var trace = Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))))
            .Raise(OfC)
            .Take(A, new Input.Woke());
        for (var at = 0; at <= stepsAfter; at++)
        {
            trace.After(at % 10 == 0 ? 1 : 0.03).Take(A, new Input.Woke());
        }

        IsReported(trace.Judge(new SaidAgain(new ProtocolOptions(), new OpenRoads(), new Backlogs())), "has not said")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(64, false, false, 0.9, true)]
    [InlineData(128, false, true, 1.5, false)]
    [InlineData(128, false, true, 1.8, true)]
    [InlineData(128, false, false, 1.8, false)]
    [InlineData(128, true, false, 0.9, true)]
    public void Word_InABacklog_MayWaitForItsTurnUnlessItIsWaitedFor(
        int words,
        bool isWaitedFor,
        bool hasMaster,
        double seconds,
        bool isReported
    )
    {
        var trace = Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))));
        trace.Decide(A, new Effect.Note(new Fact.MasterChanged(hasMaster ? B : null, new Term(1))));
        var backlog = Keep(trace, words);
        var word = isWaitedFor ? new Report(OfC, trace.Now, trace.Now + TimeSpan.FromSeconds(35)) : backlog[0];
        trace.Take(A, new Input.Raised(word, null)).Send(A, B, new Message.Reporting(word));
        for (var at = 0; at < seconds / 0.03; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
        }

        IsReported(trace.Judge(new SaidAgain(new ProtocolOptions(), new OpenRoads(), new Backlogs())), "has not said")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(EventKind.PowerOff, true)]
    [InlineData(EventKind.LinkChange, false)]
    public void Word_InABacklogWithoutAMaster_IsOwedToTheVotersIfItIsALastOne(EventKind kind, bool isReported)
    {
        var trace = Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))));
        Keep(trace, 128);
        trace.Take(A, new Input.Raised(new Report(WordsOf(A, A, kind), trace.Now, null), null));
        for (var at = 0; at < 30; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
        }

        IsReported(trace.Judge(new SaidAgain(new ProtocolOptions(), new OpenRoads(), new Backlogs())), "has not said")
            .ShouldBe(isReported);
    }

    [Fact]
    public void Word_InABacklog_MayHaveHadItsTurnBetweenTwoMasters()
    {
        var trace = Founded()
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))))
            .Decide(A, new Effect.Note(new Fact.MasterChanged(B, new Term(1))));
        trace.Take(A, new Input.Raised(Keep(trace, 128)[0], null));
        for (var at = 0; at < 80; at++)
        {
            trace.After(0.03).Take(A, new Input.Woke());
            if (at == 40)
            {
                trace.Decide(A, new Effect.Note(new Fact.MasterChanged(null, new Term(2))));
                trace.Decide(A, new Effect.Note(new Fact.MasterChanged(B, new Term(2))));
            }
        }

        trace.Judge(new SaidAgain(new ProtocolOptions(), new OpenRoads(), new Backlogs())).ShouldBeNull();
    }

    [Theory]
    [InlineData(128, 5, 0, false)]
    [InlineData(129, 5, 1, true)]
    [InlineData(129, 5, 2, false)]
    [InlineData(64, 20, 0, false)]
    [InlineData(1_000, 2, 0, false)]
    public void Backlog_ThatIsSaidWholeAgainAndAgain_IsReported(int words, int rounds, int answers, bool isReported)
    {
        var trace = Founded();
        var backlog = Keep(trace, words);
        foreach (var word in backlog[..answers])
        {
            var done = new Fact.ReleaseDone(word.Id, Verdict.Recorded, ReleaseOutcome.NobodyWaits, null);
            trace.Decide(A, new Effect.Note(done));
        }

        foreach (var word in Enumerable.Repeat(backlog, rounds).SelectMany(round => round))
        {
            trace.Send(A, B, new Message.Reporting(word));
        }

        IsReported(trace.Judge(new RepeatsInTurns(new ProtocolOptions(), new Backlogs())), "repeats more than 384")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Wish_IsAnsweredInTheEnd(bool isAnswered)
    {
        var trace = Founded().Take(A, new Input.Asked(5, new EntryPayload.HandlerDropped("page")));
        if (isAnswered)
        {
            trace.Decide(A, new Effect.Granted(5, "no such handler"));
        }

        IsReported(
                trace.After(60).Settle(A, B, C).Judge(new EveryWishAnswered(new ProtocolOptions())),
                "has not said what became of it"
            )
            .ShouldBe(!isAnswered);
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(0, true)]
    public void Age_InTheLog_IsThatOfTheWord(long ageMs, bool isReported)
    {
        var opened = Opened(OfC, C) with { AgeMs = ageMs };
        var reason = Founded().Raise(OfC).After(1).Store(A, Entry(2, opened)).Judge(new TrueTimes());
        IsReported(reason, "that it is 0 ms old").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(4_000, false)]
    [InlineData(1_000, false)]
    [InlineData(0, true)]
    public void Age_OfAWordKeptThroughAReboot_IsAtLeastThatOfTheBoot(long ageMs, bool isReported)
    {
        var kept = WordsOf(B, C);
        var trace = Founded().Raise(kept).After(3).Start(B, tag: 8).After(1);
        var reason = trace.Store(A, Entry(2, Opened(kept, C) with { AgeMs = ageMs })).Judge(new TrueTimes());
        IsReported(reason, "it is at least 1000").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(9_007, false)]
    [InlineData(10_007, true)]
    public void Time_ThatAnAnswerHadLeft_IsWhatItHad(long leftMs, bool isReported)
    {
        var done = new Fact.ReleaseDone(OfC.Id, Verdict.Recorded, ReleaseOutcome.Acked, leftMs);
        var reason = Founded().Raise(OfC).After(1).Decide(A, new Effect.Note(done)).Judge(new TrueTimes());
        IsReported(reason, "and it had 9007").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(11, true, false)]
    [InlineData(11, false, true)]
    [InlineData(9, false, false)]
    public void Answer_AfterTheWindow_IsDeliveredAsLate(double seconds, bool isLate, bool isReported)
    {
        var late = new Effect.Delivered(OfC.Id, new IncidentId(new LogIndex(2)), Verdict.Recorded, 0, isLate);
        var reason = Founded().Raise(OfC).After(seconds).Decide(A, late).Judge(new TrueTimes());
        IsReported(reason, "as if its window were not over").ShouldBe(isReported);
    }

    private static bool IsReported(string? reason, string says) =>
        reason?.Contains(says, StringComparison.Ordinal) ?? false;

    private static Report[] Keep(Trace trace, int count)
    {
        Report[] faults =
        [
            .. Enumerable
                .Range(1, count)
                .Select(msgid => new Report(WordsOf(A, A, EventKind.MemoryFault, (ulong)msgid), trace.Now, null)),
        ];
        var write = DiskWrite.Nothing with { OutboxPut = [.. faults.Select(fault => new StoredReport(fault, null))] };
        trace.Decide(A, new Effect.Persist(default, write));
        return faults;
    }
}
