using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Transport.Grpc;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Node;

/// <summary>Calls the API of other nodes with this node's certificate, on connections apart from the peer links.</summary>
internal sealed class PeerChannels(CurrentTopology currentTopology, ILinkSecurity? security = null) : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    // Calls in a burst share a TLS handshake, but none gets an old connection whose rail may have failed since.
    private static readonly TimeSpan SharedFor = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<(NodeId Node, TopologyDie Die), GrpcChannel> shared = new();

    public void Dispose()
    {
        foreach (var channel in shared.Values)
        {
            channel.Dispose();
        }
    }

    /// <summary>A channel to one address of a node. The caller disposes it.</summary>
    public GrpcChannel Open(NodeId node, TopologyDie die, TimeSpan? connectionLifetime = null)
    {
        var handler = Wire.DirectChannel.CreateHandler();
        handler.ConnectTimeout = ConnectTimeout;
        handler.PooledConnectionLifetime = connectionLifetime ?? Timeout.InfiniteTimeSpan;
        if (security is not null)
        {
            var connect = handler.ConnectCallback!;
            handler.ConnectCallback = (context, stop) =>
                new(security.ConnectAsync(node, () => connect(context, stop).AsTask(), stop));
        }

        return GrpcChannel.ForAddress(
            $"http://{die.Grpc}",
            new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true }
        );
    }

    /// <summary>Makes an idempotent call, trying the node's rails in turn for <paramref name="timeout"/> each.</summary>
    /// <exception cref="RpcException">The node refused, or no rail reached it.</exception>
    public async Task<T> CallAsync<T>(
        NodeId node,
        Func<GrpcChannel, CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var failure = new RpcException(
            new Status(StatusCode.Unavailable, $"{currentTopology.Name(node)} is not in the topology")
        );
        foreach (var die in currentTopology.Topology.Nodes.FirstOrDefault(known => known.Id == node)?.Dies ?? [])
        {
            var channel = shared.GetOrAdd((node, die), key => Open(key.Node, key.Die, SharedFor));
            try
            {
                return await call(channel, new(deadline: DateTime.UtcNow + timeout, cancellationToken: stop));
            }
            catch (RpcException error) when (IsOfTheRail(error))
            {
                stop.ThrowIfCancellationRequested();
                failure = error;
            }
        }

        throw failure;
    }

    /// <summary>Reads a stream from the first of the node's rails that answers, waiting <paramref name="timeout"/> for each message.</summary>
    /// <exception cref="RpcException">The node refused, no rail reached it, or the stream broke off.</exception>
    public async Task StreamAsync<T>(
        NodeId node,
        Func<GrpcChannel, CallOptions, AsyncServerStreamingCall<T>> start,
        Func<T, Task> take,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var failure = new RpcException(
            new Status(StatusCode.Unavailable, $"{currentTopology.Name(node)} is not in the topology")
        );
        foreach (var die in currentTopology.Topology.Nodes.FirstOrDefault(known => known.Id == node)?.Dies ?? [])
        {
            using var channel = Open(node, die);
            using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var hasBegun = false;
            try
            {
                using var call = start(channel, new(cancellationToken: stalled.Token));
                stalled.CancelAfter(timeout);
                while (await call.ResponseStream.MoveNext(stalled.Token))
                {
                    hasBegun = true;
                    stalled.CancelAfter(Timeout.InfiniteTimeSpan);
                    await take(call.ResponseStream.Current);
                    stalled.CancelAfter(timeout);
                }

                return;
            }
            catch (RpcException error) when (!hasBegun && IsOfTheRail(error))
            {
                stop.ThrowIfCancellationRequested();
                failure = error;
            }
        }

        throw failure;
    }

    private static bool IsOfTheRail(RpcException error) =>
        error.StatusCode
            is StatusCode.Unavailable
                or StatusCode.DeadlineExceeded
                or StatusCode.Cancelled
                or StatusCode.Internal;
}
