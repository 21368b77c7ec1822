namespace ClusterRas.Evidence.Consoles;

/// <summary>Reads a session with timeouts.</summary>
internal sealed class ConsoleReader(IConsoleSession session)
{
    private readonly byte[] buffer = new byte[16 * 1024];

    /// <summary>The next output, valid until the next call; empty: none came in time.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(TimeSpan timeout, CancellationToken stop)
    {
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timer.CancelAfter(timeout);
        try
        {
            var count = await session.ReadAsync(buffer, timer.Token);
            return count > 0 ? buffer.AsMemory(0, count) : throw new IOException("the console connection was closed");
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return default;
        }
    }
}
