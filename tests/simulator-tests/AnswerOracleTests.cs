using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Each oracle of words, answers and acks is shown what it must report.</summary>
public sealed class AnswerOracleTests
{
    internal static readonly EventReport OfB = ReportOf(B, C);
    internal static readonly EventReport OfA = ReportOf(A, C);

    [Theory]
    [InlineData("from a different cluster or recovery", 1UL, false)]
    [InlineData("from a different cluster or recovery", 2UL, true)]
    [InlineData("before its hello", 1UL, true)]
    public void HeldBack_RelayedAnswerAfterOneThatWasDropped_CountsUnlessItIsItsCopy(
        string droppedAs,
        ulong sequence,
        bool isReported
    )
    {
        var trace = Bootstrapped().Take(B, new Input.Woke()).Raise(OfB);
        var answer = new Message.Answering(OfB.Id, null, Verdict.Recorded, 0, new Term(1), trace.Now);
        var reason = trace
            .Hear(B, C, new Message.Relayed(A, B, 1, 0, answer))
            .Decide(B, new Effect.Note(new DiagnosticEvent.FrameDropped(default, droppedAs)))
            .Hear(B, C, new Message.Relayed(A, B, sequence, 0, answer))
            .Take(B, new Input.Woke())
            .Judge(new HeldBack(new RelayedCopies()));

        (reason?.EndsWith("does not let go", StringComparison.Ordinal)).ShouldBe(isReported ? true : null);
    }

    [Fact]
    public void ExactRelease_ReportNeverCaughtThere_IsReported() =>
        Bootstrapped().Release(OfB, 2).Judge(new ExactRelease()).ShouldNotBeNull().ShouldContain("never caught there");

    [Fact]
    public void ExactRelease_ReportOfAnotherBoot_IsReported() =>
        Bootstrapped()
            .Raise(OfB)
            .Start(B, bootCounter: 8)
            .Release(OfB, 2)
            .Judge(new ExactRelease())
            .ShouldNotBeNull()
            .ShouldContain("of another boot");

    [Fact]
    public void ExactRelease_AnotherDescriptor_IsReported()
    {
        var trace = Bootstrapped().Raise(OfB);
        var release = new Effect.Release(
            OfB.Id,
            new DeviceRef(1, 2),
            new IncidentId(new LogIndex(2)),
            Verdict.Recorded,
            0,
            new Decision(new Term(1), trace.Now)
        );
        trace.Do(B, release).Judge(new ExactRelease()).ShouldNotBeNull().ShouldContain("but it came from");
    }

    [Fact]
    public void ExactRelease_AckUnderANumberThatIsTaken_IsReported()
    {
        var trace = Bootstrapped().Raise(OfB);
        var other = RecordOf(OfB) with { Kind = EventKind.KernelReboot };
        trace
            .Add(new Sighting.AckWritten(trace.At, B, trace.Now, OfB.Id, other, ReleaseOutcome.Acked))
            .Judge(new ExactRelease())
            .ShouldNotBeNull()
            .ShouldContain("the last record read with this number");
    }

    [Fact]
    public void ExactRelease_KernelFreedByReportNotCommitted_IsReported()
    {
        var trace = Bootstrapped().Raise(OfB);
        trace
            .Add(new Sighting.Freed(trace.At, C, BootOf(C), EventKind.Panic, B, BootOf(C)))
            .Judge(new ExactRelease())
            .ShouldBe("#2 goes on from Panic by #1, but no such word of #1 is committed");
    }

    [Fact]
    public void ExactRelease_KernelFreedByCommittedReport_IsFine()
    {
        var trace = Bootstrapped().Raise(OfB).Agree(Entry(2, Opened(OfB, C)));
        trace
            .Add(new Sighting.Freed(trace.At, C, BootOf(C), EventKind.Panic, B, BootOf(C)))
            .Judge(new ExactRelease())
            .ShouldBeNull();
    }

