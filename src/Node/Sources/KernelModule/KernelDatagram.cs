using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>What a kernel and a witness exchange. Type 4 is a <see cref="LogPiece"/>.</summary>
internal enum DatagramType
{
    /// <summary>The kernel reports an event.</summary>
    Report = 1,

    /// <summary>The witness says that the cluster has committed it.</summary>
    Ack = 2,

    /// <summary>The kernel confirms that it has an ack and continues.</summary>
    Receipt = 3,

    /// <summary>The kernel tests the path of a report.</summary>
    Probe = 5,

    /// <summary>The witness would have taken that report.</summary>
    ProbeAnswer = 6,
}

/// <summary>Identifies a panic or reboot across all its datagrams and witnesses.</summary>
internal readonly record struct KernelEventId(NodeId Node, BootIdentity Boot, EventKind Kind, UInt128 Nonce)
{
    /// <summary>The nonce of its reports. An agent's includes its id, so that no agent can choose the report id of another node.</summary>
    public UInt128 ReportNonce =>
        Node.IsAgent ? ((UInt128)(uint)Node.Value << 96) | (Nonce & (UInt128.MaxValue >> 32)) : Nonce;

    /// <summary>A kernel could have sent it.</summary>
    public bool IsInRange =>
        Kind is EventKind.Panic or EventKind.KernelReboot
        && Boot.Counter <= BootIdentity.CounterMax
        && Boot.Id != default;
}

