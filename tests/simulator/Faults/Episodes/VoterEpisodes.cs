using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of elections, seats and logs.</summary>
internal static class VoterEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        VotersLostBeforeARemoval,
        CutWhileWritten,
        WipedMajority,
        NewControlList,
        FalseReportBehindABridge,
        RestartsBeforeARemoval,
        StalledMaster,
        AnswersOfAFormerReign,
        HandoversUnderLoad,
        AllButOneInTurn,
        CrossedTopologies,
        RemovedVoterIsNeeded,
        AddedWhileOff,
        RemovedBeforeItsPromotion,
        DrainsInDoubt,
        LetGoAsOneOfTwo,
        DeathAmidAnExchange,
    ];

    // All seem sound when a node of the new control list is seated, and one is missed when another would yield (G8).
    private static Episode DeathAmidAnExchange(Cast cast) =>
        new(
            "death amid an exchange",
            [
                new Fault.StuckAtASeat(default, cast.Between(280, 380)),
                new Fault.Apply(default, cast.Spare, TopologyEditKind.Seat, default) { AskedAt = cast.Master },
                new Fault.PowerCut(cast.Between(60, 150), cast.Victim, cast.Between(5_000, 8_000)),
            ]
        )
        {
            Fits = cast.HasSpare,
        };

    // The first is taken back by an entry that waits for disks. The removal for the second takes so long that it is undone. The third finds it done (G5).
    private static Episode DrainsInDoubt(Cast cast)
    {
        var (stalls, second) = (cast.Between(10, 20), cast.Between(4_000, 5_000));
        return new(
            "drains in doubt",
            [
                new Fault.PlannedStop(default, cast.Victim, stalls + cast.Between(1, 10), null),
                .. cast.StallFollowers(stalls, 300, 450),
                new Fault.PlannedStop(second, cast.Victim, cast.Between(14_000, 16_000), null),
                .. cast.Followers.Select(voter => new Fault.SlowDisk(
                    second,
                    voter,
                    cast.Between(3_000, 4_000),
                    cast.Between(650, 750)
                )),
                new Fault.PlannedStop(cast.Between(14_000, 15_000), cast.Victim, cast.Between(2_000, 3_000), null),
            ]
        )
        {
            Fits = !cast.HasSpare,
        };
    }

    // It is off when the master appends that it was let go, and only its removal can commit that (G3).
    private static Episode LetGoAsOneOfTwo(Cast cast)
    {
        var asks = cast.Between(5_000, 6_000);
        return new(
            "let go as one of two",
            [
                new Fault.Panic(default, cast.Witness, 2_000, cast.Between(14_000, 16_000)),
                new Fault.Local(asks, cast.Victim, EventKind.PowerOff, 6_000),
                new Fault.PowerCut(asks + cast.Between(25, 70), cast.Victim, cast.Between(5_000, 7_000)),
            ]
        )
        {
            Handlers = [],
            Fits = cast.Dice.Shape.NodeCount == 3,
        };
    }

    // It is switched off once it is out of the map, and on again long after it is back in it (M6). Before that it is removed once more, by an entry that waits for disks.
    private static Episode AddedWhileOff(Cast cast)
    {
        var again = cast.Between(11_000, 12_000);
        return new(
            "added while off",
            [
                new Fault.Apply(default, cast.Victim, TopologyEditKind.Remove, cast.Between(4_000, 6_000)),
                new Fault.PowerCut(cast.Between(2_500, 3_500), cast.Victim, cast.Between(12_000, 15_000)),
                .. cast
                    .Followers.Concat(cast.Spares)
                    .Select(node => new Fault.StalledDisk(again, node, cast.Between(350, 450))),
                new Fault.Apply(again, cast.Victim, TopologyEditKind.Remove, cast.Between(1_500, 2_500)),
            ]
        );
    }

    // A seat is free, and who would get it is back just when the map that removes it waits for the voters' disks (G4).
    private static Episode RemovedBeforeItsPromotion(Cast cast)
    {
        var stalls = cast.Between(5_000, 6_000);
        return new(
            "removed before its seat",
            [
                .. cast.Spares.Select(spare => new Fault.ProcessCrash(
                    default,
                    spare,
                    stalls + cast.Between(100, 300),
                    0
                )),
                new Fault.Panic(cast.Between(1_000, 1_500), cast.Victim, 2_000, cast.Between(12_000, 15_000)),
                .. cast.StallFollowers(stalls, 2_500, 3_500),
                .. cast
                    .Spares.Take(1)
                    .Select(spare => new Fault.Apply(
                        stalls,
                        spare,
                        TopologyEditKind.Remove,
                        cast.Between(6_000, 8_000)
                    )),
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // When the victim is known to be silent, those who would be its majority have answered lately, and do so no more.
    private static Episode VotersLostBeforeARemoval(Cast cast)
    {
        var lost = cast.Between(300, 1_000);
        return new(
            "voters lost before a removal",
            [
                new Fault.Panic(default, cast.Victim, cast.Dice.WindowMs(), cast.Between(4_000, 10_000)),
                .. cast.OtherMinority.Select(voter => cast.Isolate(voter, lost, cast.Between(1_000, 4_000))),
            ]
        );
    }

    // When the master knows the victim to be silent, nobody else has listened for long enough.
    private static Episode RestartsBeforeARemoval(Cast cast) =>
        new(
            "restarts before a removal",
            [
                new Fault.Panic(default, cast.Victim, cast.Dice.WindowMs(), cast.Between(4_000, 10_000)),
                .. cast
                    .Followers.Skip(1)
                    .Select(voter => new Fault.ProcessCrash(cast.Between(300, 600), voter, cast.Between(20, 150), 0)),
            ]
        );

    // Nobody hears the master. What it has appended last is on its way to its disk, with the next term, when it must give way.
    private static Episode CutWhileWritten(Cast cast)
    {
        var length = cast.Between(3_000, 4_000);
        return new(
            "log cut while it is written",
            [
                new Fault.SlowDisk(default, cast.Master, length, cast.Between(500, 700)),
                .. cast.Followers.Select(voter => new Fault.SlowDisk(default, voter, length, cast.Between(250, 400))),
                cast.Isolate(cast.Master, default, length) with
                {
                    OneWay = true,
                },
                new Fault.Storm(default, cast.Between(800, 1_000), cast.Master, EventKind.MemoryFault, 12),
            ]
        );
    }

    // Of five nodes four have a seat after a death, and half of those are too many to lose.
    private static Episode WipedMajority(Cast cast)
    {
        var wiped = new Fault.LostMajority(cast.Between(3_000, 6_000), cast.Dice.Chance.NextBits()) { AreWiped = true };
        return new(
            "wiped majority",
            cast.Dice.Shape.NodeCount == 5 ? [new Fault.Panic(default, cast.Victim, 2_000, null), wiped] : [wiped]
        );
    }

    // Its disk tells of no error: it hangs. The word is its own, since nothing must be said of who is to take over.
    private static Episode StalledMaster(Cast cast) =>
        new(
            "stalled master",
            [
                new Fault.SlowDisk(default, cast.Master, cast.Between(4_000, 8_000), cast.Between(3_000, 6_000)),
                new Fault.Local(cast.Between(10, 300), cast.Master, EventKind.LinkChange, 0),
            ]
        );

    // Several times, for what is held must come after the lead is back and before its connection is given up.
    private static Episode AnswersOfAFormerReign(Cast cast) =>
        new(
            "answers of a former reign",
            [
                .. Enumerable
                    .Range(0, 4)
                    .Select(turn => new Fault.ElectedAgain(
                        TimeSpan.FromSeconds(5 * turn),
                        null,
                        default,
                        cast.Between(900, 1_300),
                        14,
                        cast.Dice.Chance.NextBits()
                    )),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };

    // Neither the master nor a second voter has a road to one that is told to be dead, and is well.
    private static Episode FalseReportBehindABridge(Cast cast) =>
        new(
            "false word behind a bridge",
            [
                new Fault.Cut(
                    default,
                    cast.Between(5_000, 8_000),
                    NodeSet.One(cast.Master).With(cast.Witness),
                    NodeSet.One(cast.Victim),
                    Fault.Cut.BothRails,
                    false,
                    false
                ),
                new Fault.Said(cast.Between(0, 2_000), cast.Witness, cast.Victim, EventKind.Panic, 8_000),
            ]
        );

    // Each names one more node and leaves out another, who may be the master.
    private static Episode NewControlList(Cast cast) =>
        new(
            "new control lists",
            [
                .. cast
                    .Dice.All.Nodes()
                    .Where(node => !cast.Dice.Shape.Topology.IsControl(node))
                    .Concat(cast.Followers)
                    .Take(6)
                    .Select(
                        (node, turn) =>
                            new Fault.Apply(TimeSpan.FromSeconds(2 * turn), node, TopologyEditKind.Seat, default)
                    ),
            ]
        )
        {
            Fits = cast.HasSpare,
        };

    // The first, and a planned stop, meet words for longer than a master tries. Three more meet one at their very instant.
    private static Episode HandoversUnderLoad(Cast cast)
    {
        TimeSpan[] later = [TimeSpan.FromSeconds(14), TimeSpan.FromSeconds(17), TimeSpan.FromSeconds(20)];
        var drained = TimeSpan.FromSeconds(4);
        return new(
            "handovers under load",
            [
                new Fault.Handover(default, null),
                new Fault.Storm(default, cast.Between(900, 1_100), cast.Witness, EventKind.LinkChange, 150)
                {
                    IsSteady = true,
                },
                new Fault.DrainedMaster(drained, cast.Between(4_000, 6_000)),
                new Fault.Storm(drained, cast.Between(1_700, 1_900), cast.Victim, EventKind.MemoryFault, 250)
                {
                    IsSteady = true,
                },
                .. later.Select(at => new Fault.Handover(at, null)),
                .. later.Select(at => new Fault.WordAtAHandover(at, 2_000)),
            ]
        )
        {
            IsSlow = true,
        };
    }

    // Each has lost its seat before the next dies, down to the last of two.
    private static Episode AllButOneInTurn(Cast cast) =>
        new(
            "all but one in turn",
            [
                .. cast.Followers.Select(
                    (voter, turn) =>
                        new Fault.Panic(TimeSpan.FromSeconds(3 * turn), voter, 2_000, cast.Between(20_000, 22_000))
                ),
            ]
        )
        {
            Fits = !cast.HasSpare,
        };

    private static Episode CrossedTopologies(Cast cast) =>
        new(
            "crossed maps",
            [
                .. Enumerable
                    .Range(0, 5)
                    .Select(turn => new Fault.CrossedMap(
                        TimeSpan.FromSeconds(4.5 * turn),
                        null,
                        cast.Dice.Chance.NextBits()
                    )),
            ]
        )
        {
            Fits = cast.Dice.Shape.DieCount == 2,
        };

    // Its seat cannot be taken for long, as too few of the others write. Who starts anew meanwhile has no link to it by the map.
    private static Episode RemovedVoterIsNeeded(Cast cast) =>
        new(
            "removed voter is needed",
            [
                .. cast.OtherMinority.Select(voter => new Fault.StalledDisk(
                    default,
                    voter,
                    cast.Between(12_000, 16_000)
                )),
                new Fault.Apply(
                    cast.Between(100, 1_000),
                    cast.Victim,
                    TopologyEditKind.Remove,
                    cast.Between(18_000, 20_000)
                ),
                .. Enumerable
                    .Range(1, (int)cast.Dice.Chance.Below(2) * 4)
                    .Select(turn => new Fault.ProcessCrash(
                        TimeSpan.FromSeconds(2.5 * turn),
                        cast.Master,
                        cast.Between(50, 300),
                        0
                    )),
            ]
        );
}
