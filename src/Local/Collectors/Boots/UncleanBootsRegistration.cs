using ClusterRas.Evidence;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.Boots;

internal static class UncleanBootsRegistration
{
    /// <summary>Incidents for earlier boots whose end the cluster missed.</summary>
    /// <param name="isDataNew">The data directory was empty at the start.</param>
    public static IServiceCollection AddUncleanBoots(
        this IServiceCollection services,
        LocalOptions options,
        Func<CancellationToken, Task<BootIdentity>> readBoot,
        bool isDataNew
    ) =>
        services
            .AddSingleton(provider => new UncleanBoots(
                BootFile.PathIn(options.DataFolder),
                readBoot,
                isDataNew && options.VolatileStorage is not null,
                provider.GetRequiredService<ILocalEvidenceSink>(),
                provider.GetRequiredService<ILocalNode>().RequestAsync,
                provider.Logger("rasd")
            ))
            .AddWorker("check for an unclean shutdown", (provider, stop) =>
                provider.GetRequiredService<UncleanBoots>().RunAsync(stop)
            );
}
