using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static ClusterRas.Fabric.ClusterOption;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The times and limits that a node goes by are those of its map.</summary>
/// <remarks>All other oracles measure by the same <see cref="ProtocolOptions"/> as the nodes, and would share a slip in them (ADR 68).</remarks>
internal sealed class TrueTuning(Tuning topology) : IOracle
{
    public string Name => "M";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Started
        && chronicle.Run(sighting.Node) == 1
        && MeasuresOf(TunedProtocol.Of(topology)).FirstOrDefault(static one => one.Is != one.Due)
            is { Name: not null } wrong
            ? FormattableString.Invariant(
                $"{sighting.Node} goes by {wrong.Name} of {wrong.Is}, where its map says {wrong.Due}"
            )
            : null;

    private (string Name, double Is, long Due)[] MeasuresOf(ProtocolOptions core) =>
        [
            Time(HeartbeatMs, core.HeartbeatEvery),
            Count(HeartbeatsMissed, core.HeartbeatsMissed),
            Time(ProbeMs, core.ProbeWithin),
            Time(BeatMs, core.BeatEvery),
            Time(ElectionMinMs, core.ElectionTimeoutMin),
            Time(ElectionMaxMs, core.ElectionTimeoutMax),
            Time(SeatDelayMs, core.SeatDelay),
            Time(LinkAckMs, core.LinkAckWithin),
            Time(ResendMs, core.ResendEvery),
            Time(DeliverMs, core.DeliverEvery),
            Time(WindowDefaultMs, core.WindowDefault),
            Count(LogEntriesMax, core.LogEntriesMax),
            Count(ClosedIncidentsMax, core.ClosedIncidentsMax),
            Count(OutboxMax, core.OutboxMax),
            Count(EntriesPerAppendMax, core.EntriesPerAppendMax),
            Count(UnpersistedMax, core.UnpersistedMax),
            // H1: two beats at least.
            (
                HandlerPresentMs.Name,
                core.HandlerPresentWithin.TotalMilliseconds,
                Math.Max(topology[HandlerPresentMs], 2 * topology[BeatMs])
            ),
            ("a time until suspicion", core.SuspectAfter.TotalMilliseconds, topology.SilentAfterMs - topology[ProbeMs]),
            ("a silence time", core.SilentAfter.TotalMilliseconds, topology.SilentAfterMs),
            (
                "a rail's silence time",
                core.RailSilentAfter.TotalMilliseconds,
                topology.SilentAfterMs + topology[HeartbeatMs]
            ),
        ];

    private (string, double, long) Time(ClusterOption option, TimeSpan time) =>
        (option.Name, time.TotalMilliseconds, topology[option]);

    private (string, double, long) Count(ClusterOption option, int count) => (option.Name, count, topology[option]);
}
