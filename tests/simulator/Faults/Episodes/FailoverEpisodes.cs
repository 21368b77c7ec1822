using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of masters that die with a word (L4).</summary>
internal static class FailoverEpisodes
{
    public const string Bridge = "master dies beside a bridge";
    public const string Candidate = "candidate dies with the votes";

    public static readonly Func<Cast, Episode>[] All = [BesideABridge, CandidateDies];

    // Half of the heirs are on each side, and all peers still say that they hear everybody. One of them does.
    private static Episode BesideABridge(Cast cast)
    {
        var bridge = cast.Followers.Concat(cast.Spares).Last();
        var others = cast.Dice.All.Without(cast.Minority).Without(NodeSet.One(bridge));
        var near = cast.Spares.SkipLast(1).Take(5).Aggregate(cast.Minority, static (some, node) => some.With(node));
        return new(
            Bridge,
            [
                new Fault.Cut(
                    default,
                    cast.Between(2_000, 3_000),
                    near,
                    others.Without(near),
                    Fault.Cut.BothRails,
                    OneWay: false,
                    Holds: false
                ),
                new Fault.Panic(cast.Between(10, 200), cast.Master, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape.NodeCount == 16,
            IsSlow = false,
            Profile = TimingProfile.Default,
            Length = TimeSpan.FromSeconds(10),
        };
    }

    // It is handed the lead, and is dead before the votes have found a way round the cuts.
    private static Episode CandidateDies(Cast cast) =>
        new(
            Candidate,
            [
                .. cast
                    .Followers.Skip(1)
                    .Select(voter => Cast.Part(voter, cast.Victim, cast.Between(100, 120)) with { OneWay = true }),
                new Fault.Handover(default, cast.Victim),
                new Fault.Panic(cast.Between(40, 90), cast.Victim, cast.Dice.WindowMs(), cast.Between(4_000, 8_000)),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
            IsSlow = false,
            Profile = TimingProfile.Default,
            Length = TimeSpan.FromSeconds(10),
        };
}
