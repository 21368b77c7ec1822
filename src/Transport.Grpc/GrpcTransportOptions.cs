using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>Timeouts and limits of the gRPC transport. The defaults suit a cluster in one data center.</summary>
public sealed record GrpcTransportOptions
{
    /// <summary>Answers and handler starts that were decided longer ago are not sent. Default 500 ms.</summary>
    public TimeSpan FreshFor { get; init; } = new ProtocolOptions().ElectionTimeoutMin;

    /// <summary>The TCP connect timeout. Default 1 s, which is when the kernel would resend the SYN.</summary>
    public TimeSpan ConnectWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for a whole attempt, including the peer's answer. Default 2 s.</summary>
    public TimeSpan OpenWithin { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Pause after a first failed attempt; the next ones are longer, with jitter. Default 50 ms.</summary>
    public TimeSpan RedialFirst { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Longest pause between two attempts. Default 1 s.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A connection that ends sooner counts as a failed attempt, because the peer may be rejecting us. The pause after it is at most
    /// <see cref="StandInAfter"/>. Default 1 s.
    /// </summary>
    public TimeSpan Lifetime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// After this long without a connection, the higher node dials too. Only then can it learn that the peer's rasd is down. Default 0.5 s.
    /// </summary>
    public TimeSpan StandInAfter { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>An older connection is closed after this time, even if the newer one has carried nothing. Default 2 s.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>An older connection stays open for its bulk transfer until that has made no progress for this long. Default 1 s.</summary>
    public TimeSpan BulkStallsAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The UDP addresses for heartbeats, die0 first. They match the streams' addresses and ports. By default only streams are used.
    /// </summary>
    public ImmutableArray<IPEndPoint> HeartbeatSockets { get; init; } = [];

    /// <summary>The owner of those sockets. Default: the transport, which closes them when it ends.</summary>
    public DatagramSockets? Sockets { get; init; }

    /// <summary>Takes the datagrams that kernels send to the same ports. Default: they are dropped.</summary>
    public KernelDatagramReceiver? KernelDatagrams { get; init; }

    /// <summary>
    /// How long to collect datagrams into one batch. All nodes send heartbeats in step, so this saves wake-ups. Default 8 ms.
    /// </summary>
    public TimeSpan BeatsGather { get; init; } = new ProtocolOptions().BeatsGather;

    /// <summary>
    /// After this long without a datagram from a peer, UDP counts as blocked. Default 1.5 s, more than two heartbeats on one rail.
    /// </summary>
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
