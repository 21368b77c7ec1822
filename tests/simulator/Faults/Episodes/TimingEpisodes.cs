using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes in which some agents keep the rhythm that the map had before, or have lost time.</summary>
internal static class TimingEpisodes
{
    public const string QuickAgain = "death behind a slower rhythm";

    public static readonly Func<Cast, Episode>[] All =
    [
        DeathBesideAnotherTiming,
        SlowerNodeIsDeaf,
        SlowerNodeBehindABridge,
        FrozenMachine,
        DeathBehindASlowerTiming,
    ];

    // The others have known the victim as slower than they are, and it has their rhythm when it dies (S9).
    private static Episode DeathBehindASlowerTiming(Cast cast) =>
        new(
            QuickAgain,
            [
                new Fault.Retime(default, TimingProfile.Fast.Name, NodeSet.One(cast.Spare), cast.Between(7_000, 8_000)),
                new Fault.PowerCut(cast.Between(20_000, 22_000), cast.Spare, cast.Between(6_000, 8_000)),
            ]
        )
        {
            Profile = TimingProfile.Calm,
            Length = TimeSpan.FromSeconds(32),
        };

    // By its clock all that it sends from then on was held for as long as it stood still (S9, L3).
    private static Episode FrozenMachine(Cast cast) =>
        new("frozen machine", [new Fault.FrozenMachine(default, cast.Victim, cast.Between(3_000, 8_000))]);

    // Whoever has the quicker rhythm leads, and waits for what the others hear (S9).
    private static Episode DeathBesideAnotherTiming(Cast cast)
    {
        var (from, to) = cast.Dice.Chance.Below(3) switch
        {
            0 => (TimingProfile.Calm, TimingProfile.Fast),
            1 => (TimingProfile.Default, TimingProfile.Fast),
            _ => (TimingProfile.Default, TimingProfile.Calm),
        };
        return new(
            "death beside another rhythm",
            [
                new Fault.Retime(default, to.Name, NodeSet.One(cast.Witness), cast.Between(27_000, 30_000)),
                new Fault.PowerCut(cast.Between(8_000, 10_000), cast.Spare, cast.Between(17_000, 19_000)),
            ]
        )
        {
            Profile = from,
            Length = TimeSpan.FromSeconds(35),
        };
    }

    // It answers no probe, and one peer alone hears its heartbeats.
    private static Episode SlowerNodeBehindABridge(Cast cast)
    {
        var deaf = SlowerNodeIsDeaf(cast);
        var cut = deaf.Faults.OfType<Fault.Cut>().Single();
        var others = cast.Dice.All.Nodes().Except([cast.Spare, cast.Witness]);
        return deaf with
        {
            Name = "slower node behind a bridge",
            Faults =
            [
                .. deaf.Faults,
                .. others.Select(node => Cast.Part(node, cast.Spare, cut.Lasts) with { At = cut.At }),
            ],
        };
    }

    // It answers no probe, and its heartbeats come on time.
    private static Episode SlowerNodeIsDeaf(Cast cast) =>
        new(
            "slower node is deaf",
            [
                new Fault.Retime(
                    default,
                    TimingProfile.Fast.Name,
                    NodeSet.One(cast.Spare),
                    cast.Between(15_000, 18_000)
                ),
                cast.Deafen(cast.Spare, cast.Between(1_000, 3_000)) with
                {
                    At = cast.Between(8_000, 10_000),
                },
            ]
        )
        {
            Profile = cast.Dice.Chance.Chance(1, 2) ? TimingProfile.Calm : TimingProfile.Default,
        };
}
