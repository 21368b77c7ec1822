using System.Collections.Immutable;
using System.Net;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Netconsole;
using ClusterRas.Fabric;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Transport;

namespace ClusterRas.Node.Collectors.KernelLogs;

/// <summary>Keeps a netconsole receiver running on this node's addresses, and tells it which address is which node's.</summary>
internal sealed class NetconsoleListener(
    NetconsoleSettings settings,
    CurrentMap map,
    LogFollower follower,
    EvidenceCounters counters,
    ILogger log
)
{
    private readonly HostAddresses hosts = new();
    private Dictionary<IPAddress, NodeId> senders = [];
    private long refreshAt;

    /// <summary>Blocks until cancelled.</summary>
    public void Run(ImmutableArray<HostPort> listening, int port, CancellationToken stop)
    {
        var addresses = listening.Select(own => new IPEndPoint(IPAddress.Parse(own.Host), port)).Distinct();
        string? lastFailure = null;
        do
        {
            try
            {
                new NetconsoleReceiver(Senders, follower, counters).Run(
                    addresses,
                    () => KernelLogEvents.Listening(log, port),
                    stop
                );
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                if (error.Message != lastFailure)
                {
                    KernelLogEvents.ListenFailed(log, port, lastFailure = error.Message);
                }
            }
        } while (!stop.IsCancellationRequested && !stop.WaitHandle.WaitOne(TimeSpan.FromSeconds(5)));
    }

    private Dictionary<IPAddress, NodeId> Senders()
    {
        if (Environment.TickCount64 < refreshAt)
        {
            return senders;
        }

        // An address that several nodes share identifies none of them.
        refreshAt = Environment.TickCount64 + 2000;
        senders = (
            from node in map.Nodes.Nodes
            from address in node.Dies.SelectMany(die => hosts.Of(die.Grpc.Host, MonotonicClock.Now)).Distinct()
            group node.Id by address into owners
            where owners.Count() == 1
            select owners
        ).ToDictionary(owners => owners.Key, owners => owners.First());
        foreach (var (address, name) in settings.Addresses)
        {
            if (map.Nodes.FindHost(name) is { } node)
            {
                senders[address] = node.Id;
            }
        }

        return senders;
    }
}
