using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A word that is shown or said again once it was answered (D3).</summary>
public class ReporterCopyTests : ReporterFixture
{
    // Seed 740000000004295: the log said for ever that the kernel had gone over, and it had taken the ack.
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void Ack_AfterTheLogHasAnotherEnd_IsReportedUntilTheLogHasItToo(bool hasIt, int dropped)
    {
        var report = Raised(Device);
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        isRecorded = hasIt;
        var overtaken = new EntryPayload.Released(
            reported[^1].Incident,
            report.Id,
            Verdict.Recorded,
            ReleaseOutcome.Overtaken,
            9_000
        );
        After(0, () => reporter.OnCommitted(overtaken));
        Dropped().Length.ShouldBe(dropped);
        After(60_000);
        reported.Count.ShouldBe(hasIt ? 0 : 1);
    }

    // The process before may have acked it and left the kernel's copy behind, and one before that which nobody had read.
    [Theory]
    [InlineData(-1, true, 0)]
    [InlineData(0, true, 1)]
    [InlineData(-1, false, 1)]
    public void Record_FromBeforeThisProcess_IsAckedOnlyWhenItIsShownYetAfterALittleWhile(
        int raisedMs,
        bool keepsCopies,
        int releases
    )
    {
        var device = Device with { KeepsCopies = keepsCopies };
        var report = Report() with { RaisedAt = now + TimeSpan.FromMilliseconds(raisedMs) };
        After(0, () => reporter.OnRaised(report, device));
        received.Count.ShouldBe(1);
        After(0, () => Answers(report));
        Releases().Length.ShouldBe(releases);
        if (releases == 0)
        {
            After(1_400, () => reporter.OnRaised(report, device));
            Releases().ShouldBeEmpty();
            After(0.001, () => reporter.OnRaised(report, device));
            Releases().ShouldHaveSingleItem().Device.ShouldBe(device);
        }
    }

    // It may have been shown at any time since the last step.
    [Fact]
    public void Record_FromBeforeThisProcess_IsNotAckedForACopyThatAStandstillHeldBack()
    {
        var report = Report() with { RaisedAt = now - TimeSpan.FromMilliseconds(1) };
        After(0, () => reporter.OnRaised(report, Device));
        After(0, () => Answers(report));
        After(2_000, () => reporter.OnPaused(TimeSpan.FromMilliseconds(1_000)));
        After(400, () => reporter.OnRaised(report, Device));
        Releases().ShouldBeEmpty();
        After(1, () => reporter.OnRaised(report, Device));
        Releases().Length.ShouldBe(1);
    }

    [Theory]
    [InlineData(1_400, 0)]
    [InlineData(1_400.001, 1)]
    public void Copy_BehindAnAck_IsTheKernelsOwn_ForALittleWhile(double afterMs, int releases)
    {
        var report = Raised(Device);
        After(0, () => Answers(report));
        After(1_400, () => reporter.OnRaised(report, Device));
        Releases().ShouldBeEmpty("its ack is under way");
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        After(afterMs, () => reporter.OnRaised(report, Device));
        Releases().Length.ShouldBe(releases);
    }

    // A kernel's round is a second: it showed one just before the ack, whose wake-up was lost, and leaves another behind.
    [Fact]
    public void CopyThatWasReadLate_AndTheOneBehindTheAck_AreBothTheKernelsOwn()
    {
        var report = Raised(Device);
        After(1_010, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        After(190, () => reporter.OnRaised(report, Device));
        After(800, () => reporter.OnRaised(report, Device));
        Releases().ShouldBeEmpty();
        After(1_000, () => reporter.OnRaised(report, Device));
        Releases().Length.ShouldBe(1, "its kernel waits yet");
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        After(1_000, () => reporter.OnRaised(report, Device));
        Releases().ShouldBeEmpty("that ack was taken, too");
    }

    // The log would say for ever that nobody was let go.
    [Fact]
    public void Ack_ThatWasTaken_Stands_ThoughACopyIsReadWhenTheWindowIsOver()
    {
        var report = Raised(Device);
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        Outcome().ShouldBe(ReleaseOutcome.Acked);
        After(0, () => reporter.OnRaised(report, Device));
        After(120_000, () => reporter.OnRaised(report, Device));
        effects.OfType<Effect.Note>().ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.ReleaseDone);
    }

