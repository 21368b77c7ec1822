using System.Net.Sockets;

namespace ClusterRas.Transport.Grpc;

/// <summary>What both ends of a link set on their sockets.</summary>
internal static class TcpOptions
{
    // Linux, netinet/tcp.h and tcp(7).
    private const int IpProtoTcp = 6;
    private const int TcpMaxSegment = 2;
    private const int TcpUserTimeout = 18;

    /// <summary>The minimum IPv6 MTU (1,280 bytes, RFC 8200), less the IPv6 and TCP headers.</summary>
    private const int SegmentBytesMax = 1220;

    /// <summary>A connection is considered dead once data has gone unacknowledged for this long.</summary>
    private const int UnacknowledgedMsMax = 3000;

    /// <summary>The idle time before a TCP keepalive. Connections are often idle, because heartbeats use UDP.</summary>
    /// <remarks>
    /// TCP keepalives wake neither process, whereas each HTTP/2 ping wakes four threads. An unanswered keepalive times out like
    /// unacknowledged data.
    /// </remarks>
    private const int SilentSeconds = 10;

    /// <summary>Limits the segment size. Call this before connecting, so that the SYN announces the limit to the peer.</summary>
    /// <remarks>
    /// A switch with a smaller MTU than the nodes' silently drops large packets. Heartbeats would pass, but log entries would not.
    /// </remarks>
    public static void LimitSegments(Socket socket)
    {
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(IpProtoTcp, TcpMaxSegment, BitConverter.GetBytes(SegmentBytesMax));
        }
    }

    public static void Set(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SilentSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(IpProtoTcp, TcpUserTimeout, BitConverter.GetBytes(UnacknowledgedMsMax));
        }
    }
}