/// <summary>A datagram of the kernel module. The layout is in docs/internals/kernel-module.md; the other side is native/kmod/wire.c.</summary>
/// <param name="Witness">The node that it is sent to, or that sends the ack.</param>
/// <param name="Sequence">Counts the kernel's datagrams for this event.</param>
/// <param name="Waits">The kernel waits for an ack.</param>
internal sealed record KernelDatagram(
    DatagramType Type,
    KernelEventId Event,
    NodeId Witness,
    int Sequence,
    bool Waits,
    int WindowMs,
    int RemainingMs,
    string Message
)
{
    /// <summary>No kernel sends this many datagrams for one event.</summary>
    public const int SequenceMax = 1024;

    private const int HeaderLength = 72;
    private const int MessageLengthMax = 256;
    private const int MacLength = HMACSHA256.HashSizeInBytes;

    /// <summary>In an ack: the incident, for the kernel's console.</summary>
    public long Incident { get; init; }

    /// <summary>The crash-kernel notifier sent it, not the module.</summary>
    public bool IsFromCrashKernel { get; init; }

    /// <summary>In an ack: the witness has the kernel's whole log. Otherwise the kernel sends it again. The module of 0.5.0 ignores this.</summary>
    public bool HasLog { get; init; }

    /// <summary>Why the kernel does not wait.</summary>
    public NoWaitReason Reason { get; init; }

    private static ReadOnlySpan<byte> MagicAndVersion => "\0RAS\u0001"u8;

    /// <summary>Reads a datagram without checking its signature; null: it is malformed.</summary>
    public static KernelDatagram? Parse(ReadOnlySpan<byte> bytes)
    {
        if (!TryReadBody(bytes, out var message) || message.Length > MessageLengthMax)
        {
            return null;
        }

        var datagram = new KernelDatagram(
            (DatagramType)bytes[5],
            ReadEvent(bytes),
            ReadWitness(bytes),
            Sequence: ReadInt32BigEndian(bytes[52..]),
            Waits: (bytes[7] & 1) != 0,
            WindowMs: ReadInt32BigEndian(bytes[56..]),
            RemainingMs: ReadInt32BigEndian(bytes[60..]),
            Encoding.UTF8.GetString(message).Trim()
        )
        {
            Incident = ReadInt64BigEndian(bytes[64..]),
            IsFromCrashKernel = (bytes[7] & 2) != 0,
            HasLog = (bytes[7] & 4) != 0,
            Reason = (NoWaitReason)(bytes[7] >> 4),
        };
        return datagram.IsInRange() ? datagram : null;
    }

    /// <summary>What lies between the header and the signature; false: no datagram of this version.</summary>
    public static bool TryReadBody(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> body)
    {
        var isFramed = bytes.Length >= HeaderLength + MacLength && bytes.StartsWith(MagicAndVersion);
        body = isFramed ? bytes[HeaderLength..^MacLength] : [];
        return isFramed && body.Length == ReadUInt16BigEndian(bytes[50..]);
    }

    /// <summary>Reads the event from the header that all types share.</summary>
    public static KernelEventId ReadEvent(ReadOnlySpan<byte> header) =>
        new(
            new NodeId(ReadInt32BigEndian(header[8..])),
            new BootIdentity(new BootId(ReadUInt128BigEndian(header[16..])), ReadUInt16BigEndian(header[48..])),
            (EventKind)header[6],
            ReadUInt128BigEndian(header[32..])
        );

    /// <summary>Reads the witness from that header.</summary>
    public static NodeId ReadWitness(ReadOnlySpan<byte> header) => new(ReadInt32BigEndian(header[12..]));

    /// <summary>Checks the signature of bytes that <see cref="TryReadBody"/> accepts.</summary>
    public static bool IsSigned(ReadOnlySpan<byte> bytes, byte[] bootKey) =>
        CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(bootKey, bytes[..^MacLength]), bytes[^MacLength..]);

    /// <summary>The same, with an HMAC of the boot key that can be used again.</summary>
    public static bool IsSigned(ReadOnlySpan<byte> bytes, IncrementalHash hmac)
    {
        Span<byte> mac = stackalloc byte[MacLength];
        hmac.AppendData(bytes[..^MacLength]);
        hmac.GetHashAndReset(mac);
        return CryptographicOperations.FixedTimeEquals(mac, bytes[^MacLength..]);
    }

    /// <summary>The ack of this report.</summary>
    public KernelDatagram ToAck(long incident, bool hasLog = false) =>
        this with
        {
            Type = DatagramType.Ack,
            Message = "",
            Incident = incident,
            HasLog = hasLog,
        };

    /// <summary>The bytes to send.</summary>
    public byte[] Sign(byte[] bootKey)
    {
        var message = Encoding.UTF8.GetBytes(Message);
        var result = new byte[HeaderLength + message.Length + MacLength];
        var bytes = result.AsSpan();
        MagicAndVersion.CopyTo(bytes);
        (bytes[5], bytes[6], bytes[7]) = (
            (byte)Type,
            (byte)Event.Kind,
            (byte)((Waits ? 1 : 0) | (IsFromCrashKernel ? 2 : 0) | (HasLog ? 4 : 0) | ((int)Reason << 4))
        );
        WriteInt32BigEndian(bytes[8..], Event.Node.Value);
        WriteInt32BigEndian(bytes[12..], Witness.Value);
        WriteUInt128BigEndian(bytes[16..], Event.Boot.Id.Value);
        WriteUInt128BigEndian(bytes[32..], Event.Nonce);
        WriteUInt16BigEndian(bytes[48..], (ushort)Event.Boot.Counter);
        WriteUInt16BigEndian(bytes[50..], (ushort)message.Length);
        WriteInt32BigEndian(bytes[52..], Sequence);
        WriteInt32BigEndian(bytes[56..], WindowMs);
        WriteInt32BigEndian(bytes[60..], RemainingMs);
        WriteInt64BigEndian(bytes[64..], Incident);
        message.CopyTo(bytes[HeaderLength..]);
        HMACSHA256.HashData(bootKey, bytes[..^MacLength], bytes[^MacLength..]);
        return result;
    }

    private bool IsInRange() =>
        Enum.IsDefined(Type)
        && Event.IsInRange
        && Sequence is >= 0 and < SequenceMax
        && WindowMs <= Limits.WindowMsMax
        && RemainingMs >= 0
        && RemainingMs <= WindowMs;
}
