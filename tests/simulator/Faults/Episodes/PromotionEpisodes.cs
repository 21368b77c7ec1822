using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes in which a voter dies, and something is in the way of a change of seats.</summary>
internal static class PromotionEpisodes
{
    public const string OneRail = "seat by one rail";

    public static readonly Func<Cast, Episode>[] All = [SpareThatAsksToGo, FirstWitnessParted, PromotionByOneRail];

    // The master has lost the other one (G4).
    private static Episode PromotionByOneRail(Cast cast) =>
        new(
            OneRail,
            [
                cast.Isolate(cast.Master, default, cast.Between(22_000, 24_000)) with
                {
                    DieMask = 1 << (int)cast.Dice.Chance.Below(2),
                },
                new Fault.Panic(cast.Between(5_000, 6_000), cast.Victim, 2_000, cast.Between(13_000, 15_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape is { NodeCount: > 5, DieCount: > 1 },
        };

    // Its request for a power-off waits for a handler that hangs (G4).
    private static Episode SpareThatAsksToGo(Cast cast) =>
        new(
            "spare that asks to go",
            [
                new Fault.Panic(default, cast.Victim, 2_000, cast.Between(8_000, 10_000)),
                new Fault.Local(cast.Between(1, 200), cast.Spare, EventKind.PowerOff, 8_000),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Master, EventKind.PowerOff) with
                {
                    SilentPermille = 1_000,
                },
            ],
            Fits = cast.HasSpare,
        };

    // It answers through peers, who pass no vector on: another voter has to tell of the silence (G3).
    private static Episode FirstWitnessParted(Cast cast) =>
        new(
            "first witness parted",
            [
                Cast.Part(
                    cast.Master,
                    cast.Survivors.First(voter => voter != cast.Master),
                    cast.Between(14_000, 16_000)
                ),
                new Fault.Panic(cast.Between(3_500, 4_500), cast.Victim, 2_000, cast.Between(8_000, 10_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
}
