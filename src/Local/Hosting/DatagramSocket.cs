using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ClusterRas.Local;

/// <summary>Sends and receives on a UDP socket without waiting or throwing.</summary>
public static partial class DatagramSocket
{
    private const int DontWait = 0x40;

    /// <summary>Reads one datagram without waiting. Socket.ReceiveFrom would throw at the end of every batch.</summary>
    /// <returns>Its length; negative: there is none.</returns>
    public static int Receive(Socket socket, Span<byte> buffer, SocketAddress sender)
    {
        var length = sender.Buffer.Length;
        var received = (int)recvfrom(
            socket.SafeHandle,
            buffer,
            (nuint)buffer.Length,
            DontWait,
            sender.Buffer.Span,
            ref length
        );
        sender.Size = received < 0 ? sender.Size : length;
        return received;
    }

    /// <summary>From any thread. A failure counts as a loss in the network.</summary>
    public static void Send(Socket socket, ReadOnlySpan<byte> datagram, SocketAddress to)
    {
        try
        {
            _ = sendto(socket.SafeHandle, datagram, (nuint)datagram.Length, DontWait, to.Buffer.Span, to.Size);
        }
        catch (ObjectDisposedException)
        {
            // The daemon is stopping.
        }
    }

    [LibraryImport("libc")]
    private static partial nint recvfrom(
        SafeHandle socket,
        Span<byte> buffer,
        nuint length,
        int flags,
        Span<byte> sender,
        ref int senderLength
    );

    [LibraryImport("libc")]
    private static partial nint sendto(
        SafeHandle socket,
        ReadOnlySpan<byte> buffer,
        nuint length,
        int flags,
        ReadOnlySpan<byte> to,
        int toLength
    );
}