    [Theory]
    [InlineData(1_400, 0)]
    [InlineData(1_400.001, 1)]
    public void Copy_WhileAnAckIsUnderWay_IsAnsweredByThatOne_UnlessItTakesTooLong(double afterMs, int releases)
    {
        var report = Raised(Device);
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Failed));
        After(0, () => reporter.OnRaised(report, Device));
        Releases().Length.ShouldBe(1, "it failed, and somebody still waits");
        After(afterMs, () => reporter.OnRaised(report, Device));
        Releases().Length.ShouldBe(releases);
    }

    // The next copy may come too late, and a caller says its word once.
    [Theory]
    [InlineData(ReleaseOutcome.Acked)]
    [InlineData(ReleaseOutcome.Failed)]
    public void SecondRelease_GivenBackAsTooOld_IsDecidedAgain(ReleaseOutcome first)
    {
        var report = Raised(null);
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, first));
        After(0, () => reporter.OnRaised(report, null));
        var release = Releases().ShouldHaveSingleItem();
        After(600, () => reporter.OnReturned(release));
        Releases().ShouldHaveSingleItem().Decision.At.ShouldBe(now);
    }

    // The process before may have acked it, too.
    [Fact]
    public void Report_KeptByTheProcessBefore_IsAckedOnlyWhenItsDeviceShowsItYetAfterALittleWhile()
    {
        var kept = Report() with { RaisedAt = now - TimeSpan.FromMilliseconds(1) };
        var device = new DeviceRef(0, 2) { KeepsCopies = true };
        reporter = Starts(new StoredReport(kept, Device));
        After(0, () => reporter.OnRaised(kept, device));
        After(0, () => Answers(kept));
        Releases().ShouldBeEmpty();
        After(1_401, () => reporter.OnRaised(kept, device));
        Releases().ShouldHaveSingleItem().Device.ShouldBe(device);
    }

    [Fact]
    public void Reports_ThatAreOver_AreKnownUntilAThousandOthersAre()
    {
        var reports = Enumerable.Range(0, 1_001).Select(msgid => Report(msgid, windowMs: null)).ToArray();
        foreach (var report in reports)
        {
            After(0, () => reporter.OnRaised(report, null));
            After(0, () => Answers(report));
        }

        After(0, () => reporter.OnRaised(reports[1], null));
        received.ShouldBeEmpty("its answer is known");
        After(0, () => reporter.OnRaised(reports[0], null));
        received.ShouldBe([reports[0]]);
    }

    // Its kernel may show the copy behind the second ack yet.
    [Fact]
    public void Report_ThatHasEndedTwice_IsKnownUntilAThousandOthersHaveEndedSince()
    {
        isRecorded = true;
        var report = Raised(Device);
        After(0, () => Answers(report));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        EndOthers(from: 10_000, 500);
        After(2_000, () => reporter.OnRaised(report, Device));
        After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        EndOthers(from: 20_000, 999);
        After(0, () => reporter.OnRaised(report, Device));
        received.ShouldBeEmpty();
        EndOthers(from: 30_000, 1);
        After(0, () => reporter.OnRaised(report, Device));
        received.ShouldBe([report]);
    }

    private void EndOthers(int from, int count)
    {
        foreach (var msgid in Enumerable.Range(from, count))
        {
            var report = Report(msgid, windowMs: null);
            After(0, () => reporter.OnRaised(report, null));
            After(0, () => Answers(report));
        }
    }
}
