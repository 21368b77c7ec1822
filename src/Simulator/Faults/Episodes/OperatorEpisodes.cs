using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of recoveries and maps that an operator orders.</summary>
internal static class OperatorEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [HasteWithoutTheMaster, LeaverRestarts];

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
                new Fault.Apply(default, cast.Victim, MapAct.Remove, cast.Between(13_000, 15_000)),
                new Fault.ProcessCrash(cast.Between(20, 150), cast.Victim, cast.Between(200, 600), 0),
                new Fault.Local(cast.Between(8_000, 10_000), cast.Master, EventKind.LinkChange, 0),
            ]
        );
}
