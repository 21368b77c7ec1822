using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;

namespace ClusterRas.Processes;

/// <summary>Reads one output pipe of a child process in bounded memory, and closes it at its end.</summary>
internal sealed partial class OutputReader(PipeStream pipe, OutputLimit limit)
{
    // The most that an unprivileged program can make a pipe hold, by default.
    private const int PipeBytesMax = 1 << 20;
    private const short PollIn = 1;

    private readonly byte[] buffer = new byte[16 << 10];
    private readonly List<byte> kept = [];

    /// <summary>Returns at the end of the stream, or after <paramref name="stop"/> with what was written until then.</summary>
    public async Task<(string Text, bool IsOpen)> ReadAsync(CancellationToken stop)
    {
        var isOpen = true;
        try
        {
            while (isOpen)
            {
                isOpen = Keep(await ReadChunkAsync(stop));
            }
        }
        catch (OperationCanceledException)
        {
            // On a loaded machine the wait can end before the pipe has been read. That must not lose a result.
            for (var left = PipeBytesMax; isOpen && left >= 0 && IsReadable(); left -= buffer.Length)
            {
                isOpen = Keep(await ReadChunkAsync(CancellationToken.None));
            }
        }

        // A closed pipe would kill a background child, and a full one would block it.
        _ = DiscardAndCloseAsync(isOpen);
        return (Encoding.UTF8.GetString(CollectionsMarshal.AsSpan(kept)), isOpen);
    }

    // Yields even if data is waiting, so that a flood cannot monopolize a thread.
    private async Task<int> ReadChunkAsync(CancellationToken stop) =>
        await pipe.ReadAsync(buffer, stop).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Returns false at the end of the stream.</summary>
    private bool Keep(int count)
    {
        kept.AddRange(buffer.AsSpan(0, limit.KeepsTail ? count : Math.Min(count, limit.Bytes - kept.Count)));
        kept.RemoveRange(0, Math.Max(0, kept.Count - limit.Bytes));
        return count > 0;
    }

    private async Task DiscardAndCloseAsync(bool isOpen)
    {
        using (pipe)
        {
            while (isOpen)
            {
                isOpen = await ReadChunkAsync(CancellationToken.None) > 0;
            }
        }
    }

    private bool IsReadable()
    {
        var request = new PollRequest((int)pipe.SafePipeHandle.DangerousGetHandle(), PollIn, 0);
        return Poll(ref request, 1, 0) > 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollRequest request, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollRequest(int Descriptor, short Events, short ReturnedEvents);
}
