using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Local.Conditions;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Local.Sources.Logind;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

public static class LocalRegistration
{
    /// <summary>The sources and collectors that run on members and agents alike.</summary>
    /// <remarks>
    /// The caller registers <see cref="IHostReporter"/>, <see cref="ILocalNode"/>, <see cref="ILocalEvidenceSink"/>,
    /// <see cref="IConditionSink"/>, <see cref="LiveOptions"/> and <see cref="ShutdownWait"/>.
    /// </remarks>
    /// <param name="readBoot">Waits until this boot has its boot counter.</param>
    /// <param name="isDataNew">The data directory was empty at the start.</param>
    public static IServiceCollection AddLocalSources(
        this IServiceCollection services,
        LocalOptions options,
        Func<CancellationToken, Task<BootIdentity>> readBoot,
        bool isDataNew
    ) =>
        services
            .AddSingleton(provider =>
            {
                var classifier = new KernelLogClassifier([]);
                provider.GetRequiredService<LiveOptions>().Follow(live => classifier.Use(live.KernelLogs.Rules));
                return classifier;
            })
            .AddUncleanBoots(options, readBoot, isDataNew)
            .AddPreviousBoot(options)
            .AddWatchdogBootStatus(options.WatchdogSysfs)
            .AddBootDetails()
            .AddKernelArming(options)
            .AddLogind(options)
            .AddFaultSources(options)
            .AddKmsg(options);
}
