using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>What a host of <see cref="LinkService"/> sets on Kestrel, which is not this room's own.</summary>
public static class LinkHosting
{
    /// <summary>Lifts the rates that idle or slow streams would break.</summary>
    public static void SetForLinks(this KestrelServerLimits limits)
    {
        // A peer that stops reading for a while makes its queue full; that is not an attack.
        limits.MinResponseDataRate = null;
        limits.MinRequestBodyDataRate = null;
        // Bulk that nobody takes must not use up what the events of the same connection need.
        limits.Http2.InitialConnectionWindowSize = 2 * 1024 * 1024;
        limits.Http2.InitialStreamWindowSize = 512 * 1024;
    }

    /// <summary>HTTP/2 only, and no connection that lingers after a silent cut.</summary>
    public static void SetForLinks(this ListenOptions listen)
    {
        listen.Protocols = HttpProtocols.Http2;
        listen.Use(static next =>
            connection =>
            {
                if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket)
                {
                    TcpOptions.Set(socket);
                }

                if (connection.Features.Get<IConnectionHeartbeatFeature>() is { } seconds)
                {
                    connection.Features.Set<IConnectionHeartbeatFeature>(new RareTicks(seconds));
                }

                return next(connection);
            }
        );
    }

    /// <summary>Listens also where this machine does not have the address: one dead rail must not keep a node from using the other.</summary>
    /// <param name="log">Told of such an address, which may as well be a mistyped one.</param>
    public static void SetForLinks(this SocketTransportOptions sockets, ILogger log)
    {
        // Socket completions already run on the thread pool; each further hand-off would wake another thread.
        sockets.UnsafePreferInlineScheduling = true;
        sockets.CreateBoundListenSocket = at =>
        {
            try
            {
                return SocketTransportOptions.CreateDefaultBoundListenSocket(at);
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressNotAvailable && at is IPEndPoint)
            {
                var missing = (IPEndPoint)at;
                log.AddressMissing(missing);
                var socket = new Socket(missing.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.BindEarly(missing);
                return socket;
            }
        };
    }
}
