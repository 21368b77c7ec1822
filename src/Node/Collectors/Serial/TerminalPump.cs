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
        var ended = await Task.WhenAny(copies).ConfigureAwait(false);
        await both.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(copies).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.ConfigureAwait(false);

        async Task CopyInputAsync()
        {
            do
            {
                await write(input.Current, both.Token).ConfigureAwait(false);
            } while (await input.MoveNext(both.Token).ConfigureAwait(false));
            await Task.Delay(Linger, both.Token).ConfigureAwait(false);
        }

        async Task CopyOutputAsync()
        {
            while (await read(both.Token).ConfigureAwait(false) is { } bytes)
            {
                await output.WriteAsync(bytes, stop).ConfigureAwait(false);
            }
        }
    }
}
