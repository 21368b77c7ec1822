using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Copies both directions of a terminal session until one ends.</summary>
internal static class TerminalPump
{
    // Lets piped input get its answer.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    /// <param name="input">Positioned at its first message.</param>
    /// <param name="read">Returns null at the end.</param>
    public static async Task RunAsync(
        IAsyncStreamReader<ConsoleInput> input,
        Func<ConsoleInput, CancellationToken, Task> write,
        Func<CancellationToken, Task<ConsoleBytes?>> read,
        IServerStreamWriter<ConsoleBytes> output,
        CancellationToken stop
    )
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] copies = [CopyOutputAsync(), CopyInputAsync()];
        var ended = await Task.WhenAny(copies);
        await both.CancelAsync();
        await Task.WhenAll(copies).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended;

        async Task CopyInputAsync()
        {
            do
            {
                await write(input.Current, both.Token);
            } while (await input.MoveNext(both.Token));
            await Task.Delay(Linger, both.Token);
        }

        async Task CopyOutputAsync()
        {
            while (await read(both.Token) is { } bytes)
            {
                await output.WriteAsync(bytes, stop);
            }
        }
    }
}
