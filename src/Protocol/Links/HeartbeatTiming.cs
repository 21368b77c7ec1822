namespace ClusterRas.Protocol;

/// <summary>A process's heartbeat interval and timeouts, taken from <c>ProtocolOptions</c>.</summary>
/// <remarks>They are fixed until the core restarts, so nodes use different timings for a while after the topology changes them.</remarks>
/// <param name="SuspectAfter">How long the master waits for a frame from a node before it probes it.</param>
/// <param name="ProbeWithin">How long the node then has to answer the probe.</param>
public readonly record struct HeartbeatTiming(TimeSpan HeartbeatEvery, TimeSpan SuspectAfter, TimeSpan ProbeWithin)
{
    /// <summary>The silence timeout. A node that nobody has heard on any rail for this long can be declared unresponsive.</summary>
    public TimeSpan SilentAfter => SuspectAfter + ProbeWithin;

    /// <summary>The timeout for a single rail. It is one interval longer because alternating rails carry only every other
    /// heartbeat.</summary>
    public TimeSpan RailSilentAfter => SilentAfter + HeartbeatEvery;

    /// <summary>Takes the longer value of each field.</summary>
    internal HeartbeatTiming OrSlower(HeartbeatTiming other) =>
        new(
            Longer(HeartbeatEvery, other.HeartbeatEvery),
            Longer(SuspectAfter, other.SuspectAfter),
            Longer(ProbeWithin, other.ProbeWithin)
        );

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
