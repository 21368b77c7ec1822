using ClusterRas.Console;
using ClusterRas.Console.Stream;
using ClusterRas.Console.View;
using ClusterRas.Local;

namespace ClusterRas.Node;

internal static class WebConsoleRegistration
{
    /// <summary>The web console and <c>/metrics</c>.</summary>
    public static IServiceCollection AddWebConsole(this IServiceCollection services)
    {
        var moments = new Moments(TimeProvider.System);
        return services
            .AddSingleton(new CoreObserver("web console", moments.Note))
            .AddSingleton<SiteNames>()
            .AddSingleton(provider =>
            {
                var feed = provider.GetRequiredService<StatusFeed>();
                var source = new ConsoleSource(
                    feed.ReadAsync,
                    feed.ChangedAsync,
                    RasdHost.Version,
                    provider.GetRequiredService<NodeLinks>().Describe,
                    provider.GetRequiredService<PeerClocks>().AheadOfMs
                )
                {
                    AheadOfEntriesMs = provider.GetRequiredService<PeerClocks>().AheadOfEntriesMs,
                    Routes = [.. provider.GetServices<ConsoleRoutes>()],
                };
                return new ConsoleHost(
                    source,
                    moments,
                    provider.GetRequiredService<SiteNames>().All,
                    TimeProvider.System,
                    provider.GetRequiredService<ILoggerFactory>(),
                    provider.GetService<IConsoleAccess>()
                );
            });
    }
}
