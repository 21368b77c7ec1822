using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes under rhythms whose ratios no profile has, each of which once broke a rule (ADR 66).</summary>
internal static class OwnTimingEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [PromotionBetweenTwoHeartbeats, FenceBehindASlowBeat];

    private static readonly TimingProfile SlowHeartbeats = OwnTiming.Of(
        "heartbeat_ms:900,heartbeats_missed:2,probe_ms:60,beat_ms:50,election_min_ms:170,election_max_ms:270,seat_delay_ms:16,link_ack_ms:70"
    );

    private static readonly TimingProfile SlowBeats = OwnTiming.Of(
        "heartbeat_ms:700,probe_ms:300,beat_ms:250,election_min_ms:1250,election_max_ms:1750,handler_present_ms:100"
    );

    // The heartbeats of the one who could have that seat are five election timeouts apart (G5).
    private static Episode PromotionBetweenTwoHeartbeats(Cast cast) =>
        new(
            "seat between two heartbeats",
            [new Fault.Apply(default, cast.Victim, TopologyEditKind.Remove, cast.Between(4_000, 6_000))]
        )
        {
            Profile = SlowHeartbeats,
            IsSlow = false,
            Fits = cast.Spares.Count() is 1 or 2,
        };

    // Its node has no vote, and hears of the next master later than a handler is to be connected (H1).
    private static Episode FenceBehindASlowBeat(Cast cast) =>
        new(
            "fence behind a slow beat",
            [new Fault.Panic(cast.Between(3_000, 4_000), cast.Master, 10_000, cast.Between(8_000, 10_000))]
        )
        {
            Profile = SlowBeats,
            Handlers = [HandlerEpisodes.Handler(cast, "fence", cast.Spare, EventKind.Panic)],
            Fits = cast.Spares.Count() is 1 or 2,
        };
}
