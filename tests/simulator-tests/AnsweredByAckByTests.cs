using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What a master owes to those who wait, and by when (S7).</summary>
public sealed class AnsweredByAckByTests
{
    private static readonly EventReport OfB = ReportOf(B, C);

    [Fact]
    public void CommittedReportHeldBack_IsReported() =>
        Mastered()
            .Take(A, Reported(windowEnds: 30))
            .Agree(Entry(3, Opened(OfB, C)))
            .After(9)
            .Runs(A)
            .Judge(new AnsweredByAckBy(new RelayedCopies()))
            .ShouldBe($"#0 has not answered {OfB.Id} by {new Instant(28_500_000_000)}, and it is committed");

    // A master that stood still for a minute answers, may then forget, and finds copies in its sockets that tell the window of back then.
    // Who owes the answer forgets nothing. Life 46000000017396.
    [Theory]
    [InlineData(61, true, true)]
    [InlineData(59, true, false)]
    [InlineData(61, false, false)]
    public void CopyHeldOnItsWay_RaisesOnlyAWindowThatMayBeForgotten(double afterSeconds, bool isAnswered, bool isFine)
    {
        var trace = Mastered().Take(A, Reported(windowEnds: 82)).Agree(Entry(3, Opened(OfB, C))).After(afterSeconds);
        if (isAnswered)
        {
            trace.Decide(A, new Effect.Note(new DiagnosticEvent.AnswerSent(OfB.Id, null, Verdict.Recorded)));
        }

        trace
            .Take(A, Reported(windowEnds: 120))
            .After(5)
            .Runs(A)
            .Judge(new AnsweredByAckBy(new RelayedCopies()))
            .ShouldBe(
                isFine ? null : $"#0 has not answered {OfB.Id} by {new Instant(80_500_000_000)}, and it is committed"
            );
    }

    // Followers forget what the log has, and hold the rest for whoever commits it.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void MasterHeardOfItAMinuteBefore_OwesOnlyWhatTheLogHadNot(bool hadIt)
    {
        var trace = Bootstrapped().Take(A, Reported(windowEnds: 30));
        if (hadIt)
        {
            trace.Agree(Entry(2, Opened(OfB, C)));
        }

        Lead(trace.After(61), noOp: hadIt ? 3 : 2);
        if (!hadIt)
        {
            trace.Agree(Entry(3, Opened(OfB, C)));
        }

        var late = trace.After(1).Runs(A).Judge(new AnsweredByAckBy(new RelayedCopies()));
        (late is null).ShouldBe(hadIt);
    }

    /// <summary>B's word as it comes in elsewhere.</summary>
    /// <param name="windowEnds">In seconds since the world began.</param>
    private static Input.Arrived Reported(long windowEnds) =>
        new(
            new LinkId(B, new Die(0), TransportKind.Grpc),
            new Frame(1, 0, 0, new Message.Reporting(new Report(OfB, default, new Instant(windowEnds * 1_000_000_000))))
        );

    private static Trace Mastered() => Lead(Bootstrapped(), 2);

    /// <summary>A becomes master, and is ready with its no-op.</summary>
    private static Trace Lead(Trace trace, long noOp) =>
        trace
            .Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(1))))
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []))
            .Agree(Entry(noOp, new EntryPayload.NoOp()));
}
