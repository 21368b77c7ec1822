using System.Net;
using System.Net.Sockets;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>The agent port of one rail. Each kind of datagram has a socket, so that a flood of one drops none of the others.</summary>
internal sealed class AgentSockets : IDisposable
{
    private const int IpLevel = 0;
    private const int FreeBind = 15;
    private const int SocketLevel = 1;
    private const int ForceReceiveBuffer = 33;

    private static readonly BpfInstruction[] Steering =
    [
        new(0x30, 0, 0, 0), // Load byte 0,
        new(0x15, 1, 0, 0), // which is zero in a kernel's datagram.
        new(0x06, 0, 0, 1), // Heartbeats.
        new(0x30, 0, 0, 5), // Load the type,
        new(0x15, 1, 0, 4), // which is 4 in a piece of the log.
        new(0x06, 0, 0, 0), // Reports.
        new(0x20, 0, 0, 52), // Load the piece's number,
        new(0x04, 0, 0, LogPiece.TailPieces), // add the pieces of a tail,
        new(0x24, 0, 0, LogPiece.Length), // make that an offset,
        new(0x07, 0, 0, 0), // and keep it.
        new(0x20, 0, 0, 56), // Load the length of the log,
        new(0x2d, 1, 0, 0), // which is greater only before the tail.
        new(0x06, 0, 0, 2), // The tails of logs.
        new(0x06, 0, 0, 3), // The rest of them.
    ];

    private readonly List<Socket> sockets = [];

    /// <exception cref="SocketException">Another program has the port.</exception>
    public AgentSockets(IPEndPoint address, int railCount)
    {
        try
        {
            // A buffer takes memory only while it is used. Linux charges 2.3 KiB for a piece of a log.
            Reports = Open(address, 32 << 20);
            Heartbeats = Open(address, 32 << 20);
            var (tails, heads) = PanicLogBudget.OfProcess.SocketBuffers(railCount);
            LogTails = Open(address, tails);
            LogHeads = Open(address, heads);
            SocketSteering.Attach(Reports.Socket, Steering);
        }
        catch (SocketException)
        {
            Dispose();
            throw;
        }
    }

    public DatagramReader Reports { get; }

    public DatagramReader Heartbeats { get; }

    /// <summary>The last pieces of panic logs, which hold the stack trace.</summary>
    public DatagramReader LogTails { get; }

    public DatagramReader LogHeads { get; }

    public void Dispose() => sockets.ForEach(static socket => socket.Dispose());

    private DatagramReader Open(IPEndPoint address, int bufferBytes)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        sockets.Add(socket);
        SocketSteering.Share(socket);
        socket.SetRawSocketOption(IpLevel, FreeBind, BitConverter.GetBytes(1));

        // Linux doubles the size.
        Enlarge(socket, bufferBytes / 2);
        var reader = new DatagramReader(socket);
        socket.Bind(address);
        return reader;
    }

    private static void Enlarge(Socket socket, int bytes)
    {
        try
        {
            socket.SetRawSocketOption(SocketLevel, ForceReceiveBuffer, BitConverter.GetBytes(bytes));
        }
        catch (SocketException)
        {
            // Without CAP_NET_ADMIN, Linux caps the size at net.core.rmem_max.
            socket.ReceiveBufferSize = bytes;
        }
    }
}
