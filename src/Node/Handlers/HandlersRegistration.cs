using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal static class HandlersRegistration
{
    /// <summary>The handlers connected to this node, including the configured programs.</summary>
    public static IServiceCollection AddHandlers(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton(provider => new HandlerRoster(
                provider.GetRequiredService<CoreGateway>().Post,
                TimeProvider.System
            )
            {
                Signalled = provider.GetRequiredService<StopSignal>().Received,
            })
            .AddProblemSource(_ => ActionProblems.Of)
            .AddWorker(
                "declaration of handlers",
                (provider, stop) =>
                    Loops.AllAsync(options.Handlers.Select(handler => ConnectAsync(provider, handler, stop)))
            );

    /// <summary>Declares a program in the ledger, however long it takes until there is a master, and then offers it.</summary>
    private static async Task ConnectAsync(
        IServiceProvider provider,
        ExecutableHandlerOptions handler,
        CancellationToken stop
    )
    {
        var (map, cluster) = (provider.GetRequiredService<CurrentMap>(), provider.GetRequiredService<ClusterClient>());
        await cluster.DeclareAsync(handler.Declaration, provider.Logger("rasd"), stop).ConfigureAwait(false);
        provider
            .GetRequiredService<HandlerRoster>()
            .Add(new ExecutableHandler(handler.Declaration, handler.Command, map.Name));
    }
}
