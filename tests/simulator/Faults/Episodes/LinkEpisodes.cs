using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of roads, and of what is made of who is heard on them.</summary>
internal static class LinkEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        AgentDownBehindABridge,
        AnswersOverABridge,
        HelloOfAShortBoot,
        PresenceOfAShortBoot,
        OvertakenSnapshot,
        RailCutUnderASnapshot,
        CatchUpOutOfOrder,
        DeathBesideAStoppedAgent,
        SnapshotLostUnnoticed,
    ];

    // The cut is too short for a link to end, and nothing but the master's patience has it sent again (L3).
    private static Episode SnapshotLostUnnoticed(Cast cast) =>
        RailCutUnderASnapshot(cast) with
        {
            Name = "snapshot lost unnoticed",
            Faults =
            [
                new Fault.ProcessCrash(default, cast.Victim, cast.Between(3_000, 4_000), 0),
                new Fault.Storm(
                    cast.Between(300, 500),
                    cast.Between(1_500, 2_000),
                    cast.Master,
                    EventKind.LinkChange,
                    60
                ),
                new Fault.CutUnderASnapshot(cast.Between(2_600, 2_900), cast.Between(5, 50)),
            ],
            Length = TimeSpan.FromSeconds(10),
            Fits = true,
        };

    // One machine refuses every connection, and another one answers none.
    private static Episode DeathBesideAStoppedAgent(Cast cast) =>
        new(
            "death beside a stopped agent",
            [
                new Fault.ProcessCrash(
                    default,
                    cast.HasSpare ? cast.Spare : cast.Witness,
                    cast.Between(12_000, 15_000),
                    0
                ),
                new Fault.PowerCut(cast.Between(1_000, 3_000), cast.Victim, cast.Between(7_000, 9_000)),
            ]
        )
        {
            Profile = TimingProfile.Default,
            Fits = cast.HasSpare || cast.Dice.Shape.VoterCount >= 5,
        };

    // With so few entries to a frame each snapshot is a large one (L2).
    private static Episode RailCutUnderASnapshot(Cast cast) =>
        new(
            "rail cut under a snapshot",
            [
                new Fault.ProcessCrash(default, cast.Victim, cast.Between(2_000, 3_000), 0),
                new Fault.Storm(
                    cast.Between(300, 500),
                    cast.Between(800, 1_000),
                    cast.Master,
                    EventKind.LinkChange,
                    30
                ),
                new Fault.CutUnderASnapshot(cast.Between(1_600, 1_900), cast.Between(2_000, 5_000)),
            ]
        )
        {
            Tables = TableLimits.OfBatches(2),
            CompactsAlone = NodeSet.One(cast.Master),
            Fits = cast.Dice.Shape.DieCount == 2,
        };

    // One entry to a frame, far behind, and reached through peers: most of what it is sent is refused (S12).
    private static Episode CatchUpOutOfOrder(Cast cast)
    {
        var away = cast.Between(2_000, 2_500);
        return new(
            "catch-up out of order",
            [
                cast.Isolate(cast.Victim, default, away),
                Cast.Part(cast.Master, cast.Victim, away * 3),
                new Fault.Storm(default, cast.Between(1_500, 2_000), cast.Master, EventKind.LinkChange, 250),
                new Fault.Noise(away, cast.Between(3_000, 4_000), cast.Dice.All, 0, 0, 300, cast.Between(50, 100)),
            ]
        )
        {
            Tables = TableLimits.OfBatches(1),
            CompactsAlone = default(NodeSet),
            Fits = cast.Dice.Shape.NodeCount == 5,
        };
    }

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

    // A handler's failure, and the refusal of a wish, are passed on by a peer that has no part in either.
    private static Episode AnswersOverABridge(Cast cast) =>
        new(
            "answers over a bridge",
            [
                Cast.Part(cast.Master, cast.Witness, cast.Between(14_000, 15_000)),
                new Fault.Local(cast.Between(4_000, 7_000), cast.Victim, EventKind.PowerOff, 8_000),
                .. Enumerable.Range(0, 6).Select(_ => new Fault.Handover(cast.Between(7_000, 12_000), cast.Spare)),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Witness, EventKind.PowerOff) with
                {
                    FailsPermille = 1_000,
                },
            ],
            Fits = cast.HasSpare,
        };
}