    [Fact]
    public void ExactRelease_KernelFreedByRepeatedAckOfItsLastBoot_IsTheKernelsOwn()
    {
        var trace = Bootstrapped();
        trace
            .Add(new Sighting.Freed(trace.At, C, BootOf(C, 8), EventKind.Panic, B, BootOf(C, 7)))
            .Judge(new ExactRelease())
            .ShouldBeNull();
    }

    [Fact]
    public void ExactRelease_PanicFreedByAnswerToTheRebootBefore_IsTheKernelsOwn()
    {
        var reboot = ReportOf(B, C, EventKind.KernelReboot);
        var trace = Bootstrapped().Raise(reboot).Agree(Entry(2, Opened(reboot, C)));
        trace
            .Add(new Sighting.Freed(trace.At, C, BootOf(C), EventKind.Panic, B, BootOf(C)))
            .Judge(new ExactRelease())
            .ShouldBeNull();
    }

    [Fact]
    public void OneAnswer_ReportBeyondFullIncident_IsFine() =>
        Full(Incident.EvidenceMax).Release(OfA, 2).Judge(new OneAnswer()).ShouldBeNull();

    [Fact]
    public void OneAnswer_ReportThatWouldStillBeStored_IsReported() =>
        Full(Incident.EvidenceMax - 1)
            .Release(OfA, 2)
            .Judge(new OneAnswer())
            .ShouldNotBeNull()
            .ShouldContain("not committed there");

    [Fact]
    public void OneAnswer_VerdictNotCommitted_IsReported() =>
        Opening()
            .Release(OfB, 2, Verdict.Handled)
            .Judge(new OneAnswer())
            .ShouldNotBeNull()
            .ShouldContain("the committed verdict is none");

    [Fact]
    public void OneAnswer_ClosedWhereItWasOpen_IsReported() =>
        Opening()
            .Release(OfB, 2, Verdict.Closed)
            .Judge(new OneAnswer())
            .ShouldNotBeNull()
            .ShouldContain("not closed before the word");

    [Fact]
    public void OneAnswer_AnotherIncident_IsReported() =>
        Opening().Release(OfB, 1).Judge(new OneAnswer()).ShouldNotBeNull().ShouldContain("no such incident");

    [Fact]
    public void OneAnswer_RecordedThenHandled_IsFine() =>
        Opening()
            .Release(OfB, 2)
            .Agree(Entry(3, Answered(Verdict.Handled)))
            .Release(OfB, 2, Verdict.Handled)
            .Judge(new OneAnswer())
            .ShouldBeNull();

    [Fact]
    public void OneAnswer_HandledThenFailed_IsReported() =>
        Opening()
            .Agree(Entry(3, Answered(Verdict.Handled)))
            .Release(OfB, 2, Verdict.Handled)
            .Release(OfB, 2, Verdict.Failed)
            .Judge(new OneAnswer())
            .ShouldNotBeNull()
            .ShouldContain("is answered Failed");

    [Fact]
    public void AckInTime_ReleaseAfterItsWindow_IsReported() =>
        Opening()
            .After(10.1)
            .Release(OfB, 2)
            .Judge(new AckInTime())
            .ShouldBe($"#1 lets go {OfB.Id} 93 ms after its window");

    [Fact]
    public void AckInTime_ReleaseAtTheLastMoment_IsFine() =>
        Opening().After(10).Release(OfB, 2).Judge(new AckInTime()).ShouldBeNull();

    [Fact]
    public void AckInTime_ReleaseAfterWindowOver_IsReported() =>
        Opening()
            .Do(B, new Effect.WindowOver(OfB.Id))
            .Release(OfB, 2)
            .Judge(new AckInTime())
            .ShouldNotBeNull()
            .ShouldContain("after it said that its window is over");

