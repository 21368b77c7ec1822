using ClusterRas.Evidence;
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
        var (map, wanted) = (provider.GetRequiredService<CurrentMap>(), handler.Declaration);
        var updates = provider.GetRequiredService<StatusFeed>().WatchAsync(stop);

        // A feature level that is held back must not keep the handler from its other kinds.
        var reduced = wanted with
        {
            Kinds = [.. wanted.Kinds.Where(static kind => kind != EventKind.Condition)],
        };
        var first =
            reduced == wanted || HasConditions(await updates.FirstAsync(CanDeclare, stop).ConfigureAwait(false))
                ? wanted
                : reduced;
        await DeclareAsync(first).ConfigureAwait(false);
        provider.GetRequiredService<HandlerRoster>().Add(new ExecutableHandler(wanted, handler.Command, map.Name));
        if (first != wanted)
        {
            await updates.FirstAsync(HasConditions, stop).ConfigureAwait(false);
            await DeclareAsync(wanted).ConfigureAwait(false);
        }

        static bool HasConditions(NodeStatus status) => status.Book.FeatureLevel >= FeatureLevels.Conditions;

        bool CanDeclare(NodeStatus status) =>
            HasConditions(status)
            || (reduced.Kinds.Count > 0 && status.Book.Lives.GetValueOrDefault(status.Node)?.Current == status.Life);

        Task DeclareAsync(HandlerDeclaration declaration) =>
            provider.GetRequiredService<ClusterClient>().DeclareAsync(declaration, provider.Logger("rasd"), stop);
    }
}
