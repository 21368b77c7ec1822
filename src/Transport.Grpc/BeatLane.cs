using System.Net;
using System.Security.Cryptography;
using ClusterRas.Codec;
using ClusterRas.Protocol;
using ClusterRas.Wire.V1;
using Frame = ClusterRas.Protocol.Frame;

namespace ClusterRas.Transport.Grpc;

/// <summary>
/// Sends a link's beats and heartbeats as UDP datagrams. Each costs one system call, whereas the gRPC stream wakes four threads.
/// </summary>
/// <remarks>
/// The two ends exchange keys on the stream. Datagrams are used only while the peer confirms that it receives ours. Until then, messages
/// take the stream and empty datagrams probe the path, so the link still works where UDP is blocked.
/// </remarks>
internal sealed class BeatLane(GrpcTransportOptions options, Fabric.NodeId node)
{
    /// <summary>After this time, a frame written to the stream has either arrived or made the link suspect.</summary>
    private static readonly TimeSpan QuietAfter = TimeSpan.FromMilliseconds(50);

    private readonly Lock gate = new();
    private readonly SmallTalk talk = new(QuietAfter);
    private HeartbeatSocket? socket;
    private SocketAddress? peer;
    private ulong peerKey;
    private Instant? heardAt;
    private Instant? provenAt;
    private Instant? doubtedAt;

    /// <summary>The key that the peer must put in its datagrams. It is never 0.</summary>
    public ulong Key { get; } = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    /// <summary>Whether the peer has recently confirmed that it receives our datagrams.</summary>
    public bool IsProven
    {
        get
        {
            lock (gate)
            {
                return IsProvenAt(options.Clock());
            }
        }
    }

    /// <summary>Resets the lane when the peer sends its key on the link's newest connection.</summary>
    /// <param name="key">0 if the peer accepts no datagrams.</param>
    /// <param name="at">The peer's address; null if it is not resolved.</param>
    public void Begin(HeartbeatSocket? through, IPEndPoint? at, ulong key)
    {
        lock (gate)
        {
            (socket, peer, peerKey) = (through, at?.Serialize(), key);
            (heardAt, provenAt) = (null, null);
        }
    }

    /// <summary>
    /// Falls back to the stream because the link is suspect, for long enough that any earlier confirmation from the peer has expired. No
    /// probes are sent meanwhile, because the rail may be overloaded.
    /// </summary>
    public void Doubt()
    {
        lock (gate)
        {
            doubtedAt = options.Clock();
        }
    }

    /// <summary>
    /// Sends the frame as a datagram if it is eligible and the path is confirmed. Call this for every frame of the link, in order.
    /// </summary>
    public bool TrySend(Frame frame)
    {
        var now = options.Clock();
        HeartbeatSocket through;
        SocketAddress to;
        Beat beat;
        bool isProven;
        lock (gate)
        {
            var mayFly = talk.MayFly(frame, now);
            if (!mayFly || socket is null || peer is null || peerKey == 0 || IsRecent(doubtedAt, now))
            {
                return false;
            }

            isProven = IsProvenAt(now);
            if (!isProven && frame.Message is not Message.Heartbeat)
            {
                return false;
            }

            (through, to) = (socket, peer);
            beat = new Beat
            {
                Key = peerKey,
                SpeakerKey = Key,
                IsHeard = IsRecent(heardAt, now),
            };
        }

        if (isProven)
        {
            beat.Frame = FrameCodec.ToWire(frame, now);
        }

        return through.TrySend(node, to, beat) && isProven;
    }

    /// <summary>Sends the frame as an encrypted datagram, if the path is confirmed and the frame fits.</summary>
    public bool TrySendUrgent(Frame frame, FrameCipher cipher, Instant now)
    {
        HeartbeatSocket through;
        SocketAddress to;
        ulong key;
        lock (gate)
        {
            if (socket is null || peer is null || !IsProvenAt(now))
            {
                return false;
            }

            (through, to, key) = (socket, peer, peerKey);
        }

        return through.TrySendUrgent(node, to, key, FrameCodec.Encode(frame, now), cipher);
    }

    /// <summary>Records a datagram that carries this lane's key.</summary>
    /// <returns>False if it is not from the process at the other end of the stream.</returns>
    public bool TryNote(Beat beat)
    {
        var now = options.Clock();
        lock (gate)
        {
            if (beat.SpeakerKey != peerKey)
            {
                return false;
            }

            heardAt = now;
            provenAt = beat.IsHeard ? now : null;
            return true;
        }
    }

    private bool IsProvenAt(Instant now) => IsRecent(provenAt, now) && !IsRecent(doubtedAt, now);

    private bool IsRecent(Instant? at, Instant now) => at is { } known && now - known <= options.BeatHeardFor;
}
