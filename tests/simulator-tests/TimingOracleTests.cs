using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Words and wishes that somebody still owes something: what is not said again, not answered, or told with another age than it had.</summary>
public sealed class TimingOracleTests
{
    private static readonly EventReport OfC = ReportOf(A, C);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Proposal_IsAnsweredInTheEnd(bool isAnswered)
    {
        var trace = Bootstrapped().Take(A, new Input.Asked(5, new EntryPayload.HandlerDropped("page")));
        if (isAnswered)
        {
            trace.Decide(A, new Effect.Granted(5, "no such handler"));
        }

        IsReported(
                trace.After(60).Settle(A, B, C).Judge(new EveryProposalAnswered(new ProtocolOptions())),
                "has not said what became of it"
            )
            .ShouldBe(!isAnswered);
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(0, true)]
    public void Age_InTheLog_IsThatOfTheReport(long ageMs, bool isReported)
    {
        var opened = Opened(OfC, C) with { AgeMs = ageMs };
        var reason = Bootstrapped().Raise(OfC).After(1).Store(A, Entry(2, opened)).Judge(new TrueTimes());
        IsReported(reason, "that it is 0 ms old").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(4_000, false)]
    [InlineData(1_000, false)]
    [InlineData(0, true)]
    public void Age_OfAReportKeptThroughAReboot_IsAtLeastThatOfTheBoot(long ageMs, bool isReported)
    {
        var kept = ReportOf(B, C);
        var trace = Bootstrapped().Raise(kept).After(3).Start(B, bootCounter: 8).After(1);
        var reason = trace.Store(A, Entry(2, Opened(kept, C) with { AgeMs = ageMs })).Judge(new TrueTimes());
        IsReported(reason, "it is at least 1000").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(9_007, false)]
    [InlineData(10_007, true)]
    public void Time_ThatAnAnswerHadLeft_IsWhatItHad(long leftMs, bool isReported)
    {
        var done = new DiagnosticEvent.ReleaseDone(OfC.Id, Verdict.Recorded, ReleaseOutcome.Acked, leftMs);
        var reason = Bootstrapped().Raise(OfC).After(1).Decide(A, new Effect.Note(done)).Judge(new TrueTimes());
        IsReported(reason, "and it had 9007").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(11, true, false)]
    [InlineData(11, false, true)]
    [InlineData(9, false, false)]
    public void Answer_AfterTheWindow_IsDeliveredAsLate(double seconds, bool isLate, bool isReported)
    {
        var late = new Effect.Delivered(OfC.Id, new IncidentId(new LogIndex(2)), Verdict.Recorded, 0, isLate);
        var reason = Bootstrapped().Raise(OfC).After(seconds).Decide(A, late).Judge(new TrueTimes());
        IsReported(reason, "as if its window were not over").ShouldBe(isReported);
    }

    private static bool IsReported(string? reason, string says) =>
        reason?.Contains(says, StringComparison.Ordinal) ?? false;
}
