using System.Net.Sockets;

namespace ClusterRas.Transport.Grpc;

/// <summary>What both ends of a link set on their sockets.</summary>
internal static class TcpOptions
{
    // Linux, netinet/tcp.h and tcp(7).
    private const int IpProtoTcp = 6;
    private const int TcpMaxSegment = 2;
    private const int TcpUserTimeout = 18;

    /// <summary>What every IPv6 network carries (1,280 bytes, RFC 8200), less the headers of IPv6 and TCP.</summary>
    private const int SegmentBytesMax = 1220;

    /// <summary>Bytes that nobody has acknowledged for so long mean that the connection is dead. In ms.</summary>
    private const int UnacknowledgedMsMax = 3000;

    /// <summary>A connection that is silent so long is asked whether it lives: those at rest are, since their beats are datagrams. In s.</summary>
    /// <remarks>By the kernels, which wakes neither process; pings of HTTP/2 woke four threads each. After the first question without an answer
    /// it ends as bytes without one do.</remarks>
    private const int SilentSeconds = 10;

    /// <summary>Before it connects: its SYN then binds the other end, too.</summary>
    /// <remarks>A switch with a smaller MTU than the nodes' drops large packets and tells nobody. Heartbeats would pass it, and no log (ADR 42).</remarks>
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
