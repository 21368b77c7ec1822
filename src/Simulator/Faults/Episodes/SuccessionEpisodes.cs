using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of masters that die with a word (L4).</summary>
internal static class SuccessionEpisodes
{
    public const string Bridge = "master dies beside a bridge";
    public const string Candidate = "candidate dies with the votes";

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
        BesideABridge,
        CandidateDies,
    ];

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
