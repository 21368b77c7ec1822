using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ClusterRas.Node.Sources;

/// <summary>The process at the other end of a Unix socket, according to the kernel.</summary>
/// <param name="Process">0 if it is outside rasd's PID namespace.</param>
internal readonly unsafe partial record struct PeerIdentity(int Process)
{
    private const int SocketLevel = 1;
    private const int PassCredentials = 16;
    private const int PeerCredentials = 17;
    private const int CredentialsMessage = 2;
    private const int DontWait = 0x40;

    public static PeerIdentity Of(Socket connection)
    {
        Span<byte> credentials = stackalloc byte[12];
        connection.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return new(BitConverter.ToInt32(credentials));
    }

    /// <summary>Has the kernel attach the sender to each datagram.</summary>
    public static void Enable(Socket socket) =>
        socket.SetRawSocketOption(SocketLevel, PassCredentials, BitConverter.GetBytes(1));

    /// <summary>Takes one datagram without waiting. A longer one is cut to the buffer.</summary>
    /// <returns>Its length, or -1.</returns>
    public static int Receive(Socket socket, byte[] buffer, out PeerIdentity sender)
    {
        fixed (byte* bytes = buffer)
        {
            // A cmsghdr and a ucred. There is no room for passed descriptors, so the kernel closes those.
            var control = stackalloc int[8];
            var iovec = stackalloc nint[] { (nint)bytes, buffer.Length };
            var msghdr = stackalloc nint[] { 0, 0, (nint)iovec, 1, (nint)control, 8 * sizeof(int), 0 };
            var length = (int)recvmsg(socket.SafeHandle, msghdr, DontWait);
            sender = new(length >= 0 && msghdr[5] > 0 && control[3] == CredentialsMessage ? control[4] : -1);
            return length;
        }
    }

    [LibraryImport("libc")]
    private static partial nint recvmsg(SafeSocketHandle socket, nint* message, int flags);
}
