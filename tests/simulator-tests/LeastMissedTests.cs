using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What a full outbox gives up: the oracle is shown what it must report.</summary>
public sealed class LeastMissedTests
{
    private static readonly Words Panic = WordsOf(A, C);
    private static readonly Words Other = WordsOf(A, B, msgid: 2);
    private static readonly Words Fault = WordsOf(A, A, EventKind.MemoryFault, 3);

    [Fact]
    public void Death_GivenUpBeforeALocalEvent_IsReported()
    {
        IsReported(Kept(Panic, Fault), Panic).ShouldBeTrue();
        IsReported(Kept(Panic, Fault), Fault).ShouldBeFalse();
    }

    [Fact]
    public void Word_ThatWaits_GivenUpBeforeOneThatHasEnded_IsReported()
    {
        IsReported(Ended(Kept(Panic, Other)), Panic).ShouldBeTrue();
        IsReported(Ended(Kept(Panic, Other)), Other).ShouldBeFalse();
        IsReported(Kept(Panic, Other), Panic).ShouldBeFalse();
    }

    private static Trace Kept(params Words[] words) =>
        Founded()
            .Store(
                A,
                DiskWrite.Nothing with
                {
                    OutboxPut = [.. words.Select(said => new StoredReport(new Report(said, default, null), null))],
                }
            );

    private static Trace Ended(Trace trace) =>
        trace.Decide(A, new Effect.Note(new Fact.ReleaseDone(Other.Id, Verdict.Recorded, ReleaseOutcome.Acked, null)));

    private static bool IsReported(Trace trace, Words shed) =>
        trace.Decide(A, new Effect.Note(new Fact.OutboxShed(shed.Id))).Judge(new LeastMissed()) is not null;
}
