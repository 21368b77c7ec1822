using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>One word on its way out, to the millisecond: when it is said, let go, told and forgotten (D1 to D3; protocol.md 3, 4).</summary>
public class ReporterTests : ReporterFixture
{
    [Fact]
    public void Report_IsWrittenAndSaidAtOnce_AndAgainByItsTiming()
    {
        var report = Raised(Device);
        effects.OfType<Effect.Persist>().Single().Write.OutboxPut.ShouldBe([new StoredReport(report, Device)]);
        received.ShouldBe([report]);
        reporter.OutboxCount.ShouldBe(1);
        After(30);
        received.ShouldBeEmpty();
        reporter.NextWake.ShouldBe(report.RaisedAt + options.ResendEvery);
        After(469.999);
        received.ShouldBeEmpty();
        After(0.001);
        received.ShouldBe([report]);
        After(9_499.999);
        effects.OfType<Effect.WindowOver>().ShouldBeEmpty();
        After(0.002);
        effects.OfType<Effect.WindowOver>().ShouldHaveSingleItem().Report.ShouldBe(report.Id);
        After(500);
        effects.OfType<Effect.WindowOver>().ShouldBeEmpty();
        received.ShouldBe([report], "for the last time in its old rhythm");
        reporter.NextWake.ShouldBe(now + options.DeliverEvery);
    }

