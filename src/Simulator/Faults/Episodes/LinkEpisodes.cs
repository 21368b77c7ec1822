using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of roads, and of what is made of who is heard on them.</summary>
internal static class LinkEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        AgentDownBehindABridge,
        WornRailAlone,
        HelloOfAShortBoot,
        PresenceOfAShortBoot,
        OvertakenSnapshot,
    ];

    // Nothing that it says in one boot comes before the next one is let in.
    private static Episode HelloOfAShortBoot(Cast cast)
    {
        var lasts = cast.Between(4_000, 5_000);
        return new(
            "hello of a short boot",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(200, 500)),
                new Fault.LateCopies(default, lasts * 2, cast.Dice.Chance.NextBits()) { Of = cast.Victim },
                .. cast.Survivors.Select(peer => new Fault.Noise(
                    default,
                    lasts,
                    NodeSet.One(cast.Victim).With(peer),
                    1_000,
                    0,
                    0,
                    default
                )
                {
                    Towards = peer,
                }),
                new Fault.PowerCut(lasts, cast.Victim, cast.Between(200, 500)),
            ]
        );
    }

    // In one boot it reaches a single peer, and what that passes on comes when the next boot is registered.
    private static Episode PresenceOfAShortBoot(Cast cast)
    {
        var both = NodeSet.One(cast.Victim).With(cast.Witness);
        return new(
            "presence of a short boot",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(200, 500)),
                cast.Isolate(cast.Victim, default, cast.Between(3_500, 4_000)) with
                {
                    To = cast.Dice.All.Without(both),
                },
                new Fault.HeldPresence(default, cast.Victim, cast.Between(2_500, 3_000), cast.Between(7_000, 8_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
    }

    // Entries that overtake each other are refused, so a snapshot is sent, and it comes when its addressee has committed more.
    private static Episode OvertakenSnapshot(Cast cast)
    {
        var lasts = cast.Between(5_000, 7_000);
        var both = NodeSet.One(cast.Victim).With(cast.Master);
        return new(
            "overtaken snapshot",
            [
                new Fault.Noise(default, lasts, both, 0, 0, 1_000, cast.Between(30, 80)) { Towards = cast.Victim },
                new Fault.Noise(default, lasts, both, 0, 0, 1_000, cast.Between(200, 600)) { Towards = cast.Master },
                new Fault.Storm(default, lasts, cast.Master, EventKind.LinkChange, 120) { IsSteady = true },
            ]
        )
        {
            CompactsAlone = NodeSet.One(cast.Master),
        };
    }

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
