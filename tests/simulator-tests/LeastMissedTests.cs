using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What a full outbox gives up: the oracle is shown what it must report.</summary>
public sealed class LeastMissedTests
{
    private static readonly EventReport Panic = ReportOf(A, C);
    private static readonly EventReport Other = ReportOf(A, B, msgid: 2);
    private static readonly EventReport Fault = ReportOf(A, A, EventKind.MemoryFault, 3);

    [Fact]
    public void Death_GivenUpBeforeALocalEvent_IsReported()
    {
        IsReported(Kept(Panic, Fault), Panic).ShouldBeTrue();
        IsReported(Kept(Panic, Fault), Fault).ShouldBeFalse();
    }

    [Fact]
    public void Report_ThatWaits_GivenUpBeforeOneThatHasEnded_IsReported()
    {
        IsReported(Ended(Kept(Panic, Other)), Panic).ShouldBeTrue();
        IsReported(Ended(Kept(Panic, Other)), Other).ShouldBeFalse();
        IsReported(Kept(Panic, Other), Panic).ShouldBeFalse();
    }

    private static Trace Kept(params EventReport[] reports) =>
        Bootstrapped()
            .Store(
                A,
                DiskWrite.Nothing with
                {
                    OutboxPut =
                    [
                        .. reports.Select(report => new StoredReport(new Report(report, default, null), null)),
                    ],
                }
            );

    private static Trace Ended(Trace trace) =>
        trace.Decide(
            A,
            new Effect.Note(new DiagnosticEvent.ReleaseDone(Other.Id, Verdict.Recorded, ReleaseOutcome.Acked, null))
        );

    private static bool IsReported(Trace trace, EventReport shed) =>
        trace.Decide(A, new Effect.Note(new DiagnosticEvent.OutboxShed(shed.Id))).Judge(new LeastMissed()) is not null;
}
