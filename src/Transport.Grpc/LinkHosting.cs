using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>The Kestrel settings that a host of <see cref="LinkService"/> must apply.</summary>
public static class LinkHosting
{
    /// <summary>Removes the minimum data rates, which idle or slow streams would violate.</summary>
    public static void SetForLinks(this KestrelServerLimits limits)
    {
        // A peer that stops reading for a while makes its queue full; that is not an attack.
        limits.MinResponseDataRate = null;
        limits.MinRequestBodyDataRate = null;
        // A stalled bulk stream must not use up the connection's flow-control window, which reports need too.
        limits.Http2.InitialConnectionWindowSize = 2 * 1024 * 1024;
        limits.Http2.InitialStreamWindowSize = 512 * 1024;
    }

    /// <summary>Allows only HTTP/2, and makes connections time out when the network is cut without a reset.</summary>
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

    /// <summary>
    /// Also binds addresses that this machine does not have yet, so that one dead rail does not keep the node from using the other.
    /// </summary>
    /// <param name="log">Logs such an address, since it may be a typo.</param>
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
