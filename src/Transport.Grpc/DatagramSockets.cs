using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>Keeps a node's UDP sockets open from one <see cref="GrpcTransport"/> to the next, so that no kernel datagram is missed.</summary>
/// <remarks>For one transport at a time. The first one's addresses and kernel datagram receiver stay in force.</remarks>
public sealed class DatagramSockets : IDisposable
{
    private HeartbeatSockets? sockets;

    /// <inheritdoc />
    public void Dispose() => sockets?.Dispose();

    internal HeartbeatSockets For(GrpcTransportOptions options, ILogger log)
    {
        sockets ??= new HeartbeatSockets(options, log);
        sockets.Gather = options.BeatsGather;
        return sockets;
    }
}
