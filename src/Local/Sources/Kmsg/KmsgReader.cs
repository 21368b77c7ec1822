using System.Text;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Turns reads of the kernel log into records.</summary>
internal static class KmsgReader
{
    /// <summary>The kernel's longest record. It fails a read whose buffer is too small.</summary>
    private const int RecordBytesMax = 8192;

    /// <summary>Follows the log until cancelled. Yields null each time it has caught up, before it waits.</summary>
    /// <exception cref="IOException">A read failed.</exception>
    public static IEnumerable<KmsgRecord?> Follow(IKmsgDevice device, CancellationToken stop)
    {
        var buffer = new byte[RecordBytesMax];
        var unfinished = "";
        while (!stop.IsCancellationRequested)
        {
            var count = device.Read(buffer, out var errno);
            if (count > 0)
            {
                var lines = (unfinished + Encoding.ASCII.GetString(buffer, 0, count)).Split('\n');
                unfinished = lines[^1][..Math.Min(lines[^1].Length, RecordBytesMax)];
                foreach (var record in lines[..^1].Select(KmsgRecord.Parse).OfType<KmsgRecord>())
                {
                    yield return record;
                }
            }
            else if (count == 0 || errno == Errno.TryAgain)
            {
                yield return null;
                device.Wait();
            }
            // EPIPE is an overrun: the next read returns the oldest record left, and its sequence number shows the gap.
            else if (errno is not (Errno.BrokenPipe or Errno.Interrupted))
            {
                throw new IOException(LibC.Describe(errno));
            }
        }
    }
}
