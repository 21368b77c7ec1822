using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Collectors.Boots;
using ClusterRas.Node.Collectors.KernelLogs;
using ClusterRas.Node.Conditions;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Node.Sources.Kmsg;
using ClusterRas.Node.Sources.Logind;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal static class LocalRegistration
{
    /// <summary>The sources and collectors that run on members and agents alike.</summary>
    /// <remarks>
    /// The caller registers <see cref="IHostReporter"/>, <see cref="ILocalNode"/>, <see cref="ILocalEvidenceSink"/>,
    /// <see cref="IConditionSink"/> and <see cref="ShutdownWait"/>.
    /// </remarks>
    /// <param name="readLife">Waits until this boot has its boot counter.</param>
    /// <param name="isDataNew">The data directory was empty at the start.</param>
    public static IServiceCollection AddLocalSources(
        this IServiceCollection services,
        LocalOptions options,
        Func<CancellationToken, Task<Life>> readLife,
        bool isDataNew
    ) =>
        services
            .AddSingleton(_ => new KernelLogClassifier(options.KernelLogs.Rules))
            .AddUncleanBoots(options, readLife, isDataNew)
            .AddPreviousBoot(options)
            .AddWatchdogBootStatus(options.WatchdogSysfs)
            .AddBootDetails()
            .AddKernelArming(options)
            .AddLogind(options)
            .AddFaultSources(options)
            .AddKmsg(options);
}
