using System.Net;
using System.Net.Sockets;
using ClusterRas.Evidence;
using ClusterRas.Evidence.FenceKdump;
using ClusterRas.Evidence.Qmp;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Machines;

internal static class MachinesRegistration
{
    /// <summary>The QMP and fence_kdump collectors that are configured.</summary>
    public static IServiceCollection AddMachineCollectors(this IServiceCollection services, NodeOptions options)
    {
        foreach (var (node, path) in options.Machines.Monitors)
        {
            services.AddCollector(AttachmentSources.Qmp, (provider, pending, stop) =>
                FollowAsync(node, path, provider, pending, stop)
            );
        }

        foreach (var address in options.Machines.FenceKdump)
        {
            services.AddCollector(AttachmentSources.FenceKdump, (provider, pending, stop) =>
                ListenAsync(address, provider, pending, stop)
            );
        }

        return services;
    }

    private static void AddCollector(
        this IServiceCollection services,
        string source,
        Func<IServiceProvider, PendingEvidence, CancellationToken, Task> run
    ) => services.AddWorker($"{source} collector", (provider, stop) =>
        {
            var pending = new PendingEvidence(provider.GetRequiredService<IEvidenceSink>(), Counter(provider, source));
            return Task.WhenAny(pending.RunAsync(stop), run(provider, pending, stop)).Unwrap();
        });

    private static Action<string> Counter(IServiceProvider provider, string source)
    {
        var counters = provider.GetRequiredService<EvidenceCounters>();
        return what => counters.Add(source, what, 1);
    }

    private static Task FollowAsync(
        TopologyNode node,
        string path,
        IServiceProvider provider,
        PendingEvidence pending,
        CancellationToken stop
    )
    {
        var log = provider.Logger("evidence");
        return new QmpCollector(node.Id, path, provider.GetRequiredService<IEvidenceSink>(), pending)
        {
            StateChanged = state => MachinesLog.QmpState(log, node.Name, state),
            EventSeen = summary => MachinesLog.QmpEvent(log, node.Name, summary),
            Unavailable = reason => MachinesLog.QmpUnavailable(log, node.Name, path, reason),
        }.RunAsync(stop);
    }

    private static async Task ListenAsync(
        IPEndPoint address,
        IServiceProvider provider,
        PendingEvidence pending,
        CancellationToken stop
    )
    {
        var log = provider.Logger("evidence");
        var listener = new FenceKdumpListener(
            provider.GetRequiredService<IEvidenceSink>(),
            pending,
            Counter(provider, AttachmentSources.FenceKdump)
        );
        var last = SocketError.Success;
        while (true)
        {
            try
            {
                using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
                if (address.Address.Equals(IPAddress.IPv6Any))
                {
                    socket.DualMode = true;
                }

                socket.Bind(address);
                last = SocketError.Success;
                MachinesLog.FenceKdumpReady(log, address);
                await listener.RunAsync(socket, stop);
            }
            catch (SocketException error)
            {
                if (error.SocketErrorCode != last)
                {
                    last = error.SocketErrorCode;
                    MachinesLog.FenceKdumpUnavailable(log, address, error.Message);
                }
            }

            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }
    }
}
