using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Words that come and go while the disk takes no writes.</summary>
public sealed class StepContextTests
{
    private const int WaitingMax = 4_096;
    private static readonly NodeId Self = new(1);
    private readonly List<Effect> effects = [];
    private readonly StepContext step;

    public StepContextTests()
    {
        var now = new Instant(100);
        var links = new LinkTable(
            Self,
            new MiniCluster(3, 3, dies: 1).Topology,
            new ProtocolOptions(),
            new Prng(1),
            now
        )
        {
            SayHello = _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        step = new StepContext(links);
        step.Begin(now, effects);
    }

    private IEnumerable<Effect.Persist> Writes => effects.OfType<Effect.Persist>();

    // A disk cuts off first and appends then.
    [Fact]
    public void Entry_ThatIsCutOffInTheStepThatAppendedIt_IsNotWritten()
    {
        Entry[] entries =
        [
            new(new LogIndex(4), new Term(1), new EntryPayload.NoOp()),
            new(new LogIndex(5), new Term(1), new EntryPayload.NoOp()),
        ];
        Array.ForEach(entries, step.WriteAppend);
        step.WriteTruncate(new LogIndex(5));
        step.End();
        Writes.ShouldHaveSingleItem().Write.Append.ShouldBe([entries[0]]);
    }

    [Fact]
    public void Reports_ThatComeAndGoWhileNothingIsWritten_DoNotPileUp()
    {
        for (var report = 0; report < 10_000; report++)
        {
            Raise(report);
            Drop(report);
        }

        Raise(10_000);
        Writes.Count().ShouldBe(WaitingMax);

        effects.Clear();
        step.OnPersisted(new Ticket(1));
        step.End();
        var write = Writes.ShouldHaveSingleItem().Write;
        write.OutboxPut.ShouldHaveSingleItem().Report.Id.ShouldBe(Id(10_000));
        write.OutboxDrop.ShouldBeEmpty();
    }

    [Fact]
    public void Report_ThatIsDroppedAndRaisedAgainWhileItWaits_IsKept()
    {
        Raise(0);
        for (var report = 1; report < WaitingMax; report++)
        {
            Raise(report);
        }

        Drop(0);
        Drop(1);
        Raise(0);
        Writes.Count().ShouldBe(WaitingMax);

        step.OnPersisted(new Ticket(WaitingMax));
        step.End();
        var write = Writes.Last().Write;
        write.OutboxPut.ShouldHaveSingleItem().Report.Id.ShouldBe(Id(0));
        write.OutboxDrop.ShouldHaveSingleItem().ShouldBe(Id(1));
    }

    // Left on the disk, it would be said again at the next start, months later.
    [Fact]
    public void Report_ThatIsDroppedRaisedAndDroppedWhileItWaits_LeavesTheDisk()
    {
        for (var report = 0; report < WaitingMax; report++)
        {
            Raise(report);
        }

        Drop(0);
        Raise(0);
        Drop(0);
        step.OnPersisted(new Ticket(WaitingMax));
        step.End();
        Writes.Last().Write.OutboxPut.ShouldBeEmpty();
        Writes.Last().Write.OutboxDrop.ShouldHaveSingleItem().ShouldBe(Id(0));
    }

    [Fact]
    public void Reports_ThatOnlyGo_WaitForNoAnswer()
    {
        // The ledger answers no write that only drops words.
        for (var report = 0; report < 2 * WaitingMax; report++)
        {
            Drop(report);
        }

        Raise(2 * WaitingMax);
        Writes.Count().ShouldBe((2 * WaitingMax) + 1);
    }

    private void Raise(int report)
    {
        step.WriteOutbox(new StoredReport(new Report(Report(report), step.Now, null), null));
        step.End();
    }

    private void Drop(int report)
    {
        step.DropFromOutbox(Id(report));
        step.End();
    }

    private static ReportId Id(int report) =>
        ReportId.ForDevice(Self, new BootId(5), EventKind.LinkChange, (ulong)report, 3);

    private static EventReport Report(int report) =>
        new(Id(report), null, null, Self, default, 0, Waiter.Nobody, null, null);
}
