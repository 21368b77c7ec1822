using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Views;

namespace ClusterRas.Node.Archive;

internal static class ArchiveRegistration
{
    /// <summary>The archive of incidents, audit entries and boots, and the queries on it.</summary>
    public static IServiceCollection AddArchive(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton(provider => new ArchiveWorker(
                options.DataFolder,
                options.ArchiveLimits,
                provider.GetRequiredService<ArchiveProgress>(),
                provider.GetRequiredService<CurrentTopology>(),
                StormPause.Of(provider),
                provider.Logger("rasd")
            ))
            .AddSingleton<ArchiveAccess>()
            .AddSingleton<RecordRpcs>()
            .AddSingleton(provider => new ArchiveRepairer(
                provider.GetRequiredService<ArchiveWorker>(),
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<PeerChannels>(),
                provider.Logger("rasd")
            ))
            .AddProblemSource(provider => status => Damage(provider.GetRequiredService<ArchiveWorker>(), status))
            .AddProblemSource(provider => status => Problems(provider.GetRequiredService<ArchiveWorker>(), status))
            .AddWorker("archive", (provider, stop) => provider.GetRequiredService<ArchiveWorker>().RunAsync(stop))
            .AddWorker("archive scrubber", (provider, stop) =>
                new ArchiveScrubber(provider.GetRequiredService<ArchiveWorker>(), StormPause.Of(provider)).RunAsync(
                    stop
                )
            )
            .AddWorker("archive repairer", (provider, stop) =>
                provider.GetRequiredService<ArchiveRepairer>().RunAsync(stop)
            )
            .AddWorker("archive copier", (provider, stop) =>
                new ArchiveCopier(
                    provider.GetRequiredService<ArchiveWorker>(),
                    provider.GetRequiredService<StatusFeed>(),
                    provider.GetRequiredService<PeerChannels>(),
                    provider.Logger("rasd")
                ).RunAsync(stop)
            );

    private static IEnumerable<HealthProblem> Damage(ArchiveWorker worker, NodeStatus status) =>
        ArchiveRepairer.ProblemOf(status.OwnName(), worker.Summary?.Archive.Damaged ?? [], ClusterTime.UnixMs)
            is { } problem
            ? [problem]
            : [];

    private static IEnumerable<HealthProblem> Problems(ArchiveWorker worker, NodeStatus status) =>
        worker.Problem is { } problem ? [DiskSpaceRegistration.StoreFailed(status.OwnName(), "the archive", problem)]
        : worker.AwaitsCopy ? [HealthViewBuilder.CatchingUp(status, "the archive")]
        : [];
}
