using ClusterRas.Local;
using ClusterRas.Master.Handlers;

namespace ClusterRas.Node;

internal static class HandlersRegistration
{
    /// <summary>The handlers connected to this node, including the configured programs.</summary>
    public static IServiceCollection AddHandlers(this IServiceCollection services) =>
        services
            .AddSingleton(provider => new HandlerRoster(
                provider.GetRequiredService<CoreGateway>().Post,
                TimeProvider.System
            )
            {
                Signalled = provider.GetRequiredService<StopSignal>().Received,
            })
            .AddProblemSource(_ => new ActionProblems().Of)
            .AddProblemSource(_ => new MissingHandlerWatch().Problems)
            .AddSingleton<ConfiguredHandlers>()
            .AddWorker("declaration of handlers", (provider, stop) =>
                provider.GetRequiredService<ConfiguredHandlers>().RunAsync(stop)
            );
}
