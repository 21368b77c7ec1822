using ClusterRas.Local.Sources;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.Boots;

internal static partial class BootRegistration
{
    // The taint can change at any time.
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(10);

    /// <summary>Keeps this boot's kernel, taint, machine model and firmware in the log.</summary>
    public static IServiceCollection AddBootDetails(this IServiceCollection services) =>
        services.AddWorker("collector of boot details", RunAsync);

    private static async Task RunAsync(IServiceProvider provider, CancellationToken stop)
    {
        var local = provider.GetRequiredService<ILocalNode>();
        var log = provider.Logger("source");
        var host = new HostBoot();
        BootDetails? logged = null;
        while (true)
        {
            var (node, boot, recorded) = await local.ReadBootAsync(stop);
            var details = host.Read();
            var isRecorded = recorded == details;
            if (!isRecorded)
            {
                EntryPayload Request() => new EntryPayload.BootDescribed(node, boot, details, host.UptimeMs);
                isRecorded = (await local.RequestAsync(Request, stop)).Length == 0;
            }

            // An agent's join may have recorded them.
            if (isRecorded && logged != details)
            {
                logged = details;
                LogRecorded(log, details.Kernel, details.Taint);
            }

            await Task.Delay(isRecorded ? CheckEvery : CheckEvery / 10, stop);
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