    [Fact]
    public void Answer_LetsTheWaiterGo_AndItsEndIsReportedUntilTheLogHasIt()
    {
        var report = Raised(Device);
        After(1_000, () => Answers(report));
        var release = Releases().ShouldHaveSingleItem();
        (release.Device, release.Incident!.Value.Index.Value, release.Decision.At).ShouldBe((Device, 4, now));
        reporter.OutboxCount.ShouldBe(0);
        After(0, () => Answers(report, Verdict.Failed));
        Releases().ShouldBeEmpty("it is answered");
        After(500);
        received.ShouldBeEmpty("it is answered, and its waiter about to be let go");
        After(20, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        Outcome().ShouldBe(ReleaseOutcome.Acked);
        reported
            .ShouldHaveSingleItem()
            .ShouldBe(
                new Message.Releasing(release.Incident!.Value, report.Id, Verdict.Recorded, ReleaseOutcome.Acked, 8_480)
            );
        After(999.999);
        reported.ShouldBeEmpty();
        After(0.001);
        reported.Count.ShouldBe(1);
        Dropped().ShouldBeEmpty();
        isRecorded = true;
        After(1_000);
        reported.ShouldBeEmpty();
        Dropped().ShouldBe([report.Id]);
        reporter.NextWake.ShouldBe(Instant.Never);
    }

    [Fact]
    public void End_ThatIsInTheLog_IsReportedNoMore_OnceThereIsOne()
    {
        var report = Raised(Device);
        var released = new EntryPayload.Released(
            new IncidentId(new LogIndex(4)),
            report.Id,
            Verdict.Recorded,
            default,
            null
        );
        After(0, () => reporter.OnCommitted(released));
        Dropped().ShouldBeEmpty("its own waiter has not been let go");
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        isRecorded = true;
        After(0, () => reporter.OnCommitted(released));
        Dropped().ShouldBe([report.Id]);
        After(5_000);
        reported.ShouldBeEmpty();
    }

    // An ack after the window would let the kernel's next event go.
    [Theory]
    [InlineData(10_000, true)]
    [InlineData(10_000.000_001, false)]
    public void Answer_AfterTheWindow_LetsNobodyGo(double afterMs, bool isInTime)
    {
        var report = Raised(Device);
        After(afterMs, () => Answers(report));
        Releases().Length.ShouldBe(isInTime ? 1 : 0);
        effects.OfType<Effect.Delivered>().Count(delivered => delivered.IsLate).ShouldBe(isInTime ? 0 : 1);
        reported
            .Select(releasing => (releasing.Outcome, releasing.LeftMs))
            .ShouldBe(isInTime ? [] : [(ReleaseOutcome.Late, 0)]);
    }

    [Fact]
    public void Report_ForWhichNobodyWaits_IsOverWithItsAnswer()
    {
        var report = Raised(Device, windowMs: null);
        After(0, () => Answers(report));
        effects.OfType<Effect.Delivered>().Single().IsLate.ShouldBeFalse();
        Outcome().ShouldBe(ReleaseOutcome.NobodyWaits);
        (reported.Count, Dropped().Length).ShouldBe((0, 1));
        After(0, () => reporter.OnRaised(report, Device));
        effects.OfType<Effect.Delivered>().Count().ShouldBe(1, "who says it again has not read the answer");
        received.ShouldBeEmpty();
    }

    // Who asks whether the power may go off reads a veto there.
    [Theory]
    [InlineData(null, 0)]
    [InlineData(10_000.0, 10_001)]
    public void Result_IsReportedAlsoWhereNobodyIsLetGo(double? windowMs, double afterMs)
    {
        var report = Raised(null, windowMs);
        After(afterMs, () => Answers(report, result: 1));
        effects.OfType<Effect.Delivered>().Single().Result.ShouldBe(1UL);
    }

    // Two maps: a master that was cut off may have an older one.
    [Fact]
    public void Answer_ThatNobodyIsMeant_CountsIfThisNodeKnowsNobodyEither()
    {
        var report = Raised(Device);
        After(0, () => Answers(report, Verdict.UnknownVictim, null));
        Releases().ShouldBeEmpty();
        After(500);
        received.Count.ShouldBe(1);
        isKnown = false;
        After(0, () => Answers(report, Verdict.UnknownVictim, null));
        Releases().Length.ShouldBe(1);
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        (reported.Count, Dropped().Length).ShouldBe((0, 1), "no incident is there to tell it of");
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(1, 2, false)]
    [InlineData(0, 1, false)]
    public void Device_ThatIsReopened_GetsNoAckOfItsOldOpening(int source, int epoch, bool isLost)
    {
        var report = Raised(Device);
        After(0, () => reporter.OnDeviceReopened(new DeviceRef(source, epoch)));
        After(0, () => Answers(report));
        Releases().Length.ShouldBe(isLost ? 0 : 1);
        reported.Select(releasing => releasing.Outcome).ShouldBe(isLost ? [ReleaseOutcome.Overtaken] : []);
    }

    [Fact]
    public void Msgid_ThatAnotherEventHasOnTheSameDevice_IsNotAckedForThisOne()
    {
        var (first, other) = (Raised(Device), Report(msgid: 7, EventKind.KernelReboot));
        After(0, () => reporter.OnRaised(other, Device with { Source = 1 }));
        After(0, () => reporter.OnRaised(Report(msgid: 8), Device));
        var second = Report(msgid: 7, EventKind.KernelReboot, boot: 6);
        After(0, () => reporter.OnRaised(second, Device));
        After(0, () => Answers(first));
        Releases().ShouldBeEmpty();
        Outcome().ShouldBe(ReleaseOutcome.Overtaken);
        After(0, () => Answers(other));
        After(0, () => Answers(second));
        Releases().Length.ShouldBe(1);
    }

    [Theory]
    [InlineData(5, ReleaseOutcome.Overtaken)]
    [InlineData(4, ReleaseOutcome.Late)]
    public void Report_KeptByTheProcessBefore_IsSaidAtOnce_AndNobodyIsLetGo(int boot, ReleaseOutcome outcome)
    {
        var kept = Report(boot: boot);
        reporter = Starts(new StoredReport(kept, Device));
        reporter.NextWake.ShouldBe(now);
        After(1);
        var again = received.ShouldHaveSingleItem();
        again.AgeIsAtLeast.ShouldBe(boot != 5);
        again.RaisedAt.ShouldBe(boot == 5 ? kept.RaisedAt : Instant.Zero);
        After(0, () => Answers(kept));
        Outcome().ShouldBe(outcome);
    }

    [Fact]
    public void Report_OfACallerKeptByTheProcessBefore_IsStillAnswered()
    {
        var kept = Report();
        reporter = Starts(new StoredReport(kept, null));
        After(1);
        After(0, () => Answers(kept));
        Releases().ShouldHaveSingleItem().Device.ShouldBeNull();
    }

    // Its ack would let go who waits behind the other one. Life 758000000016521 of three nodes.
    [Fact]
    public void Report_OvertakenByOneThatAFullOutboxHasForgotten_IsNotAcked()
    {
        var panic = Raised(Device);
        var reboot = Report(kind: EventKind.KernelReboot);
        After(0, () => reporter.OnRaised(reboot, Device));
        After(0, () => reporter.OnRaised(panic, Device));
        for (var msgid = 8; msgid < 11; msgid++)
        {
            After(0, () => reporter.OnRaised(Report(msgid), Device));
        }

        Dropped().ShouldBe([panic.Id]);
        After(0, () => Answers(reboot));
        Releases().ShouldBeEmpty();
        Outcome().ShouldBe(ReleaseOutcome.Overtaken);
    }

    [Fact]
    public void Outbox_ThatIsFull_LosesItsOldestLocalEvent_ElseTheOldest()
    {
        var (panic, fault, oom) = (Report(1), Report(2, EventKind.MemoryFault), Report(3, EventKind.OutOfMemory));
        foreach (var report in new[] { panic, fault, oom, Report(9) })
        {
            After(0, () => reporter.OnRaised(report, null));
            Dropped().ShouldBeEmpty();
        }

        After(0, () => reporter.OnRaised(Report(4), null));
        Dropped().ShouldBe([fault.Id]);
        After(0, () => reporter.OnRaised(Report(5), null));
        Dropped().ShouldBe([oom.Id]);
        After(0, () => reporter.OnRaised(Report(6), null));
        Dropped().ShouldBe([panic.Id]);
        reporter.OutboxCount.ShouldBe(4);
    }

    [Fact]
    public void Master_ThatIsNew_IsReportedAtOnce()
    {
        var report = Raised(Device);
        reporter.OnMasterChanged();
        reporter.NextWake.ShouldBe(now);
        After(0);
        received.ShouldBe([report]);
    }

    [Theory]
    [InlineData(Waiter.Nobody, true)]
    [InlineData(Waiter.StockRemote, false)]
    public void Report_WithoutAWaiterOrWithoutAWindow_LetsNobodyGo(Waiter waiter, bool hasWindow)
    {
        var report = Report();
        report = report with
        {
            Event = report.Event with { Waiter = waiter },
            WindowEnds = hasWindow ? report.WindowEnds : null,
        };
        After(0, () => reporter.OnRaised(report, Device));
        After(0, () => Answers(report));
        Releases().ShouldBeEmpty();
        Outcome().ShouldBe(ReleaseOutcome.NobodyWaits);
    }
}
