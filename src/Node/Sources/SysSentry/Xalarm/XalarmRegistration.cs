using ClusterRas.Local;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

internal static class XalarmRegistration
{
    /// <summary>The xalarm sockets, and the handlers that stand for their subscribers.</summary>
    public static IServiceCollection AddXalarm(this IServiceCollection services, NodeOptions options)
    {
        if (options.Sentry.XalarmDirectory is not { } directory)
        {
            return services;
        }

        return services
            .AddSingleton(provider => new AlarmHub(TimeProvider.System, provider.Logger("source")))
            .AddSingleton<List<RemoteAlarmHandler>>(provider =>
                [NewRemote(provider, EventKind.Panic), NewRemote(provider, EventKind.KernelReboot)]
            )
            .AddSingleton(provider => new CoreObserver(
                "xalarm handlers",
                provider.GetRequiredService<List<RemoteAlarmHandler>>()[0].Note
            ))
            .AddSingleton(provider => new CoreObserver(
                "xalarm handlers",
                provider.GetRequiredService<List<RemoteAlarmHandler>>()[1].Note
            ))
            .AddSingleton<AlarmEndpoint>(provider =>
            {
                var (hub, log) = (provider.GetRequiredService<AlarmHub>(), provider.Logger("source"));
                return options.Sentry.IsXalarmClient
                    ? new AlarmClient(directory, hub, log)
                    : new AlarmServer(directory, hub, log);
            })
            // A unit that is ordered after rasd may set ACLs on the sockets as it starts.
            .AddWorker(
                "xalarm server",
                (provider, stop) => provider.GetRequiredService<AlarmEndpoint>().RunAsync(stop),
                startsBeforeReady: true
            )
            .AddWorker("xalarm handlers", (provider, stop) =>
            {
                var hub = provider.GetRequiredService<AlarmHub>();
                var node = provider.GetRequiredService<CurrentTopology>().Topology.FindNode(options.Node.Id)
                    ?? options.Node;
                return new AlarmHandlers(
                    hub,
                    provider.GetRequiredService<HandlerRoster>(),
                    provider.GetRequiredService<ClusterClient>(),
                    provider.Logger("source")
                ).RunAsync(
                    new LocalAlarmHandler(node, options.Boot, hub),
                    provider.GetRequiredService<List<RemoteAlarmHandler>>(),
                    stop
                );
            });
    }

    private static RemoteAlarmHandler NewRemote(IServiceProvider provider, EventKind kind) =>
        new(
            kind,
            provider.GetRequiredService<Witness>(),
            provider.GetRequiredService<CurrentTopology>(),
            provider.GetRequiredService<AlarmHub>(),
            provider.GetRequiredService<StatusFeed>(),
            provider.GetRequiredService<CoreGateway>().Post
        );
}
