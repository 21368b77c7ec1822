namespace ClusterRas.Protocol.Tests;

/// <summary>However many words wait for an answer, saying them again takes a share of the links and no more (S12).</summary>
public sealed class BacklogTests : ReporterFixture
{
    private const int Many = 400;

    private int msgid;

    public BacklogTests()
        : base(new ProtocolOptions()) { }

    [Theory]
    [InlineData(64, 64)]
    [InlineData(65, 16)]
    public void Reports_ThatAreDueTogether_LeaveAtOnceUnlessTheyAreMany(int count, int reportedAtOnce)
    {
        Raise(count, EventKind.MemoryFault, null);
        After(500);
        received.Count.ShouldBe(reportedAtOnce);
    }

    [Fact]
    public void Report_BehindABacklog_IsSaidForTheFirstTimeAtOnce()
    {
        Raise(Many, EventKind.MemoryFault, null);
        After(500);
        var news = Raise(1, EventKind.MemoryFault, null);
        received.ShouldBe(news);
    }

    [Theory]
    [InlineData(EventKind.MemoryFault, null)]
    [InlineData(EventKind.OutOfMemory, 30_000.0)]
    [InlineData(EventKind.Panic, 30_000.0)]
    public void Backlog_WhateverTheMasterDoes_IsSaidInTurnsAndEachReportHasOne(EventKind kind, double? windowMs)
    {
        var reports = Raise(Many, kind, windowMs);
        var heard = new List<Report>();
        for (var step = 0; step < Many / 16 * 5; step++)
        {
            After(25, step % 2 == 0 ? reporter.OnMasterChanged : reporter.OnMasterReached);
            After(0);
            received.Count.ShouldBe(step % 5 == 0 ? 16 : 0);
            heard.AddRange(received);
        }

        heard.ShouldBe(reports);
    }

    [Theory]
    [InlineData(64, null, 64)]
    [InlineData(Many, null, 0)]
    [InlineData(Many, 30_000.0, 16)]
    public void Backlog_ThatNobodyWaitsFor_LeavesVotersAloneUntilTheyHaveAMaster(
        int count,
        double? windowMs,
        int repeated
    )
    {
        hasMaster = false;
        Raise(count, EventKind.OutOfMemory, windowMs);
        received.Count.ShouldBe(count);
        After(500);
        received.Count.ShouldBe(repeated);
    }

    [Fact]
    public void Backlog_ThatAMasterAnswers_LeavesAsFastAsItIsAnswered()
    {
        var heard = new List<Report>();
        var reports = Raise(Many, EventKind.MemoryFault, null);
        After(500);
        for (var round = 0; round < 5; round++)
        {
            Report[] underWay = [.. received];
            heard.AddRange(underWay);
            After(9, () => Array.ForEach(underWay, report => Answers(report)));
            reporter.NextWake.ShouldBe(now + TimeSpan.FromMilliseconds(1));
            After(1);
        }

        heard.ShouldBe(reports[..(5 * 16)]);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(100.0)]
    public void Panic_ThatNobodyWaitsFor_IsSaidToAllBehindABacklogToo(double? windowMs)
    {
        hasMaster = false;
        Raise(Many, EventKind.MemoryFault, null);
        var panic = Raise(1, EventKind.Panic, windowMs);
        After(500);
        received.ShouldBe(panic);
    }

    [Theory]
    [InlineData(500.0, 16)]
    [InlineData(499.999, 0)]
    public void Backlog_AtTheVeryEndOfItsWindows_IsStillSaidToTheVoters(double windowMs, int repeated)
    {
        hasMaster = false;
        Raise(Many, EventKind.OutOfMemory, windowMs);
        After(500);
        received.Count.ShouldBe(repeated);
    }

    [Fact]
    public void Report_WhoseAckIsWithTheRunner_AsksForNoWake()
    {
        var report = Raise(1, EventKind.Panic, 30_000).Single();
        After(0, () => Answers(report));
        After(500);
        reporter.NextWake.ShouldBe(Instant.Never);
    }

    [Fact]
    public void Backlog_ThatHasHadItsTurn_WakesForTheNextAndNoSooner()
    {
        Raise(Many, EventKind.MemoryFault, null);
        After(500);
        reporter.NextWake.ShouldBe(now + TimeSpan.FromMilliseconds(125));
    }

    [Fact]
    public void Backlog_ThatIsReadFromTheDisk_IsSaidInTurns()
    {
        reporter = Starts([
            .. Raise(Many, EventKind.MemoryFault, null).Select(report => new StoredReport(report, null)),
        ]);
        After(0);
        received.Count.ShouldBe(16);
    }

    [Fact]
    public void Releases_ThatNoMasterRecords_AreReportedInTurns()
    {
        foreach (var report in Raise(Many, EventKind.Panic, 30_000))
        {
            After(0, () => Answers(report));
            After(0, () => reporter.OnReleased(report.Id, ReleaseOutcome.Acked));
        }

        var waiting = Raise(1, EventKind.Panic, 30_000);
        After(1_000);
        reported.Count.ShouldBe(16);
        received.ShouldBe(waiting);
    }

    [Theory]
    [InlineData(EventKind.MemoryFault, null, EventKind.Panic)]
    [InlineData(EventKind.MemoryFault, null, EventKind.OutOfMemory)]
    [InlineData(EventKind.OutOfMemory, 30_000.0, EventKind.Panic)]
    [InlineData(EventKind.OutOfMemory, 30_000.0, EventKind.PowerOff)]
    [InlineData(EventKind.Panic, 100.0, EventKind.KernelReboot)]
    public void Report_BehindABacklogOfLessHaste_IsSaidAgainAsWithoutIt(EventKind many, double? windowMs, EventKind one)
    {
        Raise(Many, many, windowMs);
        After(500);
        var report = Raise(1, one, 30_000).Single();
        After(499);
        received.ShouldNotContain(report);
        reporter.NextWake.ShouldBe(now + TimeSpan.FromMilliseconds(1));
        After(1);
        received.ShouldBe([report]);

        After(1, reporter.OnMasterChanged);
        After(0);
        received.ShouldBe([report]);
    }

    private Report[] Raise(int count, EventKind kind, double? windowMs)
    {
        Report[] reports = [.. Enumerable.Range(0, count).Select(_ => Report(++msgid, kind, windowMs))];
        After(0, () => Array.ForEach(reports, report => reporter.OnRaised(report, null)));
        return reports;
    }
}
