using System.Collections.Immutable;
using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Master.Handlers;

namespace ClusterRas.Node;

/// <summary>Offers the handler programs of the options in force. A call that is running ends under the settings that it began with.</summary>
internal sealed class ConfiguredHandlers(
    LiveOptions live,
    HandlerRoster roster,
    ClusterClient cluster,
    CurrentTopology currentTopology,
    ILoggerFactory logs
)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, (ExecutableHandlerOptions Options, IDisposable Offer)> offered = [];

    public async Task RunAsync(CancellationToken stop)
    {
        var loaded = Channel.CreateBounded<ImmutableArray<ExecutableHandlerOptions>>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
        );
        using var following = live.Follow(options => loaded.Writer.TryWrite(((NodeOptions)options).Handlers));
        while (true)
        {
            var handlers = await loaded.Reader.ReadAsync(stop);
            Withdraw(handlers);

            // Without a master, the declarations wait; a further reload replaces them.
            using var round = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var offering = Loops.AllAsync(handlers.Select(handler => OfferAsync(handler, round.Token)));
            var reloaded = loaded.Reader.WaitToReadAsync(stop).AsTask();
            await (await Task.WhenAny(offering, reloaded));
            await round.CancelAsync();
            await offering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Withdraw(ImmutableArray<ExecutableHandlerOptions> kept)
    {
        lock (gate)
        {
            foreach (var name in offered.Keys.Except(kept.Select(handler => handler.Declaration.Name)).ToList())
            {
                offered.Remove(name, out var removed);
                removed.Offer.Dispose();
            }
        }
    }

    /// <summary>Declares a program in the ledger, and then offers it. Its previous version takes the calls until then.</summary>
    private async Task OfferAsync(ExecutableHandlerOptions handler, CancellationToken stop)
    {
        var declaration = handler.Declaration;
        await cluster.DeclareAsync(declaration, logs.CreateLogger("rasd"), stop);
        lock (gate)
        {
            stop.ThrowIfCancellationRequested();
            var (before, offer) = offered.GetValueOrDefault(declaration.Name);
            if (before?.Declaration != declaration || !before.Command.SequenceEqual(handler.Command))
            {
                var program = new ExecutableHandler(declaration, handler.Command, currentTopology.Name);
                offered[declaration.Name] = (handler, roster.Add(program));
                offer?.Dispose();
            }
        }
    }
}
