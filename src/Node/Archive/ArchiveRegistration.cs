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
            .AddSingleton(provider => new ArchiveKeeper(
                options.DataFolder,
                options.ArchiveLimits,
                provider.GetRequiredService<ArchiveProgress>(),
                provider.GetRequiredService<CurrentMap>(),
                StormPause.Of(provider),
                provider.Logger("rasd")
            ))
            .AddSingleton<ArchiveAccess>()
            .AddSingleton<RecordRpcs>()
            .AddSingleton(provider => new ArchiveRepairer(
                provider.GetRequiredService<ArchiveKeeper>(),
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<PeerChannels>(),
                provider.Logger("rasd")
            ))
            .AddProblemSource(provider => status => Damage(provider.GetRequiredService<ArchiveKeeper>(), status))
            .AddProblemSource(provider => status => Problems(provider.GetRequiredService<ArchiveKeeper>(), status))
            .AddWorker("archive", (provider, stop) => provider.GetRequiredService<ArchiveKeeper>().RunAsync(stop))
            .AddWorker("archive scrubber", (provider, stop) =>
                new ArchiveScrubber(provider.GetRequiredService<ArchiveKeeper>(), StormPause.Of(provider)).RunAsync(
                    stop
                )
            )
            .AddWorker("archive repairer", (provider, stop) =>
                provider.GetRequiredService<ArchiveRepairer>().RunAsync(stop)
            )
            .AddWorker("archive copier", (provider, stop) =>
                new ArchiveCopier(
                    provider.GetRequiredService<ArchiveKeeper>(),
                    provider.GetRequiredService<StatusFeed>(),
                    provider.GetRequiredService<PeerChannels>(),
                    provider.Logger("rasd")
                ).RunAsync(stop)
            );

    private static IEnumerable<HealthProblem> Damage(ArchiveKeeper keeper, NodeStatus status) =>
        ArchiveRepairer.ProblemOf(status.OwnName(), keeper.Summary?.Archive.Damaged ?? [], ClusterTime.UnixMs)
            is { } problem
            ? [problem]
            : [];

    private static IEnumerable<HealthProblem> Problems(ArchiveKeeper keeper, NodeStatus status) =>
        keeper.Problem is { } problem ? [DiskSpaceRegistration.StoreFailed(status.OwnName(), "the archive", problem)]
        : keeper.AwaitsCopy ? [HealthPicture.CatchingUp(status, "the archive")]
        : [];
}
