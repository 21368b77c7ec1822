using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Codec;

/// <summary>An agent's heartbeat datagram. docs/internals/formats.md has the layout.</summary>
/// <param name="Server">The receiver, so that a heartbeat cannot be replayed to another server.</param>
/// <param name="Sequence">Grows throughout the boot, also across restarts of the agent.</param>
/// <param name="WantsReply">The server is to send an <see cref="AgentHeartbeatReply"/>.</param>
public readonly record struct AgentHeartbeat(
    NodeId Node,
    BootId Boot,
    NodeId Server,
    Die Rail,
    ulong Sequence,
    PanicReportingState PanicReporting,
    bool WantsReply
)
{
    /// <summary>The size of a heartbeat and of a reply, so that a reply amplifies nothing.</summary>
    public const int Length = SignedLength + MacLength;

    internal const int SignedLength = 36;

    private const int MacLength = 16;
    private const byte NewConfigurationBit = 0x80;
    private const byte StateBits = 0x0f;

    // Kernel datagrams begin with a zero.
    private static ReadOnlySpan<byte> Magic => "RAH\u0001"u8;

    /// <summary>What the agent has found wrong with itself.</summary>
    public AgentFaults Faults { get; init; }

    /// <summary>What the agent has besides the module.</summary>
    public CapturePaths CapturePaths { get; init; }

    /// <summary>The agent has not sent this server the latest report of its configuration.</summary>
    public bool HasNewConfiguration { get; init; }

    /// <summary>Reads a heartbeat without checking its signature; null: it is malformed.</summary>
    public static AgentHeartbeat? Parse(ReadOnlySpan<byte> bytes) =>
        bytes.Length == Length
        && bytes.StartsWith(Magic)
        && bytes[4] < Limits.NodeCountMax
        && bytes[5] < Limits.DieCountMax
        && new NodeId(ReadInt32BigEndian(bytes[8..])) is { IsAgent: true } node
            ? new(
                node,
                new BootId(ReadUInt128BigEndian(bytes[12..])),
                new NodeId(bytes[4]),
                new Die(bytes[5]),
                ReadUInt64BigEndian(bytes[28..]),
                StateOf(bytes[6] & StateBits),
                (bytes[7] & 1) != 0
            )
            {
                Faults = (AgentFaults)((bytes[7] & ~NewConfigurationBit) >> 1),
                CapturePaths = (CapturePaths)(bytes[6] >> 4),
                HasNewConfiguration = (bytes[7] & NewConfigurationBit) != 0,
            }
            : null;

    /// <summary>Whether a heartbeat or reply of <see cref="Length"/> bytes was signed with this key.</summary>
    public static bool IsSigned(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> key)
    {
        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, bytes[..SignedLength], mac);
        return CryptographicOperations.FixedTimeEquals(mac[..MacLength], bytes[SignedLength..]);
    }

    /// <summary>Writes and signs <see cref="Length"/> bytes.</summary>
    public void Write(Span<byte> bytes, ReadOnlySpan<byte> key)
    {
        Magic.CopyTo(bytes);
        (bytes[4], bytes[5]) = ((byte)Server.Value, (byte)Rail.Value);
        bytes[6] = (byte)(((int)CapturePaths << 4) | (int)PanicReporting);
        bytes[7] = (byte)(((int)Faults << 1) | (WantsReply ? 1 : 0));
        bytes[7] |= HasNewConfiguration ? NewConfigurationBit : default;
        WriteInt32BigEndian(bytes[8..], Node.Value);
        WriteUInt128BigEndian(bytes[12..], Boot.Value);
        WriteUInt64BigEndian(bytes[28..], Sequence);
        Sign(bytes, key);
    }

    internal static void Sign(Span<byte> bytes, ReadOnlySpan<byte> key)
    {
        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, bytes[..SignedLength], mac);
        mac[..MacLength].CopyTo(bytes[SignedLength..]);
    }

    private static PanicReportingState StateOf(int number) =>
        number <= (int)PanicReportingState.SelfTestFailed ? (PanicReportingState)number : default;
}
