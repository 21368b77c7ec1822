using ClusterRas.Evidence.Conditions;
using ClusterRas.Files;
using ClusterRas.Local.Conditions;

namespace ClusterRas.Local.Sources.Kmsg;

internal static class KmsgRegistration
{
    /// <summary>The OOM kills, memory errors and faults in the kernel log, if enabled.</summary>
    public static IServiceCollection AddKmsg(this IServiceCollection services, LocalOptions options) =>
        options.Sources.Contains(HostSource.Kmsg)
            ? services.AddWorker(KmsgSource.Feature, (provider, stop) => RunAsync(options, provider, stop))
            : services;

    private static async Task RunAsync(LocalOptions options, IServiceProvider provider, CancellationToken stop)
    {
        var reporter = provider.GetRequiredService<IHostReporter>();
        var log = provider.Logger("source");
        var cursor = new KmsgCursor(Path.Combine(options.DataFolder, "kmsg-cursor.json"), options.Boot, log);
        var isDevice = FileIdentity.Of(options.KmsgPath, out _) is { Type: FileType.CharacterDevice };
        var tracker = provider.GetRequiredService<ConditionTracker>();
        var faults = new KernelFaultWatch([], tracker, isDevice);
        using var following = provider
            .GetRequiredService<LiveOptions>()
            .Follow(live => faults.Use(live.KernelLogs.Rules));
        await new KmsgSource(
            () => new KmsgDevice(options.KmsgPath),
            options.HostEvents,
            cursor,
            reporter,
            tracker.KernelLog,
            faults,
            provider.GetRequiredService<FeatureSupervisor>(),
            log
        ).RunAsync(stop);
    }
}
