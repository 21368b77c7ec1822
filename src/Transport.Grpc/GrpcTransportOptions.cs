using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>Rhythms and limits of the gRPC transport. The defaults are right for a cluster in one room.</summary>
public sealed record GrpcTransportOptions
{
    /// <summary>Answers and handler starts that were decided longer ago are not sent. Default 500 ms.</summary>
    public TimeSpan FreshFor { get; init; } = new ProtocolOptions().ElectionTimeoutMin;

    /// <summary>For the TCP connection of one attempt. Default 1 s, when the kernel would try again.</summary>
    public TimeSpan ConnectWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>For one whole attempt, with the peer's answer. Default 2 s.</summary>
    public TimeSpan OpenWithin { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Pause after a first failed attempt; the next ones are longer, with jitter. Default 50 ms.</summary>
    public TimeSpan RedialFirst { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Longest pause between two attempts. Default 1 s.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A connection lost sooner counts as a failed attempt: its peer may refuse us. The pause behind it is <see cref="StandInAfter"/> at most. Default 1 s.</summary>
    public TimeSpan Lifetime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>After so long without a connection the higher of two nodes dials too: so late it is told that nobody listens any more. Default 0.5 s.</summary>
    public TimeSpan StandInAfter { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>An older connection ends after so long, even if the newer has carried nothing. Default 2 s.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>An older connection stays while bulk moves on it: until no piece or receipt has come for so long. Default 1 s.</summary>
    public TimeSpan BulkStallsAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Where beats come in as datagrams, die0 first: the same addresses and port numbers as the streams'. Default: nowhere, they take the streams.</summary>
    public ImmutableArray<IPEndPoint> HeartbeatSockets { get; init; } = [];

    /// <summary>The owner of those sockets. Default: the transport, which closes them when it ends.</summary>
    public DatagramSockets? Sockets { get; init; }

    /// <summary>Takes the datagrams that kernels send to the same ports. Default: they are dropped.</summary>
    public KernelDatagramReceiver? KernelDatagrams { get; init; }

    /// <summary>Where one datagram comes others follow, since all nodes beat at one moment: they are taken together after so long. Default 8 ms.</summary>
    public TimeSpan BeatsGather { get; init; } = new ProtocolOptions().BeatsGather;

    /// <summary>Datagrams of a peer that are missing for so long do not pass. Default 1.5 s, more than two beats of one rail.</summary>
    public TimeSpan BeatHeardFor { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>Frames that wait for one link; see <see cref="LinkQueue"/>.</summary>
    public int QueueFramesMax { get; init; } = LinkQueue.FramesMaxDefault;

    /// <summary>Authenticates UDP heartbeats. Default: no authentication.</summary>
    public PacketKeys? Keys { get; init; }

    /// <summary>This node's clock. Default <see cref="MonotonicClock"/>.</summary>
    public Func<Instant> Clock { get; init; } = static () => MonotonicClock.Now;

    /// <summary>Authenticates peers' connections. Default: plaintext.</summary>
    public ILinkSecurity? Security { get; init; }

    /// <summary>Called after each connection attempt with the reason if it ended in <see cref="LinkLoss.Rejected"/>, else with null.</summary>
    public Action<LinkId, string?>? Rejections { get; init; }

    /// <summary>Holds peers' last known addresses. Default: one per transport.</summary>
    public PeerResolver? Resolver { get; init; }
}
