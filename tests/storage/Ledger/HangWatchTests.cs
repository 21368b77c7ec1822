using System.Diagnostics;

namespace ClusterRas.Storage.Tests;

/// <summary>A disk that hangs is a stall, and one that is slow is not.</summary>
public sealed class HangWatchTests
{
    [Fact]
    public void SlowOperations_AreNoStall_AndAHangIsReportedOnce()
    {
        List<string> stalls = [];
        var watch = new HangWatch(TimeSpan.FromSeconds(15), stalls.Add, static () => { });
        for (var operation = 0; operation < 100; operation++)
        {
            watch.Begin().ShouldBeNull();
            Tick(watch, HangWatch.TicksToHang - 1);
        }

        stalls.ShouldBeEmpty();
        Tick(watch, 100);
        watch.End().ShouldBe(stalls.ShouldHaveSingleItem());
        Tick(watch, 100);
        stalls.Count.ShouldBe(1);
    }

    [Fact]
    public void IdleLedger_NoticesAHang_AndItsEnd()
    {
        using var folder = new TestFolder();
        var events = new LedgerEvents();
        using var ledger = Ledger.Open(new() { Folder = folder.Path, HungAfter = TimeSpan.FromSeconds(1) }).Ledger;

        // Opening a FIFO for writing blocks until it has a reader.
        var probe = DiskProbe.PathIn(folder.Path);
        using (var mkfifo = Process.Start("mkfifo", [probe]))
        {
            mkfifo.WaitForExit();
        }

        ledger.Start(events.Signals);
        events.WaitForStalled();
        var persistedWhileHung = events.Persisted;
        using var reader = File.OpenHandle(probe, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        File.Delete(probe);

        events.WaitForResumed();
        persistedWhileHung.ShouldBeEmpty();
        events.Stalled[0].ShouldContain("its disk hangs");
    }

    private static void Tick(HangWatch watch, int count)
    {
        for (var tick = 0; tick < count; tick++)
        {
            watch.Tick();
        }
    }
}
