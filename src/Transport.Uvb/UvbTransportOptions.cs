using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Uvb;

/// <summary>Timeouts and limits of the UVB transport.</summary>
public sealed record UvbTransportOptions
{
    public string LibraryPath { get; init; } = Native.UvbLibrary.PathDefault;

    /// <summary>What the shim opens: <c>shm:FOLDER</c>, or a driver's device. Default: as <c>CRAS_UVB_PATH</c> says.</summary>
    public string DevicePath { get; init; } = "";

    /// <summary>The timeout of one call. Default 1.2 s, the same as for the kernel's own calls.</summary>
    public TimeSpan CallWithin { get; init; } = TimeSpan.FromMilliseconds(1200);

    /// <summary>The timeout of a goodbye. Default 300 ms.</summary>
    public TimeSpan ByeWithin { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Our hello is repeated if the peer has answered it but not sent its own within this time. Default 1 s.</summary>
    public TimeSpan OpenWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Answers and handler starts that were decided longer ago are not sent. Default 500 ms.</summary>
    public TimeSpan FreshFor { get; init; } = new ProtocolOptions().ElectionTimeoutMin;

    /// <summary>Pause after a first failed attempt; the next ones are longer, with jitter. Default 50 ms.</summary>
    public TimeSpan RedialFirst { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Longest pause between two attempts. Default 1 s.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A session or a port that ends sooner counts as a failed attempt. Default 1 s.</summary>
    public TimeSpan Lifetime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>An open link that has sent nothing for this long probes its peer. Default 500 ms.</summary>
    public TimeSpan ProbeAfter { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Pause before the library or a device that was missing is looked for again. Default 5 s.</summary>
    public TimeSpan LookAgainAfter { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Frames that wait for one link; see <see cref="LinkQueue"/>.</summary>
    public int QueueFramesMax { get; init; } = LinkQueue.FramesMaxDefault;

    /// <summary>Authenticates every call and answer. Default: no authentication.</summary>
    public PacketKeys? Keys { get; init; }

    /// <summary>This node's clock. Default <see cref="MonotonicClock"/>.</summary>
    public Func<Instant> Clock { get; init; } = static () => MonotonicClock.Now;
}

/// <summary>The two ends of a UVB link.</summary>
public sealed record UvbLinkAddress(LinkId Link, Cna Local, Cna Peer) : INativeAddress
{
    /// <summary>This node's planned UVB links: one to each peer, if both have a CNA. They are listed under die0.</summary>
    public static IReadOnlyList<UvbLinkAddress> AllOf(Topology topology, NodeId self) =>
        [
            .. from planned in PlannedLink.AllOf(topology)
            where planned.Transport == TransportKind.Uvb && (planned.Lower == self || planned.Higher == self)
            let peer = planned.Lower == self ? planned.Higher : planned.Lower
            select new UvbLinkAddress(
                new LinkId(peer, planned.Die, TransportKind.Uvb),
                topology[self].Cna ?? default,
                topology[peer].Cna ?? default
            ),
        ];
}
