using ClusterRas.Evidence;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>Decodes the whole archive after a start and then daily, so that damage is found while the peers' copies are sound.</summary>
internal sealed class ArchiveScrubber(ArchiveWorker worker, StormPause storm)
{
    private static readonly TimeSpan Every = TimeSpan.FromDays(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan StartAfter = TimeSpan.FromSeconds(2);

    // After each 256 KiB, so that the scan reads at most 2.5 MiB per second.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public async Task RunAsync(CancellationToken stop)
    {
        var delay = StartAfter;
        while (true)
        {
            await Task.Delay(delay, stop);
            if (worker.Summary is null)
            {
                continue;
            }

            try
            {
                await ScanAsync(stop);
                delay = Every;
            }
            catch (Exception error) when (ArchiveWorker.IsFileError(error))
            {
                worker.NoteFailedRead(error);
                delay = RetryAfter;
            }
        }
    }

    private async Task ScanAsync(CancellationToken stop)
    {
        foreach (var table in Enum.GetValues<V1.ArchiveTable>())
        {
            for (long? last = long.MinValue; last is { } after; )
            {
                await storm.WaitAsync(stop);
                last = await BlockingCall.StartAsync(() => Check(table, after)).WaitAsync(stop);
                await Task.Delay(last is null ? TimeSpan.Zero : Pause, stop);
            }
        }
    }

    // A reader that stayed open would keep the write-ahead log from being emptied.
    private long? Check(V1.ArchiveTable table, long afterId)
    {
        using var reader = new ArchiveReader(worker.Folder);
        var last = reader.Check(table, afterId);
        worker.NoteDamaged(reader.Damaged);
        return last;
    }
}
