using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>How words and lives ended, by the log and in truth: <see cref="TrueEndings"/> is shown both.</summary>
public sealed class TrueEndingsTests
{
    private static readonly EventReport OfC = ReportOf(A, C);
    private static readonly IncidentId Second = new(new LogIndex(2));

    private static Trace Reported() => Bootstrapped().Raise(OfC).Agree(Entry(2, Opened(OfC, C)));

    private static EntryPayload.Released Acked =>
        new(Second, OfC.Id, Verdict.Recorded, ReleaseOutcome.Acked, LeftMs: 1);

    private static Effect.Note Telling(EntryPayload.Released end) =>
        new(new DiagnosticEvent.ReleaseDone(end.Report, end.Verdict, end.Outcome, end.LeftMs));

    [Theory]
    [InlineData(Verdict.Recorded, false)]
    [InlineData(Verdict.Handled, true)]
    public void WaiterThatWasLetGo_IsReported_WhereTheLogHasAnotherVerdict(Verdict verdict, bool isReported) =>
        Reported()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Acked))
            .Decide(A, Telling(Acked with { Verdict = verdict }))
            .Agree(Entry(3, Acked))
            .Reports(new TrueEndings(), "its witness has told otherwise")
            .ShouldBe(isReported);

    [Fact]
    public void WaiterThatWasNot_IsReported() =>
        Reported()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Late))
            .Agree(Entry(3, Acked))
            .Judge(new TrueEndings())
            .ShouldNotBeNull()
            .ShouldContain("and it has not");

    [Theory]
    [InlineData(true, 4, false)]
    [InlineData(false, 4, true)]
    [InlineData(true, 2, true)]
    public void ReportThatItsIncidentDidNotStore_EndsAgainOnlyInAnother_WhenTheFirstIsForgotten(
        bool isForgotten,
        long endsAgainIn,
        bool isReported
    )
    {
        var unstored = ReportOf(B, C);
        var first = Acked with { Report = unstored.Id };
        var trace = Reported()
            .Raise(unstored)
            .Take(B, new Input.Released(unstored.Id, ReleaseOutcome.Acked))
            .Decide(B, Telling(first))
            .Agree(Entry(3, first));
        if (isForgotten)
        {
            var kept = new Snapshot(new LogIndex(3), new Term(1), [BootstrapEntry]);
            trace.Decide(A, new Effect.Persist(default, DiskWrite.Nothing with { Snapshot = kept }));
        }

        var again = first with { Incident = new IncidentId(new LogIndex(endsAgainIn)), Outcome = ReleaseOutcome.Late };
        var reason = trace
            .StartAgain(B)
            .Decide(B, Telling(again))
            .Agree(Entry(4, Opened(unstored, C)), Entry(5, again))
            .Judge(new TrueEndings());

        (reason?.EndsWith("and again as Late by entry 5", StringComparison.Ordinal)).ShouldBe(isReported ? true : null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AckThatIsReportedOtherwiseLater_IsReported_OfTheProcessThatWroteIt(bool restarts)
    {
        var trace = Reported().Decide(A, Telling(Acked));
        (restarts ? trace.StartAgain(A) : trace)
            .Decide(A, Telling(Acked with { Outcome = ReleaseOutcome.Late }))
            .Reports(new TrueEndings(), "and now tells that it ended as Late")
            .ShouldBe(!restarts);
    }

    // A witness that started anew does not know that it let its waiter go.
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken, "ended as Acked by entry 3, and again as Overtaken by entry 4")]
    [InlineData(ReleaseOutcome.Acked, null)]
    public void ReportThatHasEnded_DoesNotEndOtherwise(ReleaseOutcome outcome, string? says)
    {
        var reason = Reported()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Acked))
            .Decide(A, Telling(Acked))
            .Agree(Entry(3, Acked))
            .Agree(Entry(4, Acked with { Outcome = outcome }))
            .Judge(new TrueEndings());
        (reason?.Contains(says ?? "", StringComparison.Ordinal)).ShouldBe(says is null ? null : true);
    }

    [Fact]
    public void BootThatIsOverJoinsAgain_IsReported() =>
        Bootstrapped()
            .Start(C, bootCounter: 8)
            .Agree(
                Entry(2, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C))),
                Entry(3, new EntryPayload.Joined(C, BootOf(C), DiskOf(C)))
            )
            .Judge(new TrueEndings())
            .ShouldNotBeNull()
            .ShouldContain("is back in the life");
}
