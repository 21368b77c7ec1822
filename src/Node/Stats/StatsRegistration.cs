using ClusterRas.Console;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Microsoft.AspNetCore.Builder;

namespace ClusterRas.Node.Stats;

internal static class StatsRegistration
{
    /// <summary>The history of boots and outages, the Statistics service, and the data of the Trends and node pages.</summary>
    public static IServiceCollection AddStats(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton(provider => new HistoryKeeper(options.DataFolder, provider.Logger("rasd")))
            .AddProblemSource(provider => status => Problems(provider.GetRequiredService<HistoryKeeper>(), status))
            .AddSingleton<StatsService>()
            .AddSingleton<StatsEndpoints>()
            .AddWorker(
                "history recorder",
                (provider, stop) => provider.GetRequiredService<HistoryKeeper>().RunAsync(stop)
            )
            .AddWorker(
                "history copier",
                (provider, stop) =>
                    new HistoryCopier(
                        provider.GetRequiredService<HistoryKeeper>(),
                        provider.GetRequiredService<StatusFeed>(),
                        provider.GetRequiredService<PeerChannels>(),
                        provider.Logger("rasd")
                    ).RunAsync(stop)
            )
            .AddSingleton(provider => new ConsoleRoutes(routes =>
            {
                var endpoints = provider.GetRequiredService<StatsEndpoints>();
                routes.MapGet("/api/stats", endpoints.StatsAsync);
                routes.MapGet("/api/nodes/{name}", endpoints.NodeAsync);
            }));

    private static IEnumerable<HealthProblem> Problems(HistoryKeeper keeper, NodeStatus status) =>
        keeper.Problem is { } problem ? [DiskSpaceRegistration.StoreFailed(status.OwnName(), "the history", problem)]
        : keeper.AwaitsCopy ? [HealthPicture.CatchingUp(status, "the history")]
        : [];
}
