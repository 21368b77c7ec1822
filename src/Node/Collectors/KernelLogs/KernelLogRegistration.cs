using System.Collections.Immutable;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.KernelLogs;

internal static class KernelLogRegistration
{
    /// <summary>Sends and receives netconsole, if enabled.</summary>
    public static IServiceCollection AddKernelLogs(
        this IServiceCollection services,
        NodeOptions options,
        ImmutableArray<HostPort> listening
    )
    {
        if (options.KernelLogs.Netconsole is { } netconsole)
        {
            services.AddWorker(
                "netconsole sender",
                (provider, stop) =>
                {
                    var map = provider.GetRequiredService<CurrentMap>();
                    var log = provider.Logger("source");
                    foreach (
                        var name in netconsole
                            .Receivers.Keys.Union(netconsole.Addresses.Values)
                            .Where(name => map.Nodes.FindHost(name) is null)
                    )
                    {
                        KernelLogEvents.UnknownNode(log, name);
                    }

                    return netconsole.Sends
                        ? OnThread(() =>
                            new NetconsoleSender(netconsole, options.Node.Id, listening, map, log).Run(stop)
                        )
                        : Task.CompletedTask;
                }
            );
            if (netconsole.Receivers.TryGetValue(options.Node.Name, out var port))
            {
                services.AddWorker(
                    "netconsole receiver",
                    async (provider, stop) =>
                    {
                        var follower = new LogFollower(
                            provider.GetRequiredService<IEvidenceSink>(),
                            provider.GetRequiredService<KernelLogClassifier>(),
                            AttachmentTypes.KernelLog,
                            AttachmentSources.Netconsole
                        );
                        var listener = new NetconsoleListener(
                            netconsole,
                            provider.GetRequiredService<CurrentMap>(),
                            follower,
                            provider.GetRequiredService<EvidenceCounters>(),
                            provider.Logger("source")
                        );
                        await Task.WhenAny(follower.RunAsync(stop), OnThread(() => listener.Run(listening, port, stop)))
                            .Unwrap()
                            .ConfigureAwait(false);
                    }
                );
            }
        }

        return services;
    }

    private static Task OnThread(Action run) =>
        Task.Factory.StartNew(run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
