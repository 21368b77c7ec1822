using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using ClusterRas.Security;
using ClusterRas.Wire;
using Grpc.Net.Client;

namespace ClusterRas.Agent;

/// <summary>TLS channels to servers. A connection is closed when it has been idle briefly, so that servers hold none for idle agents. Thread-safe.</summary>
internal sealed class ServerConnections(AgentOptions options, CurrentSession session, ServerTrust servers) : IDisposable
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);

    // Long enough for one retransmitted SYN.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(15);

    private readonly Dictionary<(IPAddress, IPEndPoint), GrpcChannel> channels = [];

    public GrpcChannel To(IPEndPoint server, IPAddress source)
    {
        lock (channels)
        {
            if (!channels.TryGetValue((source, server), out var channel))
            {
                var handler = DirectChannel.CreateHandler();
                (handler.PooledConnectionIdleTimeout, handler.ConnectTimeout) = (IdleTimeout, HandshakeTimeout);
                handler.ConnectCallback = (_, stop) => ConnectAsync(server, source, stop);

                // The callback adds TLS, because a server is verified by its role and cluster rather than by its address.
                channels[(source, server)] = channel = GrpcChannel.ForAddress(
                    $"http://{server}",
                    new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true }
                );
            }

            return channel;
        }
    }

    public void Dispose()
    {
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }
    }

    private async ValueTask<Stream> ConnectAsync(IPEndPoint server, IPAddress source, CancellationToken stop)
    {
        KeyExchange.PreferCheapGroups();
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(server, stop).AsTask().WaitAsync(ConnectTimeout, stop);

            // Read for each connection, so that a new CA needs no restart.
            var trust = new TrustStore(
                Path.GetDirectoryName(options.CaPath) ?? "",
                Path.GetFileName(options.CaPath),
                JoinToken.ClusterOf(options.TokenPath) ?? session.Last?.Reply.Cluster
            );
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            return
                await TlsClient.HandshakeAsync(
                    stream,
                    trust,
                    shown => servers.Verify(trust, shown),
                    own: null,
                    node: null,
                    stop
                )
                    is null
                ? throw new IOException("no TLS handshake; agents need servers with TLS")
                : stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
