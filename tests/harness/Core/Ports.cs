using System.Net;
using System.Net.Sockets;

namespace ClusterRas.Harness.Core;

/// <summary>Hands out ports that stay free until they are used, and while their server restarts.</summary>
/// <remarks>
/// They lie below Linux's default ephemeral range, so no outgoing connection takes one. A process reserves them in blocks
/// by holding an abstract Unix socket, which belongs to the network namespace as ports do.
/// </remarks>
public static class Ports
{
    private const int First = 12_000;
    private const int BlockSize = 50;
    private const int BlockCount = 400;

    private static readonly List<Socket> Reservations = [];
    private static readonly Queue<int> Reserved = [];

    /// <summary>A port that is free for TCP and UDP on every IPv4 address, and that nobody else gets from here.</summary>
    public static int Next()
    {
        lock (Reserved)
        {
            while (true)
            {
                if (!Reserved.TryDequeue(out var port))
                {
                    ReserveBlock();
                }
                else if (IsFree(port, SocketType.Stream) && IsFree(port, SocketType.Dgram))
                {
                    return port;
                }
            }
        }
    }

    /// <summary>127.0.0.1 with the <see cref="Next"/> port.</summary>
    public static IPEndPoint NextLoopback() => new(IPAddress.Loopback, Next());

    private static void ReserveBlock()
    {
        foreach (var block in Enumerable.Range(0, BlockCount).Shuffle())
        {
            if (TryBind(new UnixDomainSocketEndPoint($"\0clusterras-ports-{block}"), SocketType.Dgram) is { } socket)
            {
                Reservations.Add(socket);
                foreach (var port in Enumerable.Range(First + (block * BlockSize), BlockSize))
                {
                    Reserved.Enqueue(port);
                }

                return;
            }
        }

        throw new FixtureFailedException($"no free port from {First} to {First + (BlockCount * BlockSize) - 1}");
    }

    private static bool IsFree(int port, SocketType type)
    {
        using var socket = TryBind(new IPEndPoint(IPAddress.Any, port), type);
        return socket is not null;
    }

    private static Socket? TryBind(EndPoint address, SocketType type)
    {
        // For TCP by name .NET sets SO_REUSEADDR, so a copy of the probe in a forked child blocks no listener.
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Unspecified;
        var socket = new Socket(address.AddressFamily, type, protocol);
        try
        {
            socket.Bind(address);
            return socket;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            return null;
        }
    }
}
