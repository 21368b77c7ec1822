using System.Net;
using System.Security.Cryptography;
using ClusterRas.Codec;
using ClusterRas.Protocol;
using ClusterRas.Wire.V1;
using Frame = ClusterRas.Protocol.Frame;

namespace ClusterRas.Transport.Grpc;

/// <summary>Beats of one link as datagrams, beside its connection: one call of the kernel each, where the stream wakes four threads.</summary>
/// <remarks>
/// Both ends tell each other a key on the stream. A beat leaves as a datagram while the peer says that it gets ours; until then it
/// takes the stream, and an empty datagram asks. So where datagrams do not pass, all is as without them.
/// </remarks>
internal sealed class BeatLane(GrpcTransportOptions options, Fabric.NodeId node)
{
    /// <summary>What was written to a stream so long ago has arrived, or the link is doubted.</summary>
    private static readonly TimeSpan QuietAfter = TimeSpan.FromMilliseconds(50);

    private readonly Lock gate = new();
    private readonly SmallTalk talk = new(QuietAfter);
    private HeartbeatSocket? socket;
    private SocketAddress? peer;
    private ulong peerKey;
    private Instant? heardAt;
    private Instant? provenAt;
    private Instant? doubtedAt;

    /// <summary>What the peer's datagrams begin with; never 0.</summary>
    public ulong Key { get; } = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    /// <summary>The peer gets our datagrams.</summary>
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

    /// <summary>The peer has told its key, on a connection that is the newest now.</summary>
    /// <param name="key">0: it takes no datagrams.</param>
    /// <param name="at">Where it listens; null: not known as a number.</param>
    public void Begin(HeartbeatSocket? through, IPEndPoint? at, ulong key)
    {
        lock (gate)
        {
            (socket, peer, peerKey) = (through, at?.Serialize(), key);
            (heardAt, provenAt) = (null, null);
        }
    }

    /// <summary>The link is doubted: beats take the stream for so long that whatever the peer says then of our datagrams is of later ones.
    /// Nor does a datagram ask meanwhile, since the rail may have too much to carry.</summary>
    public void Doubt()
    {
        lock (gate)
        {
            doubtedAt = options.Clock();
        }
    }

    /// <summary>Sends it as a datagram, if it is a beat and datagrams pass. To be asked for each frame of the link, in order.</summary>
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

    /// <summary>A datagram with this lane's key has come.</summary>
    /// <returns>False: it is not of the process that speaks on the stream.</returns>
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
