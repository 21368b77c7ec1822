using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Words that come and go while the disk takes no writes.</summary>
public sealed class OutletTests
{
    private const int WaitingMax = 4_096;
    private static readonly NodeId Self = new(1);
    private readonly List<Effect> effects = [];
    private readonly Outlet outlet;

    public OutletTests()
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
        outlet = new Outlet(links);
        outlet.Begin(now, effects);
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
        Array.ForEach(entries, outlet.WriteAppend);
        outlet.WriteTruncate(new LogIndex(5));
        outlet.End();
        Writes.ShouldHaveSingleItem().Write.Append.ShouldBe([entries[0]]);
    }

    [Fact]
    public void Words_ThatComeAndGoWhileNothingIsWritten_DoNotPileUp()
    {
        for (var word = 0; word < 10_000; word++)
        {
            Raise(word);
            Drop(word);
        }

        Raise(10_000);
        Writes.Count().ShouldBe(WaitingMax);

        effects.Clear();
        outlet.OnPersisted(new Ticket(1));
        outlet.End();
        var write = Writes.ShouldHaveSingleItem().Write;
        write.OutboxPut.ShouldHaveSingleItem().Report.Id.ShouldBe(Id(10_000));
        write.OutboxDrop.ShouldBeEmpty();
    }

    [Fact]
    public void Word_ThatIsDroppedAndRaisedAgainWhileItWaits_IsKept()
    {
        Raise(0);
        for (var word = 1; word < WaitingMax; word++)
        {
            Raise(word);
        }

        Drop(0);
        Drop(1);
        Raise(0);
        Writes.Count().ShouldBe(WaitingMax);

        outlet.OnPersisted(new Ticket(WaitingMax));
        outlet.End();
        var write = Writes.Last().Write;
        write.OutboxPut.ShouldHaveSingleItem().Report.Id.ShouldBe(Id(0));
        write.OutboxDrop.ShouldHaveSingleItem().ShouldBe(Id(1));
    }

    // Left on the disk, it would be said again at the next start, months later.
    [Fact]
    public void Word_ThatIsDroppedRaisedAndDroppedWhileItWaits_LeavesTheDisk()
    {
        for (var word = 0; word < WaitingMax; word++)
        {
            Raise(word);
        }

        Drop(0);
        Raise(0);
        Drop(0);
        outlet.OnPersisted(new Ticket(WaitingMax));
        outlet.End();
        Writes.Last().Write.OutboxPut.ShouldBeEmpty();
        Writes.Last().Write.OutboxDrop.ShouldHaveSingleItem().ShouldBe(Id(0));
    }

    [Fact]
    public void Words_ThatOnlyGo_WaitForNoAnswer()
    {
        // The ledger answers no write that only drops words.
        for (var word = 0; word < 2 * WaitingMax; word++)
        {
            Drop(word);
        }

        Raise(2 * WaitingMax);
        Writes.Count().ShouldBe((2 * WaitingMax) + 1);
    }

    private void Raise(int word)
    {
        outlet.WriteOutbox(new StoredReport(new Report(Words(word), outlet.Now, null), null));
        outlet.End();
    }

    private void Drop(int word)
    {
        outlet.DropFromOutbox(Id(word));
        outlet.End();
    }

    private static ReportId Id(int word) =>
        ReportId.ForDevice(Self, new BootId(5), EventKind.LinkChange, (ulong)word, 3);

    private static Words Words(int word) => new(Id(word), null, null, Self, default, 0, Waiter.Nobody, null, null);
}
