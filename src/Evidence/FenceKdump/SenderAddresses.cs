using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.FenceKdump;

/// <summary>Finds a node by one of its topology addresses. Host names are resolved at most once a minute.</summary>
/// <param name="resolve">May block. While it fails, a name keeps its last addresses.</param>
internal sealed class SenderAddresses(Func<string, IPAddress[]> resolve)
{
    private readonly ConcurrentDictionary<string, IPAddress[]> lastKnown = new();
    private INodeDirectory? resolved;
    private long expires;
    private (NodeId Node, IPAddress[] Addresses)[] entries = [];

    /// <returns>Null: no node has the address, or several share it.</returns>
    public async Task<NodeId?> FindAsync(INodeDirectory nodes, IPAddress address, CancellationToken stop)
    {
        // Agents have no host names, and may be thousands.
        if (nodes.FindHost(address.ToString()) is { Id.IsAgent: true } agent)
        {
            return agent.Id;
        }

        nodes = (nodes as SiteDirectory)?.Members ?? nodes;
        if (!ReferenceEquals(nodes, resolved) || Environment.TickCount64 > expires)
        {
            entries = await Task.WhenAll(
                nodes.Nodes.SelectMany(node => node.Dies.Select(die => ResolveAsync(node.Id, die.Grpc.Host, stop)))
            );
            (resolved, expires) = (nodes, Environment.TickCount64 + 60_000);
        }

        return
            entries
                .Where(entry => entry.Addresses.Contains(address))
                .Select(static entry => entry.Node)
                .Distinct()
                .ToList()
                is [var only]
            ? only
            : null;
    }

    private async Task<(NodeId, IPAddress[])> ResolveAsync(NodeId node, string host, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return (node, [address]);
        }

        try
        {
            // On Linux the asynchronous lookup blocks a pool thread.
            var lookup = Task.Factory.StartNew(
                () => lastKnown[host] = resolve(host),
                stop,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            return (node, await lookup.WaitAsync(TimeSpan.FromSeconds(5), stop));
        }
        catch (Exception error) when (error is SocketException or TimeoutException)
        {
            return (node, lastKnown.GetValueOrDefault(host, []));
        }
    }
}
