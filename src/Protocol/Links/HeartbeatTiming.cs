namespace ClusterRas.Protocol;

/// <summary>How often a process beats, and by when it is missed. It keeps that for life, so for a while after the map's timing has changed there are two.</summary>
/// <param name="HeartbeatEvery">As <see cref="ProtocolOptions.HeartbeatEvery"/>.</param>
/// <param name="SuspectAfter">As <see cref="ProtocolOptions.SuspectAfter"/>.</param>
/// <param name="ProbeWithin">As <see cref="ProtocolOptions.ProbeWithin"/>.</param>
public readonly record struct HeartbeatTiming(TimeSpan HeartbeatEvery, TimeSpan SuspectAfter, TimeSpan ProbeWithin)
{
    /// <summary>The silence time: nobody heard a node for this long on a rail.</summary>
    public TimeSpan SilentAfter => SuspectAfter + ProbeWithin;

    /// <summary>One rail of a peer was not heard for this long: a beat more than the silence time, for its turn is every other one.</summary>
    public TimeSpan RailSilentAfter => SilentAfter + HeartbeatEvery;

    /// <summary>The longer of each time.</summary>
    internal HeartbeatTiming OrSlower(HeartbeatTiming other) =>
        new(
            Longer(HeartbeatEvery, other.HeartbeatEvery),
            Longer(SuspectAfter, other.SuspectAfter),
            Longer(ProbeWithin, other.ProbeWithin)
        );

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
