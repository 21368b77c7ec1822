using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes in which something happens that only the map in force explains, and no file that a process was started with.</summary>
internal static class TopologyEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        NewcomerDies,
        NewcomerAndAnotherMaster,
        ReportBeforeItsAddress,
        GapInTheIds,
        BackAtOnce,
        TornTopology,
    ];

    // It changes nothing, and the next one is taken (S10).
    private static Episode TornTopology(Cast cast) =>
        new(
            "torn map",
            [
                new Fault.TornMap(default, cast.Witness),
                new Fault.Apply(cast.Between(2_000, 3_000), cast.Victim, TopologyEditKind.Move, default),
            ]
        )
        {
            Length = TimeSpan.FromSeconds(5),
            Fits = cast.Dice.Shape.NodeCount <= 5,
        };

    private static Episode NewcomerDies(Cast cast)
    {
        var (dies, off) = (cast.Between(16_000, 17_000), cast.Between(6_000, 7_000));
        return new(
            "newcomer dies",
            [
                .. Grow(cast),
                cast.Dice.Chance.Chance(1, 2)
                    ? new Fault.Panic(dies, Last(cast), 3_000, off)
                    : new Fault.PowerCut(dies, Last(cast), off),
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // That one followed when the map grew, or is started with the file of before.
    private static Episode NewcomerAndAnotherMaster(Cast cast)
    {
        var moves = cast.Between(15_000, 16_000);
        return new(
            "newcomer and another master",
            [
                .. Grow(cast),
                .. cast.Dice.Chance.Chance(1, 2)
                    ? Restart(cast, cast.Dice.All, moves)
                    : [new Fault.Handover(moves, null)],
                new Fault.Local(cast.Between(20_000, 21_000), Last(cast), EventKind.MemoryFault, 0),
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // Every voter holds the word yet when its address is somebody's, and one of them begins to lead (F5).
    private static Episode ReportBeforeItsAddress(Cast cast) =>
        new(
            "word before its address",
            [
                new Fault.Apply(default, cast.Spare, TopologyEditKind.Misaddress, default),
                Forged(cast, cast.Between(2_000, 3_000), cast.Spare),
                new Fault.Apply(cast.Between(6_000, 7_000), cast.Spare, TopologyEditKind.Readdress, default),
                new Fault.Handover(cast.Between(9_000, 11_000), cast.Victim),
            ]
        );

    // A voter leaves for good, and another one dies: the highest id is named by its CNA, and needed for a seat.
    private static Episode GapInTheIds(Cast cast) =>
        new(
            "gap in the ids",
            [
                new Fault.Apply(default, cast.Victim, TopologyEditKind.Remove, default) { StaysOut = true },
                new Fault.PowerCut(cast.Between(6_000, 7_000), cast.Victim, null),
                Forged(cast, cast.Between(8_000, 9_000), Last(cast)) with
                {
                    HasForeignEid = true,
                },
                new Fault.Panic(
                    cast.Between(18_000, 20_000),
                    cast.Master,
                    3_000,
                    cast.HasSpare ? null : cast.Between(3_000, 4_000)
                ),
            ]
        )
        {
            Fits = cast.Spares.Count() == 2,
        };

    // Its links were never let go (M3). Then it is said to die, and meets an empty disk.
    private static Episode BackAtOnce(Cast cast) =>
        new(
            "back at once",
            [
                new Fault.Apply(default, cast.Spare, TopologyEditKind.Remove, cast.Between(300, 1_200))
                {
                    RunsOn = true,
                },
                Forged(cast, cast.Between(6_000, 7_000), cast.Spare),
                new Fault.LostDisk(cast.Between(12_000, 13_000), cast.Victim, cast.Between(200, 500)),
            ]
        )
        {
            Fits = cast.HasSpare,
        };

    // Every life begins with all its machines, so the last one leaves first.
    private static Fault[] Grow(Cast cast)
    {
        var starts = cast.Between(5_000, 5_500);
        return
        [
            new Fault.Apply(default, Last(cast), TopologyEditKind.Remove, cast.Between(8_000, 8_500)),
            new Fault.NewFiles(starts),
            .. Restart(cast, cast.Dice.All.Without(NodeSet.One(Last(cast))), starts),
        ];
    }

    private static IEnumerable<Fault> Restart(Cast cast, NodeSet nodes, TimeSpan at) =>
        nodes
            .Nodes()
            .Select(node => new Fault.ProcessCrash(at + cast.Between(1, 200), node, cast.Between(100, 300), 0));

    private static Fault.ForgedRecord Forged(Cast cast, TimeSpan at, NodeId victim) =>
        new(at, cast.Witness, victim, EventKind.Panic, 2_000, IsTagged: true);

    private static NodeId Last(Cast cast) => new(cast.Dice.Shape.NodeCount - 1);
}
