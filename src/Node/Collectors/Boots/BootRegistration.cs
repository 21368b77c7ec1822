using ClusterRas.Node.Sources;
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
        var local = provider.GetRequiredService<ILocalNode>();
        var host = new HostBoot();
        while (true)
        {
            var (node, boot, recorded) = await local.ReadBootAsync(stop).ConfigureAwait(false);
            var details = host.Read();
            var isRecorded =
                recorded == details
                || await ProposeAsync(provider, new(node, boot, details, host.UptimeMs), stop).ConfigureAwait(false);
            await Task.Delay(isRecorded ? CheckEvery : CheckEvery / 10, stop).ConfigureAwait(false);
        }
    }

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
                .GetRequiredService<ILocalNode>()
                .RequestAsync(request, limit.Token)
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
