using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Derives the <see cref="ProtocolOptions"/> from the topology's tuning.</summary>
public static class TunedProtocol
{
    /// <summary>If any node has a UnifiedBus address (CNA), the kernels are assumed to report over the UVB transport too. A report
    /// without a boot counter can then join an open incident for longer (F3).</summary>
    public static ProtocolOptions Of(Topology topology) =>
        Of(topology.Tuning) with
        {
            UvbEnabled = topology.Nodes.Any(static node => node.Cna is not null),
        };

    public static ProtocolOptions Of(Tuning tuning)
    {
        return new ProtocolOptions
        {
            HeartbeatEvery = Span(ClusterOption.HeartbeatMs),
            HeartbeatsMissed = tuning[ClusterOption.HeartbeatsMissed],
            ProbeWithin = Span(ClusterOption.ProbeMs),
            BeatEvery = Span(ClusterOption.BeatMs),
            ElectionTimeoutMin = Span(ClusterOption.ElectionMinMs),
            ElectionTimeoutMax = Span(ClusterOption.ElectionMaxMs),
            SeatDelay = Span(ClusterOption.SeatDelayMs),
            LinkAckWithin = Span(ClusterOption.LinkAckMs),
            ResendEvery = Span(ClusterOption.ResendMs),
            DeliverEvery = Span(ClusterOption.DeliverMs),
            // Allow at least two beats. A non-voter learns of a new master only from its next beat, and announces its handlers after that.
            HandlerPresentWithin = TimeSpan.FromMilliseconds(
                Math.Max(tuning[ClusterOption.HandlerPresentMs], 2 * tuning[ClusterOption.BeatMs])
            ),
            WindowDefault = Span(ClusterOption.WindowDefaultMs),
            LogEntriesMax = tuning[ClusterOption.LogEntriesMax],
            ClosedIncidentsMax = tuning[ClusterOption.ClosedIncidentsMax],
            OutboxMax = tuning[ClusterOption.OutboxMax],
            EntriesPerAppendMax = tuning[ClusterOption.EntriesPerAppendMax],
            UnpersistedMax = tuning[ClusterOption.UnpersistedMax],
        };

        TimeSpan Span(ClusterOption option) => TimeSpan.FromMilliseconds(tuning[option]);
    }
}
