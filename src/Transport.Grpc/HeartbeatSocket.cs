using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterRas.Codec;
using ClusterRas.Wire.V1;
using Google.Protobuf;

namespace ClusterRas.Transport.Grpc;

/// <summary>Takes an encrypted frame, and the key of its link's <see cref="BeatLane"/>.</summary>
internal delegate void UrgentFrameReceiver(ulong key, ReadOnlySpan<byte> bytes);

/// <summary>The UDP sockets for one rail's heartbeats and urgent frames. They are optional, because both fall back to the gRPC streams.</summary>
internal sealed partial class HeartbeatSocket : IDisposable
{
    /// <summary>Fits the minimum IPv6 MTU, so that no datagram is fragmented.</summary>
    public const int BytesMax = 1200;

    /// <summary>The first byte of a datagram with an encrypted frame. A second byte, the lane's key and the frame follow.</summary>
    public const byte UrgentMarker = 2;

    // In a flood the socket never runs empty. Without a limit, the heartbeats already read and the other rail's socket would starve.
    private const int TakenAtOnceMax = 1024;

    private const int DontWait = 0x40;

    private static readonly MessageParser<Beat> Parser = Beat.Parser.WithDiscardUnknownFields(true);

    private static readonly BpfInstruction[] Steering =
    [
        new(0x30, 0, 0, 0), // Load byte 0,
        new(0x15, 3, 0, UrgentMarker), // which marks an urgent frame,
        new(0x15, 0, 3, 0), // or is zero in a kernel's datagram.
        new(0x30, 0, 0, 5), // Load its type,
        new(0x15, 1, 0, 4), // which is 4 in a piece of the log.
        new(0x06, 0, 0, 1), // Urgent.
        new(0x06, 0, 0, 0), // The rest.
    ];

    // A separate socket, so that senders are never held up by the reader or by a full buffer.
    private readonly Socket outgoing;

    private readonly SocketAddress sender;

    private HeartbeatSocket(Socket incoming, Socket? urgent, Socket outgoing) =>
        (Incoming, Urgent, this.outgoing, sender) = (incoming, urgent, outgoing, new(incoming.AddressFamily));

    public Socket Incoming { get; }

    /// <summary>Shares the port, and gets urgent frames and kernels' reports. Null if the kernel cannot sort datagrams.</summary>
    public Socket? Urgent { get; }

    /// <summary>Null: heartbeats are not authenticated.</summary>
    public HeartbeatAuthenticator? Authenticator { get; set; }

    private int TrailerBytes => Authenticator is null ? 0 : PacketAuthenticator.TrailerBytes;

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
            SocketSteering.Share(incoming);
            incoming.BindEarly(at);
            outgoing.BindEarly(new IPEndPoint(at.Address, 0));
            socket = new HeartbeatSocket(incoming, OpenUrgent(incoming, at), outgoing);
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
        return TrySend(bytes, to);
    }

    /// <summary>Encrypts an encoded frame and sends it, like <see cref="TrySend(Fabric.NodeId, SocketAddress, Beat)"/>.</summary>
    public bool TrySendUrgent(Fabric.NodeId node, SocketAddress to, ulong key, byte[] frame, FrameCipher cipher)
    {
        var length = HeartbeatAuthenticator.HeaderBytes + sizeof(ulong) + frame.Length + FrameCipher.OverheadBytes;
        if (length + TrailerBytes > BytesMax)
        {
            return false;
        }

        Span<byte> bytes = stackalloc byte[length + TrailerBytes];
        var payload = bytes[HeartbeatAuthenticator.HeaderBytes..length];
        bytes[0] = UrgentMarker;
        BinaryPrimitives.WriteUInt64LittleEndian(payload, key);
        if (!cipher.TrySeal(frame, payload[sizeof(ulong)..]))
        {
            return false;
        }

        Authenticator?.Sign(node, bytes, UrgentMarker);
        return TrySend(bytes, to);
    }

    /// <summary>Reads the queued datagrams without blocking, and drops invalid ones.</summary>
    /// <param name="from"><see cref="Incoming"/> or <see cref="Urgent"/>.</param>
    /// <param name="buffer">Room for <see cref="BytesMax"/>.</param>
    /// <exception cref="ObjectDisposedException">The socket is closed.</exception>
    public void TakeAll(
        Socket from,
        byte[] buffer,
        List<Beat> beats,
        UrgentFrameReceiver frames,
        KernelDatagramReceiver? kernels
    )
    {
        for (var count = 0; count < TakenAtOnceMax; count++)
        {
            var length = Receive(from, buffer);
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
                Take(buffer.AsSpan(0, length), beats, frames);
            }
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        Incoming.Dispose();
        Urgent?.Dispose();
        outgoing.Dispose();
    }

    private static Socket? OpenUrgent(Socket incoming, IPEndPoint at)
    {
        var urgent = new Socket(at.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            SocketSteering.Attach(incoming, Steering);
            SocketSteering.Share(urgent);
            urgent.BindEarly(at);
            return urgent;
        }
        catch (SocketException)
        {
            urgent.Dispose();
            return null;
        }
    }

    private bool TrySend(ReadOnlySpan<byte> bytes, SocketAddress to)
    {
        try
        {
            return outgoing.SendTo(bytes, SocketFlags.None, to) == bytes.Length;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private Span<byte> Payload(Span<byte> datagram) =>
        Authenticator is null
            ? datagram
            : datagram[HeartbeatAuthenticator.HeaderBytes..^PacketAuthenticator.TrailerBytes];

    // Socket.ReceiveFrom throws when nothing is waiting, which is how every batch ends.
    private int Receive(Socket from, byte[] buffer)
    {
        var senderLength = sender.Size;
        return (int)recvfrom(
            from.SafeHandle,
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

    private void Take(Span<byte> datagram, List<Beat> beats, UrgentFrameReceiver frames)
    {
        if (datagram[..^TrailerBytes] is [UrgentMarker, _, .. var payload])
        {
            if (payload.Length >= sizeof(ulong) + FrameCipher.OverheadBytes)
            {
                frames(BinaryPrimitives.ReadUInt64LittleEndian(payload), payload[sizeof(ulong)..]);
            }
        }
        else if (ProtoBytes.TryParse(Parser, Payload(datagram), out var beat, out _))
        {
            beats.Add(beat);
        }
    }
}
