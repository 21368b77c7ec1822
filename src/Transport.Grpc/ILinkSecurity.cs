using ClusterRas.Fabric;
using Grpc.Core;

namespace ClusterRas.Transport.Grpc;

/// <summary>Authenticates the peers of <see cref="GrpcTransport"/>; the host supplies it.</summary>
public interface ILinkSecurity
{
    /// <summary>Opens a connection on which the other end has proven that it is <paramref name="peer"/>.</summary>
    /// <param name="connect">Opens a TCP connection.</param>
    /// <exception cref="IOException">The peer is not trusted.</exception>
    Task<Stream> ConnectAsync(NodeId peer, Func<Task<Stream>> connect, CancellationToken cancel);

    /// <summary>Why the caller may not speak as node number <paramref name="peer"/>; null: it may.</summary>
    string? Refusal(ServerCallContext context, uint peer);
}
