using System.Collections.Immutable;
using System.Net;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Netconsole;
using ClusterRas.Fabric;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Collectors.KernelLogs;

/// <summary>Keeps a netconsole receiver running on this node's addresses, and tells it which address is which node's.</summary>
/// <param name="settings">Null: this port is open only for the agents that send netconsole.</param>
internal sealed class NetconsoleListener(
    NetconsoleSettings? settings,
    CurrentTopology currentTopology,
    PanicReportingTracker tracker,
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
                new NetconsoleReceiver(Senders, follower, counters) { OnMarker = tracker.Markers.Note }.Run(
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

        // With many agents this takes long enough to matter.
        refreshAt = Environment.TickCount64 + 2000 + (senders.Count / 2);

        // An address that several nodes share identifies none of them.
        var paths = tracker.AgentPaths;
        senders = (
            from node in currentTopology.Nodes.Nodes
            where settings is not null || paths.GetValueOrDefault(node.Id).HasFlag(CapturePaths.NetconsoleSetUp)
            from address in node.Dies.SelectMany(die => hosts.Of(die.Grpc.Host, MonotonicClock.Now)).Distinct()
            group node.Id by address into owners
            where owners.Count() == 1
            select owners
        ).ToDictionary(owners => owners.Key, owners => owners.First());
        foreach (var (address, name) in settings?.Addresses ?? ImmutableDictionary<IPAddress, string>.Empty)
        {
            if (currentTopology.Nodes.FindHost(name) is { } node)
            {
                senders[address] = node.Id;
            }
        }

        return senders;
    }
}
