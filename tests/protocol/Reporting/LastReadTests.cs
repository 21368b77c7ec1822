using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Which event has which number on which device (D2).</summary>
public class LastReadTests
{
    // Two drivers count each for itself, and a death that both tell of is to be acked at both (D4).
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Event_IsOvertakenByTheSameNumber_OnItsOwnDeviceOnly(int source, bool isOvertaken)
    {
        var lastRead = new LastRead();
        var first = Read(lastRead, new DeviceRef(1, 1), startNs: 3);
        Read(lastRead, new DeviceRef(source, 1), startNs: 4);
        lastRead.HasAnotherThan(first).ShouldBe(isOvertaken);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void DiscardedReport_IsRememberedOnlyWhileAnotherHasItsMsgid(bool isOlderKnown)
    {
        var (lastRead, device) = (new LastRead(), new DeviceRef(1, 1));
        var older = new ReportCase(1, Read(lastRead, device, startNs: 3).Report, device);
        lastRead.NoteSource(older, isOlderKnown ? device.Source : null);

        lastRead.Discard(device, Read(lastRead, device, startNs: 4).Report.Id);

        lastRead.HasAnotherThan(older).ShouldBe(isOlderKnown);
    }

    private static ReportCase Read(LastRead lastRead, DeviceRef device, ulong startNs)
    {
        var id = ReportId.ForDevice(new NodeId(1), new BootId(5), EventKind.Panic, 7, startNs);
        var report = new EventReport(id, null, null, new NodeId(2), default, 0, Waiter.StockRemote, 10_000, null);
        lastRead.Note(device, id);
        return new ReportCase(1, new Report(report, default, null), device) { ReadFrom = device.Source };
    }
}
