using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of masters that die with a word (L4).</summary>
internal static class SuccessionEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        MastersPanic,
        RivalsOfOneRank,
        AllAreToldToDie,
        OutOfTheMap,
        MissedMaster,
        LastSeatAhead,
        TwoSeatsBehind,
        OwnWordsAndMore,
    ];

    // One voter is deaf for the whole of a short term, and still waits for the master before it.
    private static Episode MissedMaster(Cast cast)
    {
        var dies = cast.Between(100, 220);
        return new(
            "missed master",
            [
                cast.Deafen(cast.Victim, dies + cast.Between(10, 30)),
                new Fault.Handover(default, cast.Witness),
                new Fault.Panic(dies, cast.Witness, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        );
    }

    // The first seat has the yes of a majority, and for a full disk not its votes. Only the last can win.
    private static Episode LastSeatAhead(Cast cast)
    {
        var seats = cast.Heirs;
        return new(
            "last seat ahead",
            [new Fault.StalledDisk(default, seats[^2], cast.Between(1_500, 2_500)), .. DieAheadOf(seats[..^1], cast)]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
    }

    // The first is refused, and the second, which has not heard it, asks in its turn.
    private static Episode TwoSeatsBehind(Cast cast)
    {
        var seats = cast.Heirs;
        return new(
            "two seats behind",
            [
                Cast.Part(seats[0], seats[1], cast.Between(300, 400)) with
                {
                    OneWay = true,
                },
                .. DieAheadOf(seats[..2], cast),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
    }

    // These miss the master's last entry.
    private static Fault[] DieAheadOf(NodeId[] behind, Cast cast) =>
        [
            .. behind.Select(voter => Cast.Part(cast.Master, voter, cast.Between(28, 30))),
            new Fault.Local(cast.Between(1, 3), cast.Master, EventKind.MemoryFault, 0),
            new Fault.Panic(cast.Between(31, 40), cast.Master, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
        ];

    // When its word is committed nobody has all of its log.
    private static Episode OwnWordsAndMore(Cast cast) =>
        new(
            "own words and more",
            [
                new Fault.Storm(
                    cast.Between(1_500, 1_505),
                    cast.Between(300, 400),
                    cast.Witness,
                    EventKind.LinkChange,
                    30
                )
                {
                    IsSteady = true,
                },
                new Fault.Said(cast.Between(1_510, 1_530), cast.Master, cast.Master, EventKind.KernelReboot, 8_000),
            ]
        )
        {
            IsSlow = true,
        };

    private static Episode MastersPanic(Cast cast) =>
        new(
            "master's panic alone",
            [new Fault.Panic(default, cast.Master, cast.Dice.WindowMs(), cast.Between(1_000, 8_000))]
        );

    // The first two seats do not hear each other, so each takes itself for the first to stand; and without a third disk neither has enough votes (L4).
    private static Episode RivalsOfOneRank(Cast cast)
    {
        var seats = cast.Heirs;
        var dies = cast.Between(2_000, 3_000);
        return new(
            "rivals of one rank",
            [
                Cast.Part(seats[0], seats[1], cast.Between(5_000, 6_000)),
                new Fault.StalledDisk(dies, seats[^1], cast.Between(700, 900)),
                new Fault.Panic(dies, cast.Master, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
    }

    // Of all these words only the one on the master is true.
    private static Episode AllAreToldToDie(Cast cast) =>
        new(
            "all are told to die",
            [
                .. cast.Followers.Select(voter => new Fault.ForgedRecord(
                    default,
                    cast.Master,
                    voter,
                    EventKind.Panic,
                    cast.Dice.WindowMs(),
                    IsTagged: true
                )),
                new Fault.Panic(cast.Between(300, 900), cast.Master, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        );

    // Between the commit of the map that has it no more and its handover.
    private static Episode OutOfTheMap(Cast cast) =>
        new(
            "master dies out of the map",
            [
                new Fault.Apply(default, cast.Master, MapAct.Remove, cast.Between(9_000, 12_000)),
                new Fault.Panic(cast.Between(20, 200), cast.Master, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        );
}
