using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;
using Grpc.Net.Client;
using RelayClient = ClusterRas.Wire.V1.SerialRelay.SerialRelayClient;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Finds the node that has a console, and a rail that reaches that node.</summary>
internal sealed class ConsoleLocator(LocalConsoles local, StatusFeed feed, PeerChannels peers) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(12);

    private readonly ConcurrentDictionary<(NodeId Node, TopologyDie Die), GrpcChannel> channels = new();

    /// <param name="ways">Values of <see cref="V1.FindConsoleRequest.Via"/>, best first.</param>
    /// <returns>The peer, or null for this node.</returns>
    public async Task<(RelayClient? Peer, string Via)> FindAsync(
        string name,
        string[] ways,
        CancellationToken stop,
        bool anyBmc = false
    )
    {
        var target = local.NodeOf(name);
        var status = await feed.ReadAsync().WaitAsync(stop);
        List<string> problems = [];
        foreach (var via in ways)
        {
            var request = new V1.FindConsoleRequest
            {
                NodeName = name,
                Via = via,
                AnyBmc = anyBmc,
            };
            Answer? fallback = null;
            await foreach (var answer in AskAllAsync(status, request, stop))
            {
                if (answer.Reply.Problem.Length > 0)
                {
                    problems.Add($"{status.TopologyStatus.Topology.NameOf(answer.Node)}: {answer.Reply.Problem}");
                }
                else if (answer.Reply.Found && (via == "" || answer.Node != target.Id))
                {
                    return (answer.Peer, via);
                }

                // Stale output, or a node that could not report its own crash.
                fallback ??= answer.Reply.Found ? answer : null;
            }

            if (fallback is not null)
            {
                return (fallback.Peer, via);
            }
        }

        var options = ways.Select(via =>
            via switch
            {
                "" => "conman or conman_logs",
                AttachmentSources.Ipmi => "sol_consoles",
                _ => "conman",
            }
        );
        var advice = problems
            .Distinct()
            .Take(3)
            .DefaultIfEmpty($"set {string.Join(" or ", options)} on a node that reaches it");
        throw new RpcException(
            new(
                StatusCode.NotFound,
                $"no reachable node has the {(ways is [AttachmentSources.Ipmi] ? "BMC" : "serial console")} of {target.Name}; {string.Join("; ", advice)}"
            )
        );
    }

    /// <summary>Has a member print its console marker, and returns why it cannot; null: it has.</summary>
    /// <exception cref="IOException">It does not answer.</exception>
    public async Task<string?> RequestMarkerAsync(TopologyNode node, CancellationToken stop)
    {
        foreach (var die in node.Dies)
        {
            try
            {
                var reply = await Open(node, die)
                    .PrintMarkerAsync(new(), deadline: DateTime.UtcNow + Timeout, cancellationToken: stop);
                return reply.Problem == "" ? null : reply.Problem;
            }
            catch (RpcException)
            {
                stop.ThrowIfCancellationRequested();
            }
        }

        throw new IOException($"{node.Name} does not answer the request to test its console");
    }

    public void Dispose()
    {
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }
    }

    private async IAsyncEnumerable<Answer> AskAllAsync(
        NodeStatus status,
        V1.FindConsoleRequest request,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken stop
    )
    {
        yield return new(status.Node, null, await local.FindAsync(request, stop));
        var calls = status
            .TopologyStatus.Topology.Nodes.Where(
                (node, at) => node.Id != status.Node && status.Health[at] is NodeHealth.Up or NodeHealth.Degraded
            )
            .Select(node => AskAsync(node, request, stop));
        await foreach (var call in Task.WhenEach(calls))
        {
            yield return await call;
        }
    }

    private async Task<Answer> AskAsync(TopologyNode node, V1.FindConsoleRequest request, CancellationToken stop)
    {
        foreach (var die in node.Dies)
        {
            var peer = Open(node, die);
            try
            {
                return new(
                    node.Id,
                    peer,
                    await peer.FindConsoleAsync(request, deadline: DateTime.UtcNow + Timeout, cancellationToken: stop)
                );
            }
            catch (RpcException)
            {
                // This rail is down.
            }
        }

        return new(node.Id, null, new());
    }

    private RelayClient Open(TopologyNode node, TopologyDie die) =>
        new(channels.GetOrAdd((node.Id, die), key => peers.Open(key.Node, key.Die)));

    private sealed record Answer(NodeId Node, RelayClient? Peer, V1.FindConsoleReply Reply);
}
