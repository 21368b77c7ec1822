using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Boots;

internal static partial class BootRegistration
{
    // The taint can change at any time.
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(10);

    // The uptime in a request is taken as that of its commit, so an old request is withdrawn.
    private static readonly TimeSpan RequestLasts = TimeSpan.FromSeconds(5);

    /// <summary>Keeps this boot's kernel, taint, machine model and firmware in the log.</summary>
    public static IServiceCollection AddBootDetails(this IServiceCollection services) => services.AddWorker(RunAsync);

    private static async Task RunAsync(IServiceProvider provider, CancellationToken stop)
    {
        var feed = provider.GetRequiredService<StatusFeed>();
        var host = new HostBoot();
        while (true)
        {
            var status = await feed.WatchAsync(stop).FirstAsync(CanDescribe, stop).ConfigureAwait(false);
            var details = host.Read();
            var isRecorded =
                status.Book.Boots.Of(status.Node, status.Life.Boot)?.Details == details
                || await ProposeAsync(provider, new(status.Node, status.Life.Boot, details, host.UptimeMs), stop)
                    .ConfigureAwait(false);
            await Task.Delay(isRecorded ? CheckEvery : CheckEvery / 10, stop).ConfigureAwait(false);
        }
    }

    private static bool CanDescribe(NodeStatus status) =>
        status is { Master: not null, Book.FeatureLevel: >= FeatureLevels.Safeguards }
        && status.Book.Lives.GetValueOrDefault(status.Node)?.Current.Boot == status.Life.Boot;

    private static async Task<bool> ProposeAsync(
        IServiceProvider provider,
        EntryPayload.BootDescribed request,
        CancellationToken stop
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(RequestLasts);
        try
        {
            var refusal = await provider
                .GetRequiredService<WishDesk>()
                .AskAsync(request, provider.GetRequiredService<CoreGateway>().Post, limit.Token)
                .ConfigureAwait(false);
            if (refusal.Length == 0)
            {
                var log = provider.Logger("source");
                LogRecorded(log, request.Details.Kernel, request.Details.Taint);
            }

            return refusal.Length == 0;
        }
        catch (Exception error) when (error is CoreRestartedException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary group="Boot">The cluster has recorded this node's kernel, taint, machine model and firmware, for its
    /// incidents.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "boot.recorded",
        Message = "Recorded this boot: Linux {Kernel}, taint {Taint}"
    )]
    private static partial void LogRecorded(ILogger log, string kernel, ulong taint);
}
