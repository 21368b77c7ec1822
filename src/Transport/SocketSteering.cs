using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ClusterRas.Transport;

/// <summary>Lets Linux sort the datagrams of one UDP port into several sockets, by their content.</summary>
public static class SocketSteering
{
    private const int SocketLevel = 1;
    private const int ReusePort = 15;
    private const int AttachProgram = 51;

    /// <summary>Lets the socket share its port. Call it before binding.</summary>
    public static void Share(Socket socket) =>
        socket.SetRawSocketOption(SocketLevel, ReusePort, BitConverter.GetBytes(1));

    /// <summary>Sets the program for all sockets that share the port with this one.</summary>
    /// <param name="code">Classic BPF over the UDP payload. It returns the index of a socket, in the order in which they were bound.</param>
    public static void Attach(Socket socket, ReadOnlySpan<BpfInstruction> code)
    {
        var pinned = GC.AllocateArray<BpfInstruction>(code.Length, pinned: true);
        code.CopyTo(pinned);
        var program = new Program((ushort)code.Length, Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0));
        socket.SetRawSocketOption(SocketLevel, AttachProgram, MemoryMarshal.AsBytes([program]));
        GC.KeepAlive(pinned);
    }

    // struct sock_fprog.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Program(ushort Length, nint Instructions);
}

/// <summary>Linux's <c>struct sock_filter</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct BpfInstruction(ushort Code, byte IfTrue, byte IfFalse, uint Operand);
