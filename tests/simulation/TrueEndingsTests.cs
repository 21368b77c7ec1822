using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>How words, claims and lives ended, by the log and in truth: <see cref="TrueEndings"/> is shown both.</summary>
public sealed class TrueEndingsTests
{
    private static readonly Words OfC = WordsOf(A, C);
    private static readonly IncidentId Second = new(new LogIndex(2));

    private static Trace Told() => Founded().Raise(OfC).Agree(Entry(2, Opened(OfC, C)));

    private static EntryPayload.Released Acked =>
        new(Second, OfC.Id, Verdict.Recorded, ReleaseOutcome.Acked, LeftMs: 1);

    [Fact]
    public void WaiterThatWasLetGo_IsFine() =>
        Told()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Acked))
            .Agree(Entry(3, Acked))
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldBeNull();

    [Fact]
    public void WaiterThatWasNot_IsReported() =>
        Told()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Late))
            .Agree(Entry(3, Acked))
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("and it has not");

    [Theory]
    [InlineData(true, 4, false)]
    [InlineData(false, 4, true)]
    [InlineData(true, 2, true)]
    public void WordThatItsIncidentDidNotStore_EndsAgainOnlyInAnother_WhenTheFirstIsForgotten(
        bool isForgotten,
        long endsAgainIn,
        bool isReported
    )
    {
        var unstored = WordsOf(B, C);
        var first = Acked with { Report = unstored.Id };
        var trace = Told()
            .Raise(unstored)
            .Take(B, new Input.Released(unstored.Id, ReleaseOutcome.Acked))
            .Agree(Entry(3, first));
        if (isForgotten)
        {
            var kept = new Snapshot(new LogIndex(3), new Term(1), [Founding]);
            trace.Decide(A, new Effect.Persist(default, DiskWrite.Nothing with { Snapshot = kept }));
        }

        var again = first with { Incident = new IncidentId(new LogIndex(endsAgainIn)), Outcome = ReleaseOutcome.Late };
        var reason = trace
            .Agree(Entry(4, Opened(unstored, C)), Entry(5, again))
            .Judge(new TrueEndings(new ProtocolOptions()));

        (reason?.EndsWith("and again as Late by entry 5", StringComparison.Ordinal)).ShouldBe(isReported ? true : null);
    }

    // A witness that started anew does not know that it let its waiter go.
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken, "ended as Acked by entry 3, and again as Overtaken by entry 4")]
    [InlineData(ReleaseOutcome.Acked, null)]
    public void WordThatHasEnded_DoesNotEndOtherwise(ReleaseOutcome outcome, string? says)
    {
        var reason = Told()
            .Take(A, new Input.Released(OfC.Id, ReleaseOutcome.Acked))
            .Agree(Entry(3, Acked))
            .Agree(Entry(4, Acked with { Outcome = outcome }))
            .Judge(new TrueEndings(new ProtocolOptions()));
        (reason?.Contains(says ?? "", StringComparison.Ordinal)).ShouldBe(says is null ? null : true);
    }

    [Fact]
    public void LifeThatIsOverJoinsAgain_IsReported() =>
        Founded()
            .Start(C, tag: 8)
            .Agree(
                Entry(2, new EntryPayload.Joined(C, LifeOf(C, 8), DiskOf(C))),
                Entry(3, new EntryPayload.Joined(C, LifeOf(C), DiskOf(C)))
            )
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("is back in the life");

    [Fact]
    public void DeadVictimThatIsSaidToHaveOutlivedIt_IsReported()
    {
        var trace = Told();
        trace.Add(new Sighting.Stopped(trace.At, C, "off")).After(12).Start(C, tag: 8);
        trace
            .Agree(Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")))
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("has outlived incident 2");
    }

    [Fact]
    public void VictimThatEndsBeforeAnotherIsSentTheEntry_IsFine()
    {
        var entry = Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, ""));
        var trace = Told().After(12).Store(A, entry).After(1);
        trace.Add(new Sighting.Stopped(trace.At, C, "off")).After(12);
        trace.Store(B, entry).Commit(A, entry).Judge(new TrueEndings(new ProtocolOptions())).ShouldBeNull();
    }

    // Life 7770000001587: a node's word of a panic came after its later word of a reboot.
    [Fact]
    public void ContradictedLongAfterThePanicThatWasHeardLast_IsFine()
    {
        var reboot = WordsOf(A, C, EventKind.KernelReboot, msgid: 2);
        Founded()
            .Raise(OfC)
            .After(12)
            .Raise(reboot)
            .Agree(Entry(2, Opened(reboot, C)), Entry(3, new EntryPayload.Reported(Second, OfC, 12_000, 0)))
            .After(6)
            .Agree(Entry(4, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")))
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldBeNull();
    }

    // A reboot that did not come; or a forged panic (life 734000000006753).
    [Theory]
    [InlineData(EventKind.KernelReboot)]
    [InlineData(EventKind.Panic)]
    public void Panic_ContradictedSoonAfterItWasSaid_IsReported_WhateverWasSaidBefore(EventKind before)
    {
        var first = WordsOf(A, C, before, msgid: 2);
        Founded()
            .Raise(first)
            .Agree(Entry(2, Opened(first, C)))
            .After(30)
            .Raise(OfC)
            .After(1)
            .Agree(
                Entry(3, new EntryPayload.Reported(Second, OfC, 1_000, OfC.WindowMs)),
                Entry(4, new EntryPayload.Closed(Second, CloseReason.Contradicted, ""))
            )
            .Judge(new TrueEndings(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("is called contradicted by entry 4, 1 s after a word of Panic");
    }
}
