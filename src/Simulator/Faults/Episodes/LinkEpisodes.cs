using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of roads, and of what is made of who is heard on them.</summary>
internal static class LinkEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [AgentDownBehindABridge, WornRailAlone];

    // Only peers are told by its machine that nobody listens there.
    private static Episode AgentDownBehindABridge(Cast cast) =>
        new(
            "agent down behind a bridge",
            [
                Cast.Part(cast.Master, cast.Victim, cast.Between(10_000, 12_000)),
                new Fault.ProcessCrash(cast.Between(100, 3_000), cast.Victim, cast.Between(4_000, 8_000), 0),
            ]
        );

    // Only frames to the master are lost, so that it has a choice for long.
    private static Episode WornRailAlone(Cast cast) =>
        new(
            "worn rail alone",
            [
                new Fault.Noise(
                    default,
                    cast.Between(18_000, 22_000),
                    cast.Dice.All,
                    450 + (int)cast.Dice.Chance.Below(150),
                    0,
                    0,
                    default
                )
                {
                    Name = "worn rail",
                    DieMask = 1 << (int)cast.Dice.Chance.Below(2),
                    Towards = cast.Master,
                },
            ]
        )
        {
            Fits = cast.Dice.Shape.DieCount == 2,
        };
}
