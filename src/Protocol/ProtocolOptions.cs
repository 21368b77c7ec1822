namespace ClusterRas.Protocol;

/// <summary>Intervals, timeouts and limits, which are equal on all nodes except while a change of the timing spreads. Their ranges are
/// checked when they are parsed.</summary>
public sealed record ProtocolOptions
{
    /// <summary>The interval of heartbeats to each peer. Healthy rails alternate; if one is not healthy, every rail gets each
    /// heartbeat.</summary>
    public TimeSpan HeartbeatEvery { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How long an arriving heartbeat may wait for others, so that one wake-up handles them all.</summary>
    public TimeSpan BeatsGather { get; init; } = TimeSpan.FromMilliseconds(8);

    /// <summary>How many heartbeats may be missed before a rail counts as silent.</summary>
    public int HeartbeatsMissed { get; init; } = 3;

    /// <summary>How long a suspect has to answer a probe, or a peer to report that it hears it, before it is declared
    /// unresponsive.</summary>
    public TimeSpan ProbeWithin { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>The interval of the Raft leader's heartbeats, which are called beats to tell them from the heartbeats between all
    /// nodes.</summary>
    public TimeSpan BeatEvery { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The lower end of the range of election timeouts. Each voter draws from its own part of the range, to avoid split
    /// votes.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The upper end of that range.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>The delay between the campaigns of successive voters after the master has reported its own failure, which avoids split
    /// votes. Do not rename it: recordings for replay store the property's name.</summary>
    public TimeSpan SeatDelay { get; init; } = TimeSpan.FromMilliseconds(60);

    /// <summary>The minimum wait for a link-level acknowledgement. Three round trips are used if that is longer.</summary>
    public TimeSpan LinkAckWithin { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How often an unanswered report is resent within its window.</summary>
    public TimeSpan ResendEvery { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How often an unanswered report is resent after its window.</summary>
    public TimeSpan DeliverEvery { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the master waits for a handler to be connected somewhere before it records it as absent (H1).</summary>
    public TimeSpan HandlerPresentWithin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The window that is assumed for an incident whose reports carry none.</summary>
    public TimeSpan WindowDefault { get; init; } = TimeSpan.FromSeconds(35);

    /// <summary>How many log entries are kept in memory before a snapshot is taken.</summary>
    public int LogEntriesMax { get; init; } = 4096;

    /// <summary>How many closed incidents a snapshot retains.</summary>
    public int ClosedIncidentsMax { get; init; } = 1000;

    /// <summary>The most reports in a node's outbox.</summary>
    public int OutboxMax { get; init; } = 1000;

    /// <summary>The most entries in one AppendEntries.</summary>
    public int EntriesPerAppendMax { get; init; } = 64;

    /// <summary>How many appended entries may wait for the disk before a node accepts no more.</summary>
    public int UnpersistedMax { get; init; } = 1024;

    /// <summary>The cluster's kernels also report over the UVB transport, where a resend can be 40 s late. A report without a boot counter
    /// can then join an open incident for that much longer (F3).</summary>
    public bool UvbEnabled { get; init; }

    /// <summary>A node that is not heard on any rail for this long is suspected and probed.</summary>
    public TimeSpan SuspectAfter => new(HeartbeatEvery.Ticks * HeartbeatsMissed);

    /// <summary>The heartbeat timeout: a node that nobody has heard for this long is unresponsive.</summary>
    public TimeSpan SilentAfter => Timing.SilentAfter;

    /// <summary>The timeout for a single rail. It is one heartbeat longer than <see cref="SilentAfter"/>, because rails
    /// alternate.</summary>
    public TimeSpan RailSilentAfter => Timing.RailSilentAfter;

    /// <summary>The options that peers need in order to judge whether this node is unresponsive.</summary>
    public HeartbeatTiming Timing => new(HeartbeatEvery, SuspectAfter, ProbeWithin);
}
