using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static ClusterRas.Node.Sources.Tests.Records;

namespace ClusterRas.Node.Sources.Tests;

public class HeldRecordsTests
{
    private static ReportId Id(ulong msgid, ulong startNs = 1, EventKind kind = EventKind.Panic) =>
        ReportId.ForDevice(Here.Node, Here.Boot, kind, msgid, startNs);

    private static HeldRecords With(params ReportId[] records) =>
        WithVictims([.. records.Select(id => (id, VictimEid, (Cna?)VictimCna))]);

    private static HeldRecords WithVictims(params (ReportId Id, Eid Eid, Cna? Cna)[] records)
    {
        var held = new HeldRecords(limit: 3);
        var report = Here.Report(Panic(), Now).Event;
        foreach (var (id, eid, cna) in records)
        {
            held.Remember(
                new Report(report with { Id = id, VictimEid = eid, VictimCna = cna }, Now, Now),
                new byte[88]
            );
        }

        return held;
    }

    [Fact]
    public void Find_OfACopiedRecord_FindsIt() =>
        With(Id(1), Id(1)).Find(Id(1)).ShouldNotBeNull().Report.Id.ShouldBe(Id(1));

    [Fact]
    public void Find_AfterAnotherRecordTookTheNumber_FindsTheNewOneOnly()
    {
        With(Id(1), Id(1, startNs: 2)).Find(Id(1)).ShouldBeNull();
        With(Id(1), Id(1, startNs: 2)).Find(Id(1, startNs: 2)).ShouldNotBeNull();
        With(Id(1), Id(1, kind: EventKind.KernelReboot)).Find(Id(1)).ShouldBeNull();
    }

    [Fact]
    public void Find_WhileTheLastCopyNamesAnotherVictim_FindsNothing()
    {
        var first = (Id(1), VictimEid, VictimCna);
        var other = (Id(1), VictimEid, new Cna(2));
        WithVictims(first, other).Find(Id(1)).ShouldBeNull();
        WithVictims(first, other, first).Find(Id(1)).ShouldNotBeNull();
    }

    // Each DIE has an address of its own, and the node has one CNA.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Find_WhenTheLastCopyNamesAnotherAddress_FindsIt_WhereTheCnaIsTheSame(bool saysCna)
    {
        Cna? cna = saysCna ? VictimCna : null;
        var held = WithVictims((Id(1), VictimEid, cna), (Id(1), new Eid(1, 2), cna));
        (held.Find(Id(1)) is not null).ShouldBe(saysCna);
    }

    [Theory]
    [InlineData(EventKind.Panic, EventKind.MemoryFault)]
    [InlineData(EventKind.Panic, EventKind.OutOfMemory)]
    [InlineData(EventKind.OutOfMemory, EventKind.MemoryFault)]
    public void Remember_AFlood_KeepsWhoWaitsForSomethingGraver(EventKind waiting, EventKind flooding)
    {
        var held = new HeldRecords(limit: 3);
        var sample = Here.Report(Panic(), Now);

        for (var msgid = 1UL; msgid <= 10; msgid++)
        {
            var kind = msgid == 1 ? waiting : flooding;
            var waiter = kind == EventKind.MemoryFault ? Waiter.Nobody : Waiter.StockLocal;
            held.Remember(
                sample with
                {
                    Event = sample.Event with { Id = Id(msgid, kind: kind), Waiter = waiter },
                },
                new byte[88]
            );
        }

        held.Find(Id(1, kind: waiting)).ShouldNotBeNull();
        held.Find(Id(8, kind: flooding)).ShouldBeNull();
    }

    [Fact]
    public void Remember_OverTheLimit_PushesOutTheOldest()
    {
        var held = With(Id(1), Id(2), Id(3), Id(4));
        held.Find(Id(1)).ShouldBeNull();
        held.Find(Id(2)).ShouldNotBeNull();
        held.Find(Id(4)).ShouldNotBeNull();
    }
}
