using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

internal static class KernelModuleRegistration
{
    /// <summary>The arming of this node's module and crash kernel, if enabled.</summary>
    public static IServiceCollection AddKernelArming(this IServiceCollection services, LocalOptions options)
    {
        if (options.Sources.Contains(HostSource.Module))
        {
            services.AddWorker(
                (provider, stop) =>
                    new ModuleArmer(
                        options,
                        provider.GetRequiredService<ILocalNode>(),
                        provider.GetRequiredService<ShutdownWait>(),
                        provider.Logger("source")
                    ).RunAsync(stop)
            );
        }

        if (options.Sources.Contains(HostSource.Kdump) && options.HostEvents.Contains(EventKind.Panic))
        {
            services
                .AddSingleton(provider => new CrashNotifierArmer(
                    options.DataFolder,
                    provider.GetRequiredService<ILocalNode>(),
                    provider.Logger("source")
                ))
                .AddProblemSource(provider => provider.GetRequiredService<CrashNotifierArmer>().Problems)
                .AddWorker((provider, stop) => provider.GetRequiredService<CrashNotifierArmer>().RunAsync(stop));
        }

        return services;
    }

    /// <summary>A member's arming, and the witness for other nodes' kernels.</summary>
    public static IServiceCollection AddKernelModule(
        this IServiceCollection services,
        NodeOptions options,
        ImmutableArray<HostPort> listening
    )
    {
        return services
            .AddKernelArming(options)
            .AddSingleton<ILocalNode>(provider => new MemberNode(
                options,
                listening,
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<CurrentMap>(),
                provider.GetRequiredService<PanicReportingTracker>(),
                provider.GetRequiredService<ShutdownWait>(),
                provider.GetRequiredService<ClusterClient>()
            ))
            .AddSingleton(provider => new PanicReportingTracker(
                options.Node.Id,
                options.ClusterKeys,
                () => provider.GetRequiredService<StatusFeed>().Touch()
            ))
            .AddSingleton<Func<PanicReportingStatus>>(provider =>
                provider.GetRequiredService<PanicReportingTracker>().Status
            )
            .AddSingleton<KernelEvidence>()
            .AddWorker((provider, stop) => provider.GetRequiredService<KernelEvidence>().RunAsync(stop))
            .AddEventSource(NewWitness);
    }

    private static KernelWitness NewWitness(IServiceProvider provider, int number)
    {
        var witness = new KernelWitness(
            number,
            provider.GetRequiredService<Witness>(),
            provider.GetRequiredService<CurrentMap>(),
            provider.GetRequiredService<NodeOptions>().ClusterKeys,
            provider.GetRequiredService<PanicReportingTracker>(),
            provider.GetRequiredService<KernelEvidence>(),
            provider.GetRequiredService<StatusFeed>().ReadAsync
        );
        provider.GetRequiredService<NodeLinks>().KernelDatagrams = witness.Receive;
        return witness;
    }
}
