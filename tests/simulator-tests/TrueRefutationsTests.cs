using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Who has outlived a claim, by the log and in truth: <see cref="TrueRefutations"/> is shown both.</summary>
public sealed class TrueRefutationsTests
{
    private static readonly EventReport OfC = ReportOf(A, C);
    private static readonly IncidentId Second = new(new LogIndex(2));

    private static Trace Reported() => Bootstrapped().Raise(OfC).Agree(Entry(2, Opened(OfC, C)));

    [Fact]
    public void DeadVictimThatIsSaidToHaveOutlivedIt_IsReported()
    {
        var trace = Reported();
        trace.Add(new Sighting.Stopped(trace.At, C, "off")).After(21).Start(C, bootCounter: 8);
        trace
            .Agree(Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")))
            .Judge(new TrueRefutations(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("has outlived incident 2");
    }

    [Fact]
    public void VictimThatEndsBeforeAnotherIsSentTheEntry_IsFine()
    {
        var entry = Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, ""));
        var trace = Reported().After(21).Store(A, entry).After(1);
        trace.Add(new Sighting.Stopped(trace.At, C, "off")).After(12);
        trace.Store(B, entry).Commit(A, entry).Judge(new TrueRefutations(new ProtocolOptions())).ShouldBeNull();
    }

    // Life 7770000001587: a node's word of a panic came after its later word of a reboot.
    [Fact]
    public void ContradictedLongAfterThePanicThatWasHeardLast_IsFine()
    {
        var reboot = ReportOf(A, C, EventKind.KernelReboot, msgid: 2);
        Bootstrapped()
            .Raise(OfC)
            .After(12)
            .Raise(reboot)
            .Agree(Entry(2, Opened(reboot, C)), Entry(3, new EntryPayload.Reported(Second, OfC, 12_000, 0)))
            .After(9)
            .Agree(Entry(4, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")))
            .Judge(new TrueRefutations(new ProtocolOptions()))
            .ShouldBeNull();
    }

    // A reboot that did not come; or a forged panic (life 734000000006753).
    [Theory]
    [InlineData(EventKind.KernelReboot)]
    [InlineData(EventKind.Panic)]
    public void Panic_ContradictedSoonAfterItWasSaid_IsReported_WhateverWasSaidBefore(EventKind before)
    {
        var first = ReportOf(A, C, before, msgid: 2);
        Bootstrapped()
            .Raise(first)
            .Agree(Entry(2, Opened(first, C)))
            .After(30)
            .Raise(OfC)
            .After(1)
            .Agree(
                Entry(3, new EntryPayload.Reported(Second, OfC, 1_000, OfC.WindowMs)),
                Entry(4, new EntryPayload.Closed(Second, CloseReason.Contradicted, ""))
            )
            .Judge(new TrueRefutations(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("is called contradicted by entry 4, 1 s after a word of Panic");
    }

    // The window is 10 s.
    [Theory]
    [InlineData(EventKind.Panic, 19, true)]
    [InlineData(EventKind.Panic, 20.1, false)]
    [InlineData(EventKind.KernelReboot, 79, true)]
    [InlineData(EventKind.KernelReboot, 80.1, false)]
    public void Report_ContradictedBeforeTheTimeOfItsKind_IsReported(EventKind kind, double after, bool isReported)
    {
        var report = ReportOf(A, C, kind);
        Bootstrapped()
            .Raise(report)
            .Agree(Entry(2, Opened(report, C)))
            .After(after)
            .Agree(Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")))
            .Reports(new TrueRefutations(new ProtocolOptions()), "is called contradicted")
            .ShouldBe(isReported);
    }
}
