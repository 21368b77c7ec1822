namespace ClusterRas.Node;

internal static class LinksRegistration
{
    /// <summary>The links to peers.</summary>
    public static IServiceCollection AddLinks(this IServiceCollection services) =>
        services
            .AddSingleton<NodeLinks>()
            .AddSingleton<PeerChannels>()
            .AddSingleton(provider => new PeerClocks(
                provider.GetRequiredService<NodeOptions>().Node.Id,
                TimeProvider.System
            ))
            .AddTransient(provider => provider.GetRequiredService<NodeLinks>().Current.Grpc.LinkService);
}
