using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of recoveries and maps that an operator orders.</summary>
internal static class OperatorEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        HasteWithoutTheMaster,
        LeaverRestarts,
        TopologyAskedOfTwoMasters,
        PromotionAfterATopologyChange,
        ReportOnAFormerNode,
        RecoveryThatLoses,
        ControlNodeThatIsOff,
        RecoveryOnlyHeardOf,
        StopTakenBackAtOnce,
        RestartsBehindAReturn,
        QuestionFromBeforeARecovery,
        TopologyWithoutAMajority,
        RefusedBehindAnotherTopology,
    ];

    // That map is taken back, and then the refused wish comes over the other rail, and fits (S10).
    private static Episode RefusedBehindAnotherTopology(Cast cast) =>
        new(
            "refused behind another map",
            [
                Cast.Part(cast.Witness, cast.Master, cast.Between(1_800, 2_200)) with
                {
                    DieMask = 1,
                    OneWay = true,
                    Holds = true,
                },
                .. cast.StallFollowers(default, 150, 200),
                new Fault.Apply(cast.Between(1, 10), cast.Victim, TopologyEditKind.Misaddress, default)
                {
                    AskedAt = cast.Master,
                },
                new Fault.Apply(cast.Between(20, 50), cast.Witness, TopologyEditKind.Move, default)
                {
                    AskedAt = cast.Witness,
                },
                new Fault.Apply(cast.Between(900, 1_200), cast.Victim, TopologyEditKind.Readdress, default)
                {
                    AskedAt = cast.Master,
                },
            ]
        )
        {
            Fits = cast.Dice.Shape.DieCount > 1,
        };

    // The victim is all that makes the voters who answer a majority (M2).
    private static Episode TopologyWithoutAMajority(Cast cast) =>
        new(
            "map without a majority",
            [
                .. cast.OtherMinority.Select(voter => new Fault.ProcessCrash(
                    default,
                    voter,
                    cast.Between(5_000, 7_000),
                    0
                )),
                new Fault.Apply(
                    cast.Between(1_200, 2_500),
                    cast.Victim,
                    TopologyEditKind.Remove,
                    cast.Between(8_000, 10_000)
                )
                {
                    AskedAt = cast.Master,
                },
            ]
        );

    // The stop is committed while the entry that takes it back is on its way to the followers' disks (S3).
    private static Episode StopTakenBackAtOnce(Cast cast) =>
        new(
            "stop taken back at once",
            [
                .. cast.Followers.Select(voter => new Fault.SlowDisk(
                    default,
                    voter,
                    cast.Between(1_000, 2_000),
                    cast.Between(150, 250)
                )),
                new Fault.PlannedStop(cast.Between(1, 50), cast.Spare, cast.Between(40, 100), null)
                {
                    AskedAt = cast.Master,
                },
            ]
        )
        {
            Fits = cast.HasSpare,
        };

    // A voter is in the map again and has a seat, and the others' disks need not know that either is committed (M7).
    private static Episode RestartsBehindAReturn(Cast cast) =>
        new(
            "restarts behind a return",
            [
                new Fault.Apply(default, cast.Victim, TopologyEditKind.Remove, cast.Between(3_000, 6_000)),
                .. cast.Survivors.Select(voter => new Fault.ProcessCrash(
                    cast.Between(12_000, 12_200),
                    voter,
                    cast.Between(300, 600),
                    0
                )),
            ]
        );

    // Two survivors reach each other through peers only, and a peer passes a question for votes on when it knows of the recovery (R4).
    private static Episode QuestionFromBeforeARecovery(Cast cast) =>
        new(
            "question from before a recovery",
            [
                Cast.Part(cast.Victim, cast.Witness, cast.Between(10_000, 12_000)),
                new Fault.LostMajority(cast.Between(2_000, 2_100), cast.Dice.Chance.NextBits())
                {
                    Spared = cast.Minority,
                },
                new Fault.HeldPreVote(cast.Between(2_100, 2_900), cast.Between(1_500, 3_000)),
            ]
        )
        {
            Fits = cast.HasSpare && cast.Minority.Count > 1,
        };

    // A second recovery would have the number of the first, and who has heard of that would never agree with the others (R1).
    private static Episode RecoveryOnlyHeardOf(Cast cast) =>
        new("recovery only heard of", [new Fault.LossyRecovery(default, cast.Minority) { LosesItsChosen = true }])
        {
            Fits = cast.Minority.Count > 1,
        };

    // Nobody else is to be seated in its place, for he would have to yield again (G8).
    private static Episode ControlNodeThatIsOff(Cast cast) =>
        new(
            "control node that is off",
            [
                new Fault.PowerCut(default, cast.Spare, cast.Between(10_000, 14_000)),
                new Fault.Apply(cast.Between(2_000, 3_000), cast.Spare, TopologyEditKind.Seat, default),
            ]
        )
        {
            Fits = cast.Spares.Count() > 1,
        };

    // The voters that are left were cut off, and are until after the recovery: who has no seat has read more (R5).
    private static Episode RecoveryThatLoses(Cast cast)
    {
        var left = cast.Minority;
        var others = cast.Dice.All.Without(left);
        return new(
            "recovery that loses",
            [
                new Fault.Cut(default, cast.Between(10_000, 12_000), left, others, Fault.Cut.BothRails, false, false),
                new Fault.Local(cast.Between(10, 300), cast.Master, EventKind.MemoryFault, 0),
                new Fault.LossyRecovery(cast.Between(1_000, 2_000), left),
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // The asker hears of the next master, and cannot tell it what its log lacks (S10).
    private static Episode TopologyAskedOfTwoMasters(Cast cast) =>
        new(
            "map asked of two masters",
            [
                cast.Deafen(cast.Victim, cast.Between(250, 300)),
                new Fault.StalledDisk(default, cast.Victim, cast.Between(1_500, 2_500)),
                new Fault.Apply(cast.Between(1, 10), cast.Witness, TopologyEditKind.Move, default)
                {
                    AskedAt = cast.Victim,
                },
                new Fault.Handover(cast.Between(100, 150), cast.Witness),
            ]
        );

    // Neither entry is committed when the master reads them from its disk (M3).
    private static Episode PromotionAfterATopologyChange(Cast cast)
    {
        var stalls = cast.Between(5_000, 6_000);
        return new(
            "seat behind a map",
            [
                .. cast.Spares.Select(spare => new Fault.ProcessCrash(
                    default,
                    spare,
                    stalls + cast.Between(100, 300),
                    0
                )),
                new Fault.Panic(cast.Between(1_000, 1_500), cast.Victim, 2_000, cast.Between(12_000, 15_000)),
                .. cast.StallFollowers(stalls, 3_500, 4_500),
                new Fault.Apply(stalls, cast.Witness, TopologyEditKind.Move, default) { AskedAt = cast.Master },
                new Fault.ProcessCrash(stalls + cast.Between(1_500, 2_500), cast.Master, cast.Between(50, 300), 0),
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // Every voter holds the word yet when its victim is in the map again, and one of them begins to lead (F5).
    private static Episode ReportOnAFormerNode(Cast cast) =>
        new(
            "word on a former node",
            [
                new Fault.Apply(default, cast.Spare, TopologyEditKind.Remove, cast.Between(6_000, 7_000)),
                new Fault.ForgedRecord(
                    cast.Between(2_000, 3_000),
                    cast.Witness,
                    cast.Spare,
                    EventKind.Panic,
                    2_000,
                    true
                ),
                new Fault.Handover(cast.Between(11_000, 13_000), cast.Victim),
            ]
        )
        {
            Fits = cast.HasSpare,
        };

    // Who has no vote still names the master when links have missed it (R1).
    private static Episode HasteWithoutTheMaster(Cast cast) =>
        new(
            "haste without the master",
            [new Fault.HastyRecovery(default, IsLate: true, cast.Dice.Chance.NextBits()) { Spared = cast.Minority }]
        )
        {
            Fits = cast.HasSpare,
        };

    // It starts again before its disk knows the map without it to be committed (M3, M8).
    private static Episode LeaverRestarts(Cast cast) =>
        new(
            "leaver restarts",
            [
                new Fault.Apply(default, cast.Victim, TopologyEditKind.Remove, cast.Between(13_000, 15_000)),
                new Fault.ProcessCrash(cast.Between(20, 150), cast.Victim, cast.Between(200, 600), 0),
                new Fault.Local(cast.Between(8_000, 10_000), cast.Master, EventKind.LinkChange, 0),
            ]
        );
}
