using ClusterRas.Console;
using Microsoft.AspNetCore.Builder;

namespace ClusterRas.Node.Stats;

internal static class StatsRegistration
{
    /// <summary>The Statistics service, and the data of the Trends and node pages.</summary>
    public static IServiceCollection AddStats(this IServiceCollection services) =>
        services
            .AddSingleton<StatsService>()
            .AddSingleton<StatsEndpoints>()
            .AddSingleton(provider => new ConsoleRoutes(routes =>
            {
                var endpoints = provider.GetRequiredService<StatsEndpoints>();
                routes.MapGet("/api/stats", endpoints.StatsAsync);
                routes.MapGet("/api/nodes/{name}", endpoints.NodeAsync);
            }));
}
