using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles of what must wait, and of what must not wait again.</summary>
public sealed class WaitOracleTests
{
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void UnknownVictim_IsReportedUnlessAVoterHasAnsweredSinceTheReport(bool answersAfter, bool isReported)
    {
        var report = ReportOf(B, C);
        var reply = new Message.AppendEntriesReply(new Term(1), DiskOf(B), true, new LogIndex(1), 1);
        var trace = Bootstrapped().Hear(A, B, reply).After(0.1);
        trace.Hear(A, B, new Message.Reporting(new Report(report, trace.Now, null))).After(0.1);
        (answersAfter ? trace.Hear(A, B, reply) : trace)
            .Decide(A, new Effect.Note(new DiagnosticEvent.AnswerSent(report.Id, null, Verdict.UnknownVictim)))
            .Reports(new ConfirmedUnknowns(new FollowerAnswers()), "no majority has answered it")
            .ShouldBe(isReported);
    }

    // The group has grown from three to five, and node 5 has no seat.
    [Theory]
    [InlineData(5, true)]
    [InlineData(4, false)]
    public void UnknownVictim_NeedsAMajorityOfThePresentVoters(int second, bool isReported)
    {
        EquatableArray<Voter> five = [.. Enumerable.Range(0, 5).Select(id => new Voter(new(id), DiskOf(new(id))))];
        var report = ReportOf(B, C);
        var reply = new Message.AppendEntriesReply(new Term(1), DiskOf(B), true, new LogIndex(2), 1);
        var trace = Bootstrapped()
            .Agree(Entry(2, new EntryPayload.GroupChanged(five, five[^1], GroupCause.Seated, null)));
        trace
            .Hear(A, B, new Message.Reporting(new Report(report, trace.Now, null)))
            .After(0.1)
            .Hear(A, B, reply)
            .Hear(A, new(second), reply with { Disk = DiskOf(new(second)) })
            .Decide(A, new Effect.Note(new DiagnosticEvent.AnswerSent(report.Id, null, Verdict.UnknownVictim)))
            .Reports(new ConfirmedUnknowns(new FollowerAnswers()), "no majority has answered it")
            .ShouldBe(isReported);
    }
}
