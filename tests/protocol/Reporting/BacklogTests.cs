namespace ClusterRas.Protocol.Tests;

/// <summary>However many words wait for an answer, saying them again takes a share of the links and no more (S12).</summary>
public sealed class BacklogTests : ReporterBed
{
    private const int Many = 400;

    private int msgid;

    public BacklogTests()
        : base(new ProtocolOptions()) { }

    [Theory]
    [InlineData(64, 64)]
    [InlineData(65, 16)]
    public void Words_ThatAreDueTogether_LeaveAtOnceUnlessTheyAreMany(int count, int saidAtOnce)
    {
        Raise(count, EventKind.MemoryFault, null);
        After(500);
        said.Count.ShouldBe(saidAtOnce);
    }

    [Fact]
    public void Word_BehindABacklog_IsSaidForTheFirstTimeAtOnce()
    {
        Raise(Many, EventKind.MemoryFault, null);
        After(500);
        var news = Raise(1, EventKind.MemoryFault, null);
        said.ShouldBe(news);
    }

    [Theory]
    [InlineData(EventKind.MemoryFault, null)]
    [InlineData(EventKind.OutOfMemory, 30_000.0)]
    [InlineData(EventKind.Panic, 30_000.0)]
    public void Backlog_WhateverTheMasterDoes_IsSaidInTurnsAndEachWordHasOne(EventKind kind, double? windowMs)
    {
        var words = Raise(Many, kind, windowMs);
        var heard = new List<Report>();
        for (var step = 0; step < Many / 16 * 5; step++)
        {
            After(25, step % 2 == 0 ? reporter.OnMasterChanged : reporter.OnMasterReached);
            After(0);
            said.Count.ShouldBe(step % 5 == 0 ? 16 : 0);
            heard.AddRange(said);
        }

        heard.ShouldBe(words);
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
        said.Count.ShouldBe(count);
        After(500);
        said.Count.ShouldBe(repeated);
    }

    [Fact]
    public void Backlog_ThatAMasterAnswers_LeavesAsFastAsItIsAnswered()
    {
        var heard = new List<Report>();
        var words = Raise(Many, EventKind.MemoryFault, null);
        After(500);
        for (var round = 0; round < 5; round++)
        {
            Report[] underWay = [.. said];
            heard.AddRange(underWay);
            After(9, () => Array.ForEach(underWay, word => Answers(word)));
            reporter.NextWake.ShouldBe(now + TimeSpan.FromMilliseconds(1));
            After(1);
        }

        heard.ShouldBe(words[..(5 * 16)]);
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
        said.ShouldBe(panic);
    }

    [Theory]
    [InlineData(500.0, 16)]
    [InlineData(499.999, 0)]
    public void Backlog_AtTheVeryEndOfItsWindows_IsStillSaidToTheVoters(double windowMs, int repeated)
    {
        hasMaster = false;
        Raise(Many, EventKind.OutOfMemory, windowMs);
        After(500);
        said.Count.ShouldBe(repeated);
    }

    [Fact]
    public void Word_WhoseAckIsWithTheRunner_AsksForNoWake()
    {
        var word = Raise(1, EventKind.Panic, 30_000).Single();
        After(0, () => Answers(word));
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
        reporter = Starts([.. Raise(Many, EventKind.MemoryFault, null).Select(word => new StoredReport(word, null))]);
        After(0);
        said.Count.ShouldBe(16);
    }

    [Fact]
    public void Releases_ThatNoMasterRecords_AreToldInTurns()
    {
        foreach (var word in Raise(Many, EventKind.Panic, 30_000))
        {
            After(0, () => Answers(word));
            After(0, () => reporter.OnReleased(word.Id, ReleaseOutcome.Acked));
        }

        var waiting = Raise(1, EventKind.Panic, 30_000);
        After(1_000);
        told.Count.ShouldBe(16);
        said.ShouldBe(waiting);
    }

    [Theory]
    [InlineData(EventKind.MemoryFault, null, EventKind.Panic)]
    [InlineData(EventKind.MemoryFault, null, EventKind.OutOfMemory)]
    [InlineData(EventKind.OutOfMemory, 30_000.0, EventKind.Panic)]
    [InlineData(EventKind.OutOfMemory, 30_000.0, EventKind.PowerOff)]
    [InlineData(EventKind.Panic, 100.0, EventKind.KernelReboot)]
    public void Word_BehindABacklogOfLessHaste_IsSaidAgainAsWithoutIt(EventKind many, double? windowMs, EventKind one)
    {
        Raise(Many, many, windowMs);
        After(500);
        var word = Raise(1, one, 30_000).Single();
        After(499);
        said.ShouldNotContain(word);
        reporter.NextWake.ShouldBe(now + TimeSpan.FromMilliseconds(1));
        After(1);
        said.ShouldBe([word]);

        After(1, reporter.OnMasterChanged);
        After(0);
        said.ShouldBe([word]);
    }

    private Report[] Raise(int count, EventKind kind, double? windowMs)
    {
        Report[] words = [.. Enumerable.Range(0, count).Select(_ => Word(++msgid, kind, windowMs))];
        After(0, () => Array.ForEach(words, word => reporter.OnRaised(word, null)));
        return words;
    }
}
