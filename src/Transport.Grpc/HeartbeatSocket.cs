using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterRas.Codec;
using ClusterRas.Wire.V1;
using Google.Protobuf;

namespace ClusterRas.Transport.Grpc;

/// <summary>The UDP sockets for one rail's heartbeats. They are optional, because heartbeats fall back to the gRPC streams.</summary>
internal sealed partial class HeartbeatSocket : IDisposable
{
    /// <summary>Fits the minimum IPv6 MTU, so that no datagram is fragmented.</summary>
    public const int BytesMax = 1200;

    // In a flood the socket never runs empty. Without a limit, the heartbeats already read and the other rail's socket would starve.
    private const int TakenAtOnceMax = 1024;

    private const int DontWait = 0x40;

    private static readonly MessageParser<Beat> Parser = Beat.Parser.WithDiscardUnknownFields(true);

    // A separate socket, so that senders are never held up by the reader or by a full buffer.
    private readonly Socket outgoing;

    private readonly SocketAddress sender;

    private HeartbeatSocket(Socket incoming, Socket outgoing) =>
        (Incoming, this.outgoing, sender) = (incoming, outgoing, new SocketAddress(incoming.AddressFamily));

    public Socket Incoming { get; }

    /// <summary>Null: heartbeats are not authenticated.</summary>
    public HeartbeatAuthenticator? Authenticator { get; set; }

    /// <summary>Binds the sockets. The kernel queues incoming datagrams from then on.</summary>
    public static bool TryOpen(
        IPEndPoint at,
        [NotNullWhen(true)] out HeartbeatSocket? socket,
        [NotNullWhen(false)] out string? reason
    )
    {
        (socket, reason) = (null, null);
        var incoming = new Socket(at.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        var outgoing = new Socket(at.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            // Panicked kernels send their logs in bursts. Linux caps this at net.core.rmem_max.
            incoming.ReceiveBufferSize = 1 << 20;
            incoming.BindEarly(at);
            outgoing.BindEarly(new IPEndPoint(at.Address, 0));
            socket = new HeartbeatSocket(incoming, outgoing);
            return true;
        }
        catch (SocketException e)
        {
            incoming.Dispose();
            outgoing.Dispose();
            reason = e.Message;
            return false;
        }
    }

    /// <summary>Sends a datagram. Thread-safe, and neither blocks nor throws.</summary>
    /// <returns>False if it is too long or could not be sent.</returns>
    public bool TrySend(Fabric.NodeId node, SocketAddress to, Beat beat)
    {
        var length = beat.CalculateSize() + (Authenticator is null ? 0 : HeartbeatAuthenticator.OverheadBytes);
        if (length > BytesMax)
        {
            return false;
        }

        Span<byte> bytes = stackalloc byte[length];
        beat.WriteTo(Payload(bytes));
        Authenticator?.Sign(node, bytes);
        try
        {
            return outgoing.SendTo(bytes, SocketFlags.None, to) == length;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Reads the queued datagrams without blocking, and drops invalid ones.</summary>
    /// <param name="buffer">Room for <see cref="BytesMax"/>.</param>
    /// <exception cref="ObjectDisposedException">The socket is closed.</exception>
    public void TakeAll(byte[] buffer, List<Beat> beats, KernelDatagramReceiver? kernels)
    {
        for (var count = 0; count < TakenAtOnceMax; count++)
        {
            var length = Receive(buffer);
            if (length < 0)
            {
                // The socket is empty or has an error. Either way it is read again for the next batch.
                return;
            }

            if (length > 0 && buffer[0] == 0)
            {
                kernels?.Invoke(buffer.AsSpan(0, length), ReplyTo(new IPEndPoint(0, 0).Create(sender)));
            }
            else if (Authenticator?.Verify(buffer.AsSpan(0, length)) ?? true)
            {
                Take(Payload(buffer.AsSpan(0, length)), beats);
            }
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        Incoming.Dispose();
        outgoing.Dispose();
    }

    private Span<byte> Payload(Span<byte> datagram) =>
        Authenticator is null
            ? datagram
            : datagram[HeartbeatAuthenticator.HeaderBytes..^PacketAuthenticator.TrailerBytes];

    // Socket.ReceiveFrom throws when nothing is waiting, which is how every batch ends.
    private int Receive(byte[] buffer)
    {
        var senderLength = sender.Size;
        return (int)recvfrom(
            Incoming.SafeHandle,
            buffer,
            (nuint)buffer.Length,
            DontWait,
            sender.Buffer.Span,
            ref senderLength
        );
    }

    // From the port that the kernel wrote to, so that stateful firewalls pass the reply.
    private Action<byte[]> ReplyTo(EndPoint kernel) =>
        reply =>
        {
            try
            {
                Incoming.SendTo(reply, kernel);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // Like a datagram lost on the way: the caller resends.
            }
        };

    [LibraryImport("libc")]
    private static partial nint recvfrom(
        SafeHandle socket,
        Span<byte> buffer,
        nuint length,
        int flags,
        Span<byte> sender,
        ref int senderLength
    );

    private static void Take(ReadOnlySpan<byte> bytes, List<Beat> beats)
    {
        if (ProtoBytes.TryParse(Parser, bytes, out var beat, out _))
        {
            beats.Add(beat);
        }
    }
}
