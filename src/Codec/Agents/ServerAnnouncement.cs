using System.Net;
using ClusterRas.Fabric;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Codec;

/// <summary>Tells an agent that runs, but is not heard, where a server is. It is signed like an <see cref="AgentHeartbeat"/>.</summary>
/// <remarks>It is only a hint, because the agent verifies every server by TLS. So a replay does no harm.</remarks>
/// <param name="Address">The server's gRPC listener.</param>
public readonly record struct ServerAnnouncement(NodeId Server, IPEndPoint Address)
{
    private static ReadOnlySpan<byte> Magic => "RAA\u0001"u8;

    /// <summary>Null: it is malformed, or not signed with this key.</summary>
    public static ServerAnnouncement? Read(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> key)
    {
        if (bytes.Length != AgentHeartbeat.Length || !bytes.StartsWith(Magic) || !AgentHeartbeat.IsSigned(bytes, key))
        {
            return null;
        }

        var ip = new IPAddress(bytes[12..28]);
        ip = ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip;
        return new(new NodeId(bytes[4]), new IPEndPoint(ip, ReadUInt16BigEndian(bytes[6..])));
    }

    /// <summary>Writes and signs <see cref="AgentHeartbeat.Length"/> bytes.</summary>
    public void Write(Span<byte> bytes, ReadOnlySpan<byte> key)
    {
        bytes[..AgentHeartbeat.SignedLength].Clear();
        Magic.CopyTo(bytes);
        bytes[4] = (byte)Server.Value;
        WriteUInt16BigEndian(bytes[6..], (ushort)Address.Port);
        Address.Address.MapToIPv6().GetAddressBytes().CopyTo(bytes[12..]);
        AgentHeartbeat.Sign(bytes, key);
    }
}
