using ClusterRas.Fabric;
using ClusterRas.Local;

namespace ClusterRas.Node;

internal static class LinksRegistration
{
    /// <summary>The links to peers, and the time that their clocks agree on.</summary>
    public static IServiceCollection AddLinks(this IServiceCollection services, NodeOptions options)
    {
        var clocks = new PeerClocks(options.Node.Id, TimeProvider.System);
        ClusterTime.Clock = new MajorityClock(clocks, TimeProvider.System);
        return services
            .AddSingleton<NodeLinks>()
            .AddSingleton<LinkRejections>()
            .AddSingleton<PeerChannels>()
            .AddSingleton(clocks)
            .AddProblemSource(provider =>
                status =>
                    LinkProblems.Of(
                        status,
                        provider.GetService<Security.CertificateWatcher>()?.Current,
                        DateTimeOffset.UtcNow
                    )
            )
            .AddProblemSource(_ => status => LinkProblems.Clocks(status, clocks.Offsets()))
            .AddTransient(provider => provider.GetRequiredService<NodeLinks>().Current.Grpc.LinkService);
    }
}
