using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of masters that die with a word (L4).</summary>
internal static class SuccessionEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [MastersPanic, RivalsOfOneRank, AllAreToldToDie, OutOfTheMap];

    private static Episode MastersPanic(Cast cast) =>
        new(
            "master's panic alone",
            [new Fault.Panic(default, cast.Master, cast.Dice.WindowMs(), cast.Between(1_000, 8_000))]
        );

    // The first two seats do not hear each other, so each takes itself for the first to stand; and without a third disk neither has enough votes (L4).
    private static Episode RivalsOfOneRank(Cast cast)
    {
        var seats = cast.Dice.Shape.Topology.ControlGroup.Where(voter => voter != cast.Master).ToArray();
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
