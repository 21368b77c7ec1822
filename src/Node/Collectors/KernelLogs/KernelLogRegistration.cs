using System.Collections.Immutable;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.KernelLogs;

internal static class KernelLogRegistration
{
    /// <summary>Holds an oops and the panic that follows it.</summary>
    private const int TailBytesMin = 16 * 1024;

    /// <summary>Sends and receives netconsole, if this node or one of the agents has enabled it.</summary>
    public static IServiceCollection AddKernelLogs(
        this IServiceCollection services,
        NodeOptions options,
        ImmutableArray<HostPort> listening
    ) =>
        services
            .AddNetconsoleSender(options, provider =>
                Targets(options, listening, provider.GetRequiredService<CurrentTopology>().Topology)
            )
            .AddWorker("netconsole receiver", (provider, stop) => ReceiveAsync(provider, options, listening, stop));

    private static List<NetconsoleTarget> Targets(
        NodeOptions options,
        ImmutableArray<HostPort> listening,
        Topology topology
    )
    {
        var receivers = options.KernelLogs.Netconsole!.Receivers;
        return
        [
            .. from peer in topology.Nodes
            where peer.Id != options.Node.Id && receivers.ContainsKey(peer.Name)
            from die in peer.Dies.Take(listening.Length)
            select new NetconsoleTarget(
                peer.Name,
                die.Die,
                listening[die.Die.Value].Host,
                die.Grpc.Host,
                receivers[peer.Name]
            ),
        ];
    }

    private static async Task ReceiveAsync(
        IServiceProvider provider,
        NodeOptions options,
        ImmutableArray<HostPort> listening,
        CancellationToken stop
    )
    {
        var (currentTopology, log) = (provider.GetRequiredService<CurrentTopology>(), provider.Logger("source"));
        var tracker = provider.GetRequiredService<PanicReportingTracker>();
        var settings = options.KernelLogs.Netconsole;
        var named = settings?.Receivers.Keys.Union(settings.Addresses.Values) ?? [];
        foreach (var name in named.Where(name => currentTopology.Nodes.FindHost(name) is null))
        {
            KernelLogEvents.UnknownNode(log, name);
        }

        var port = settings?.Receivers.GetValueOrDefault(options.Node.Name) ?? 0;
        if (port == 0)
        {
            await tracker.Markers.WantedByAgent.WaitAsync(stop);
        }

        var follower = new LogFollower(
            provider.GetRequiredService<IEvidenceSink>(),
            provider.GetRequiredService<KernelLogClassifier>(),
            AttachmentTypes.KernelLog,
            AttachmentSources.Netconsole
        )
        {
            TailBytesMin = TailBytesMin,
            MarksPanics = true,
        };
        using var all = CancellationTokenSource.CreateLinkedTokenSource(stop);
        List<Task> parts = [follower.RunAsync(all.Token)];
        if (port != 0)
        {
            parts.Add(ListenAsync(port, settings));
        }

        if (port != NetconsoleSettings.PortDefault)
        {
            parts.Add(ListenToAgentsAsync());
        }

        var first = await Task.WhenAny(parts);
        await all.CancelAsync();
        await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;

        async Task ListenToAgentsAsync()
        {
            await tracker.Markers.WantedByAgent.WaitAsync(all.Token);
            await ListenAsync(NetconsoleSettings.PortDefault, null);
        }

        Task ListenAsync(int at, NetconsoleSettings? configured)
        {
            var counters = provider.GetRequiredService<EvidenceCounters>();
            var listener = new NetconsoleListener(configured, currentTopology, tracker, follower, counters, log);
            return OwnThread.RunAsync(() => listener.Run(listening, at, all.Token), CancellationToken.None);
        }
    }
}
