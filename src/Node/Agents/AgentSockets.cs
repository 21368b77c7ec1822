using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ClusterRas.Node.Agents;

/// <summary>The agent port of one rail. Reports, heartbeats and traces each have a socket, so that a flood of one drops none of the others.</summary>
internal sealed unsafe partial class AgentSockets : IDisposable
{
    private const int BufferBytes = 16 << 20;

    // Kernels send their logs only once. This holds over 1,000 of the usual size, and takes memory only when it is used.
    private const int TraceBufferBytes = 48 << 20;
    private const int IpLevel = 0;
    private const int FreeBind = 15;
    private const int SocketLevel = 1;
    private const int ReusePort = 15;
    private const int ForceReceiveBuffer = 33;
    private const int AttachSteering = 51;
    private const int MemoryInfo = 55;
    private const uint GetTimestamp = 0x8907;
    private const int DropsInMemoryInfo = 8;

    // Classic BPF over the UDP payload. It returns the index of a socket, in the order in which they were bound.
    private static readonly Instruction[] Steering =
    [
        new(0x30, 0, 0, 0), // Load byte 0,
        new(0x15, 1, 0, 0), // which is zero in a kernel's datagram.
        new(0x06, 0, 0, 1), // Heartbeats.
        new(0x30, 0, 0, 5), // Load the type,
        new(0x15, 1, 0, 4), // which is 4 in a piece of the log.
        new(0x06, 0, 0, 0), // Reports.
        new(0x06, 0, 0, 2), // Traces.
    ];

    private readonly List<Socket> sockets = [];

    /// <exception cref="SocketException">Another program has the port.</exception>
    public AgentSockets(IPEndPoint address)
    {
        try
        {
            for (var count = 0; count < 3; count++)
            {
                var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
                sockets.Add(socket);
                socket.SetRawSocketOption(SocketLevel, ReusePort, BitConverter.GetBytes(1));
                socket.SetRawSocketOption(IpLevel, FreeBind, BitConverter.GetBytes(1));
                Enlarge(socket, count == 2 ? TraceBufferBytes : BufferBytes);
                socket.Bind(address);
            }

            // The first call turns timestamps on.
            _ = AgeOfLast(Heartbeats);
            fixed (Instruction* code = Steering)
            {
                var program = new Program((ushort)Steering.Length, (nint)code);
                Reports.SetRawSocketOption(SocketLevel, AttachSteering, MemoryMarshal.AsBytes([program]));
            }
        }
        catch (SocketException)
        {
            Dispose();
            throw;
        }
    }

    public Socket Reports => sockets[0];

    public Socket Heartbeats => sockets[1];

    public Socket Traces => sockets[2];

    /// <summary>How many heartbeats the kernel has dropped because their buffer was full.</summary>
    public uint HeartbeatsDropped
    {
        get
        {
            Span<uint> info = stackalloc uint[DropsInMemoryInfo + 1];
            Heartbeats.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(info));
            return info[DropsInMemoryInfo];
        }
    }

    /// <summary>Since the datagram that was read last arrived, by the wall clock; zero: not known.</summary>
    public static TimeSpan AgeOfLast(Socket socket)
    {
        Span<long> time = stackalloc long[2];
        return ioctl(socket.SafeHandle, GetTimestamp, time) == 0
            ? DateTime.UtcNow - DateTime.UnixEpoch.AddSeconds(time[0]).AddTicks(time[1] / TimeSpan.NanosecondsPerTick)
            : TimeSpan.Zero;
    }

    public void Dispose() => sockets.ForEach(static socket => socket.Dispose());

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

    [LibraryImport("libc")]
    private static partial int ioctl(SafeHandle socket, nuint request, Span<long> time);

    // struct sock_filter and struct sock_fprog.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte IfTrue, byte IfFalse, uint Operand);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Program(ushort Length, nint Instructions);
}
