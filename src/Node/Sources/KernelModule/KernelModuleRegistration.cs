using System.Collections.Immutable;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

internal static class KernelModuleRegistration
{
    /// <summary>What a member's arming needs, and the witness for other nodes' kernels.</summary>
    public static IServiceCollection AddKernelModule(
        this IServiceCollection services,
        NodeOptions options,
        ImmutableArray<HostPort> listening
    )
    {
        var files = new DatagramSpool(
            Path.GetFullPath(Path.Combine(options.DataFolder, "spool")),
            PanicLogBudget.OfProcess
        );
        return services
            .AddSingleton<ILocalNode>(provider => new MemberNode(
                options,
                listening,
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<CurrentTopology>(),
                provider.GetRequiredService<PanicReportingTracker>(),
                provider.GetRequiredService<ShutdownWait>(),
                provider.GetRequiredService<ClusterClient>()
            ))
            .AddSingleton(provider => new PanicReportingTracker(options.Node.Id, options.ClusterKeys, () =>
                provider.GetRequiredService<StatusFeed>().Touch()
            ))
            .AddSingleton<Func<PanicReportingStatus>>(provider =>
                provider.GetRequiredService<PanicReportingTracker>().Status
            )
            .AddSingleton(provider =>
            {
                var currentTopology = provider.GetRequiredService<CurrentTopology>();
                return new BootKeyCache(options.ClusterKeys, () => currentTopology.Topology.Cluster);
            })
            .AddSingleton(provider => new PanicLogSpool(
                files,
                provider.GetRequiredService<BootKeyCache>(),
                provider.GetRequiredService<EvidenceCounters>()
            ))
            .AddProblemSource(_ =>
                status =>
                    files.Problem is { } reason
                        ? [DiskSpaceRegistration.StoreFailed(status.OwnName(), "kernel logs", reason)]
                        : []
            )
            .AddWorker("spool of panic logs", (provider, stop) =>
            {
                var spool = provider.GetRequiredService<PanicLogSpool>();
                return OwnThread.RunAsync(
                    () =>
                    {
                        spool.Load();
                        files.Write(stop);
                    },
                    stop
                );
            })
            .AddSingleton<PanicLogReader>()
            .AddSingleton(provider => new KernelEvidence(
                provider.GetRequiredService<StatusFeed>().ReadSharedAsync,
                provider.GetRequiredService<Attachments.EvidenceSink>().AttachAllAsync,
                provider.GetRequiredService<PanicLogReader>(),
                provider.GetRequiredService<PanicReportingTracker>(),
                provider.GetRequiredService<EvidenceCounters>(),
                provider.GetRequiredService<FeatureSupervisor>(),
                provider.GetRequiredService<PanicLogSpool>()
            ))
            .AddWorker(KernelEvidence.Feature, (provider, stop) =>
                provider.GetRequiredService<KernelEvidence>().RunAsync(stop)
            )
            .AddEventSource(NewWitness);
    }

    private static KernelWitness NewWitness(IServiceProvider provider, int number)
    {
        var witness = new KernelWitness(
            number,
            provider.GetRequiredService<Witness>(),
            provider.GetRequiredService<CurrentTopology>(),
            provider.GetRequiredService<BootKeyCache>(),
            provider.GetRequiredService<PanicReportingTracker>(),
            provider.GetRequiredService<KernelEvidence>(),
            provider.GetRequiredService<StatusFeed>().ReadAsync,
            provider.GetRequiredService<FeatureSupervisor>()
        );
        provider.GetRequiredService<NodeLinks>().KernelDatagrams = (bytes, reply) =>
            witness.Receive(bytes, reply, MonotonicClock.Now);
        return witness;
    }
}
