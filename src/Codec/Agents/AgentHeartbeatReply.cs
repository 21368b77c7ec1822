using ClusterRas.Fabric;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Codec;

/// <summary>A server's reply to an <see cref="AgentHeartbeat"/>, signed with the same key.</summary>
/// <param name="Sequence">Of the heartbeat that it answers.</param>
/// <param name="Master">Null: the server knows of none.</param>
/// <param name="Revision">Changes with the topology and the cluster key. When the master's differs from that of the agent's last join, the agent joins again.</param>
public readonly record struct AgentHeartbeatReply(
    NodeId Server,
    Die Rail,
    ulong Sequence,
    NodeId? Master,
    uint Revision
)
{
    private const byte NoMaster = 0xff;

    private static ReadOnlySpan<byte> Magic => "RAR\u0001"u8;

    /// <summary>The server asks the agent to run the doctor and send it the results.</summary>
    public bool WantsReadiness { get; init; }

    /// <summary>The fingerprint of the server's TLS certificate; 0: it does not say.</summary>
    public UInt128 Certificate { get; init; }

    /// <summary>The server asks the agent to print its console marker.</summary>
    public bool WantsMarker { get; init; }

    /// <summary>The server asks the agent for its digests and checks.</summary>
    public bool WantsConfiguration { get; init; }

    /// <summary>The server has received this boot's test line over netconsole.</summary>
    public bool HearsNetconsole { get; init; }

    /// <summary>Null: it is malformed, or not signed with this key.</summary>
    public static AgentHeartbeatReply? Read(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> key) =>
        bytes.Length == AgentHeartbeat.Length && bytes.StartsWith(Magic) && AgentHeartbeat.IsSigned(bytes, key)
            ? new(
                new NodeId(bytes[4]),
                new Die(bytes[5] & 1),
                ReadUInt64BigEndian(bytes[28..]),
                bytes[6] == NoMaster ? null : new NodeId(bytes[6]),
                ReadUInt32BigEndian(bytes[8..])
            )
            {
                WantsReadiness = (bytes[7] & 1) != 0,
                Certificate = ReadUInt128BigEndian(bytes[12..]),
                WantsMarker = (bytes[7] & 0x80) != 0,
                WantsConfiguration = (bytes[7] & 4) != 0,
                HearsNetconsole = (bytes[7] & 8) != 0,
            }
            : null;

    /// <summary>Writes and signs <see cref="AgentHeartbeat.Length"/> bytes.</summary>
    public void Write(Span<byte> bytes, ReadOnlySpan<byte> key)
    {
        bytes[..AgentHeartbeat.SignedLength].Clear();
        Magic.CopyTo(bytes);
        (bytes[4], bytes[5], bytes[6]) = ((byte)Server.Value, (byte)Rail.Value, (byte?)Master?.Value ?? NoMaster);
        bytes[7] = (byte)((WantsReadiness ? 1 : 0) | (WantsMarker ? 0x80 : 0));
        bytes[7] |= (byte)((WantsConfiguration ? 4 : 0) | (HearsNetconsole ? 8 : 0));
        WriteUInt32BigEndian(bytes[8..], Revision);
        WriteUInt128BigEndian(bytes[12..], Certificate);
        WriteUInt64BigEndian(bytes[28..], Sequence);
        AgentHeartbeat.Sign(bytes, key);
    }
}
