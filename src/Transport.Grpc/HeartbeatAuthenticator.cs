using ClusterRas.Fabric;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>Authenticates the UDP heartbeats of one DIE: a marker byte, the sender's node id, the heartbeat, and a <see cref="PacketAuthenticator"/> trailer.</summary>
internal sealed class HeartbeatAuthenticator(PacketKeys keys, Die die, ILogger log)
{
    public const int HeaderBytes = 2;
    public const int OverheadBytes = HeaderBytes + PacketAuthenticator.TrailerBytes;

    // No protobuf message starts with it, so a node without TLS drops these, and that pair's heartbeats stay on TCP.
    private const byte Marker = 1;

    private readonly PacketAuthenticator[] peers =
    [
        .. Enumerable
            .Range(0, Limits.NodeCountMax)
            .Select(node => keys.For(new LinkId(new NodeId(node), die, TransportKind.Grpc))),
    ];
    private long forged;

    /// <summary>Fills in the header and trailer around the heartbeat.</summary>
    public void Sign(NodeId to, Span<byte> datagram, byte marker = Marker)
    {
        datagram[0] = marker;
        datagram[1] = (byte)keys.Self.Value;
        peers[to.Value].Sign(datagram, datagram.Length - PacketAuthenticator.TrailerBytes);
    }

    /// <summary>Whether the datagram is authentic and new. For one thread.</summary>
    public bool Verify(ReadOnlySpan<byte> datagram)
    {
        if (
            datagram.Length < OverheadBytes
            || datagram[0] is not (Marker or HeartbeatSocket.UrgentMarker)
            || datagram[1] >= peers.Length
        )
        {
            return false;
        }

        var result = peers[datagram[1]].Verify(datagram);
        if (result == PacketCheck.Forged && long.IsPow2(++forged))
        {
            log.HeartbeatForged(die.Value, forged);
        }

        return result == PacketCheck.Accepted;
    }
}
