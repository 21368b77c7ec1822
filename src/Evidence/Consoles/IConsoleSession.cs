namespace ClusterRas.Evidence.Consoles;

/// <summary>An open connection to a serial console. Failures are <see cref="IOException"/>s with a message for the operator.</summary>
public interface IConsoleSession : IAsyncDisposable
{
    /// <summary>Reads console output; 0: the connection has ended.</summary>
    ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken stop);

    /// <summary>Types the bytes, optionally after a serial break.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> input, bool afterBreak, CancellationToken stop);
}