    [Fact]
    public void AckInTime_MoreAcksThanCopies_IsReported()
    {
        var trace = Opening();
        var ack = new Sighting.AckWritten(trace.At, B, trace.Now, OfB.Id, RecordOf(OfB), ReleaseOutcome.Acked);
        trace
            .Add(new Sighting.Shown(trace.At, B, trace.Now, RecordOf(OfB)))
            .Add(ack)
            .Add(ack)
            .Judge(new AckInTime())
            .ShouldNotBeNull()
            .ShouldContain("more often than it was shown");
    }

    [Fact]
    public void PromptCommit_ReportNotCommittedInQuietTimes_IsReported() =>
        Bootstrapped()
            .Raise(OfB)
            .After(3.6)
            .Take(A, new Input.Woke())
            .Judge(new PromptCommit())
            .ShouldBe($"{OfB.Id} was raised at 20 s and not committed within 3.5 s");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PromptCommit_LocalReportThatIsNeverCommitted_IsFineOnlyIfAFullOutboxHasShedIt(bool isShed)
    {
        var report = ReportOf(B, B, EventKind.OutOfMemory);
        var trace = Bootstrapped().Raise(report);
        if (isShed)
        {
            trace.Decide(B, new Effect.Note(new DiagnosticEvent.OutboxShed(report.Id)));
        }

        (trace.After(3.6).Take(A, new Input.Woke()).Judge(new PromptCommit()) is null).ShouldBe(isShed);
    }

    // It left the map, so nothing of it is committed; and its record's device was opened anew, so nothing is let go. Life 570441871690 of 5.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PromptCommit_ReportAnsweredAsNobodys_IsFineOnlyIfItsVictimLeftTheTopology(bool hasLeft)
    {
        var left = new FormerNode(C, "gone");
        var topology = Simulator.World.TopologyEdit.Of(
            Three.Topology,
            C,
            hasLeft ? TopologyEditKind.Remove : TopologyEditKind.Move,
            new Prng(1)
        )!;
        var change = new EntryPayload.TopologyChanged(
            1,
            default,
            TopologyFile.Write(topology),
            hasLeft ? [left] : [],
            new AuditDetails("anna", "", 0)
        );
        var reported = new DiagnosticEvent.ReleaseDone(
            OfB.Id,
            Verdict.UnknownVictim,
            ReleaseOutcome.Overtaken,
            LeftMs: 5000
        );
        var late = Bootstrapped()
            .Commit(A, Entry(2, change))
            .Raise(OfB)
            .Decide(B, new Effect.Note(reported))
            .After(3.6)
            .Take(A, new Input.Woke())
            .Judge(new PromptCommit());
        (late is null).ShouldBe(hasLeft);
    }

    [Fact]
    public void PromptCommit_ReportNotAnsweredByAckBy_IsReported() =>
        Opening()
            .After(9)
            .Take(A, new Input.Woke())
            .Judge(new PromptCommit())
            .ShouldBe($"{OfB.Id} was raised at 20 s and not answered by AckBy");

    [Fact]
    public void PromptCommit_ReportLateInRoughTimes_IsFine()
    {
        var trace = Bootstrapped();
        var cut = new Fault.Cut(trace.At, TimeSpan.FromSeconds(1), NodeSet.One(B), NodeSet.All(3), 3, false, false);
        trace
            .Add(new Sighting.FaultBegan(trace.At, default, cut))
            .Raise(OfB)
            .After(3.6)
            .Take(A, new Input.Woke())
            .Judge(new PromptCommit())
            .ShouldBeNull();
    }

    [Fact]
    public void EveryReportEnds_ReportLost_IsReported() =>
        Bootstrapped()
            .Raise(OfB)
            .Do(B, new Effect.WindowOver(OfB.Id))
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldBe($"{OfB.Id}, caught at 20 s, is not in the committed log");

    [Fact]
    public void EveryReportEnds_NobodyToldTheWaiter_IsReported() =>
        Opening()
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldNotBeNull()
            .ShouldContain("neither let go nor told that its window is over");

