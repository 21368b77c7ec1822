using ClusterRas.Evidence;
using ClusterRas.Evidence.Watchdogs;

namespace ClusterRas.Local.Collectors.Boots;

internal static partial class WatchdogResetRegistration
{
    /// <summary>Reports that a watchdog ended the previous boot.</summary>
    public static IServiceCollection AddWatchdogBootStatus(this IServiceCollection services, string sysfs) =>
        services.AddWorker("check for a watchdog reset", (provider, stop) => ReportResetAsync(sysfs, provider, stop));

    private static async Task ReportResetAsync(string sysfs, IServiceProvider provider, CancellationToken stop)
    {
        var resets = WatchdogBootStatus.Read(
            sysfs,
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Environment.TickCount64
        );
        var log = provider.Logger("evidence");
        foreach (var reset in resets)
        {
            WatchdogReset(log, reset.Summary);
        }

        if (resets.Count > 0)
        {
            await provider.GetRequiredService<UncleanBoots>().Recorded.WaitAsync(stop);
            await WatchdogBootStatus.AttachAsync(resets, provider.GetRequiredService<ILocalEvidenceSink>(), stop);
        }
    }

    /// <summary group="Watchdogs, QEMU and fence_kdump">A watchdog driver says that it caused the last reset.</summary>
    /// <remarks>rasctl events list shows the incident; look for the hang in its console output.</remarks>
    [LoggerMessage(EventName = "watchdog.reset", Level = LogLevel.Warning, Message = "Before this boot, {Summary}")]
    private static partial void WatchdogReset(ILogger log, string summary);
}
