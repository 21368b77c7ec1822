using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of a cluster that is recovered more than once.</summary>
internal static class RecoveryEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [SecondRecovery, RecoveriesLongAgo, RecoveredApart];

    // Each half has declared the other's disk lost; a third node meets both (R5).
    private static Episode RecoveredApart(Cast cast) =>
        new(
            "recovered apart",
            [new Fault.RecoveredApart(default, cast.Between(6_000, 8_000), NodeSet.One(cast.Master).With(cast.Victim))]
        )
        {
            Profile = TimingProfile.Default,
            Length = TimeSpan.FromSeconds(10),
            Fits = cast.HasSpare && cast.Dice.Shape.NodeCount == 4,
        };

    // The same nodes are lost twice, and then operators do more than the audit keeps: nothing else holds the first recovery in a snapshot.
    private static Episode RecoveriesLongAgo(Cast cast)
    {
        var loss = new Fault.LostMajority(cast.Between(1, 500), cast.Dice.Chance.NextBits())
        {
            AreWiped = true,
            Spared = cast.Minority,
        };
        return new(
            "recoveries long ago",
            [
                loss,
                loss with
                {
                    At = cast.Between(12_000, 13_000),
                },
                .. Enumerable
                    .Range(0, AuditRecord.EntriesMax + 30)
                    .Select(_ => new Fault.Muting(
                        cast.Between(24_000, 36_000),
                        cast.Victim,
                        null,
                        cast.Between(200, 400)
                    )),
            ]
        )
        {
            Length = TimeSpan.FromSeconds(40),
            CompactsAlone = NodeSet.One(cast.Victim),
            Fits = cast.Dice.Shape.NodeCount == 3,
        };
    }

    // A node without a seat may hear of both at once. Then snapshots stand for them, and agents start from those.
    private static Episode SecondRecovery(Cast cast)
    {
        var chance = cast.Dice.Chance;
        var second = cast.Between(20_000, 22_000);
        var after = second + cast.Between(9_000, 12_000);
        return new(
            "second recovery",
            [
                Loss(cast.Between(1, 500)),
                .. cast.Spares.TakeLast((int)chance.Below(2)).Select(spare => cast.Isolate(spare, default, after)),
                Loss(second),
                new Fault.Storm(after, cast.Between(1_000, 2_000), cast.Spare, EventKind.LinkChange, 20),
                .. cast.Followers.Select(voter => new Fault.ProcessCrash(
                    after + cast.Between(2_000, 9_000),
                    voter,
                    cast.Between(50, 300),
                    0
                )),
            ]
        )
        {
            Length = TimeSpan.FromSeconds(50),
            Fits = cast.Dice.Shape.NodeCount <= 7,
        };

        Fault Loss(TimeSpan at) => new Fault.LostMajority(at, chance.NextBits()) { AreWiped = chance.Chance(1, 2) };
    }
}