    [Fact]
    public void EveryReportEnds_OvertakenAndCommittedAsSuch_IsFine() =>
        Opening()
            .Agree(
                Entry(
                    3,
                    new EntryPayload.Released(
                        new IncidentId(new LogIndex(2)),
                        OfB.Id,
                        Verdict.Recorded,
                        ReleaseOutcome.Overtaken,
                        null
                    )
                )
            )
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldBeNull();

    // The log says nothing about a word whose incident is kept no more.
    [Theory]
    [InlineData(0, false, false)]
    [InlineData(1, false, true)]
    [InlineData(2, true, false)]
    [InlineData(3, true, true)]
    public void EveryReportEnds_OvertakenWhileItsIncidentIsForgotten_IsFineUnlessItIsShownAgain(
        int copies,
        bool isOlderThanItsProcess,
        bool isReported
    )
    {
        var trace = Opening()
            .Agree(Entry(3, new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Operator, "")));
        if (isOlderThanItsProcess)
        {
            trace.After(0.1).StartAgain(B);
        }

        var kept = new Snapshot(new LogIndex(3), new Term(1), []);
        trace.Decide(A, new Effect.Persist(default, new DiskWrite(null, null, [], kept, [], [])));
        trace.Decide(
            B,
            new Effect.Note(new DiagnosticEvent.ReleaseDone(OfB.Id, Verdict.Recorded, ReleaseOutcome.Overtaken, 1_000))
        );
        for (; copies > 0; copies--)
        {
            trace.Raise(OfB).After(1);
        }

        (
            trace.Settle(A, B, C).Judge(new EveryReportEnds())?.Contains("neither let go", StringComparison.Ordinal)
            ?? false
        ).ShouldBe(isReported);
    }

    [Fact]
    public void EveryReportEnds_OutboxNotEmpty_IsReported() =>
        Bootstrapped()
            .Store(B, DiskWrite.Nothing with { OutboxPut = [new StoredReport(new Report(OfB, default, null), null)] })
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldBe($"{OfB.Id} is still in the outbox of #1");

    [Fact]
    public void EveryReportEnds_IncidentOpenAfterTheNextBoot_IsReported() =>
        Opening()
            .Release(OfB, 2)
            .Start(C, bootCounter: 8)
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldBe("incident 2 is open, but #2 is back with tag 8 after 7");

    [Fact]
    public void EveryReportEnds_NextBootIsRegistered_IsFine() =>
        Opening()
            .Release(OfB, 2)
            .Start(C, bootCounter: 8)
            .Agree(Entry(3, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C))))
            .Settle(A, B, C)
            .Judge(new EveryReportEnds())
            .ShouldBeNull();

    /// <summary>B has said that C panics, and the cluster has opened incident 2.</summary>
    internal static Trace Opening(params HandlerDeclaration[] handlers) =>
        Bootstrapped().Raise(OfB).Agree(Entry(2, Opened(OfB, C, handlers)));

    private static EntryPayload.Answered Answered(Verdict verdict) =>
        new(new IncidentId(new LogIndex(2)), verdict, 0, []);

    /// <summary>An incident with so many words, none of them A's.</summary>
    private static Trace Full(int reportCount)
    {
        var trace = Opening();
        for (var report = 2; report <= reportCount; report++)
        {
            var eventReport = ReportOf(B, C, msgid: (ulong)report);
            var entry = Entry(
                report + 1,
                new EntryPayload.Reported(new IncidentId(new LogIndex(2)), eventReport, 0, null)
            );
            trace.Decide(A, new Effect.Persist(default, DiskWrite.Nothing with { Append = [entry] }));
        }

        return trace.Decide(
            A,
            new Effect.Persist(default, DiskWrite.Nothing with { Append = [Entry(2, Opened(OfB, C))] })
        );
    }
}
