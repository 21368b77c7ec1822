using ClusterRas.Local;

namespace ClusterRas.Node;

internal static class LinksRegistration
{
    /// <summary>The links to peers.</summary>
    public static IServiceCollection AddLinks(this IServiceCollection services) =>
        services
            .AddSingleton<NodeLinks>()
            .AddSingleton<LinkRejections>()
            .AddSingleton<PeerChannels>()
            .AddSingleton(provider => new PeerClocks(
                provider.GetRequiredService<NodeOptions>().Node.Id,
                TimeProvider.System
            ))
            .AddProblemSource(provider =>
                status =>
                    LinkProblems.Of(
                        status,
                        provider.GetService<Security.CertificateWatcher>()?.Current,
                        DateTimeOffset.UtcNow
                    )
            )
            .AddProblemSource(provider =>
                status => LinkProblems.Clocks(status, provider.GetRequiredService<PeerClocks>().AheadOfMs)
            )
            .AddTransient(provider => provider.GetRequiredService<NodeLinks>().Current.Grpc.LinkService);
}
