using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of disks that are busy, go back or are gone.</summary>
internal static class DiskEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        DiskGoesBack,
        NewestLogWithoutAVote,
        TwoStuckDisks,
        AloneWithALostVote,
        ElectionBesideALostDisk,
        EmptyBesideForeign,
        RestartWithATail,
        LongerLogOfOneSurvivor,
        StuckUnderATrickle,
        LostDiskUnderANewMaster,
        AllVotersWiped,
        DamagedLedgers,
        HungDisk,
        SnapshotsForAStalledDisk,
        AnswerOfAFormerDisk,
    ];

    // It is behind every log, and is sent one snapshot after the other (S12).
    private static Episode SnapshotsForAStalledDisk(Cast cast) =>
        new(
            "snapshots for a stalled disk",
            [
                new Fault.StalledDisk(default, cast.Victim, cast.Between(22_000, 24_000)),
                new Fault.Storm(default, cast.Between(20_000, 22_000), cast.Master, EventKind.LinkChange, 80),
            ]
        )
        {
            Tables = new TableLimits(1_000, 4, 2, 4),
            CompactsAlone = NodeSet.One(cast.Master).With(cast.Witness),
            Profile = TimingProfile.Default,
            Fits = cast.Dice.Shape.NodeCount == 3,
        };

    // What a peer has passed on for the old one is held, and comes behind the hello of the new one (B5).
    private static Episode AnswerOfAFormerDisk(Cast cast)
    {
        var lost = cast.Between(3_000, 3_100);
        var others = cast.Dice.All.Nodes().Except([cast.Victim, cast.Witness]);
        return new(
            "answer of a former disk",
            [
                .. others.Select(node => Cast.Part(node, cast.Victim, lost)),
                Cast.Part(cast.Witness, cast.Master, cast.Between(900, 1_500)) with
                {
                    At = lost - cast.Between(120, 150),
                    OneWay = true,
                    Holds = true,
                },
                new Fault.LostDisk(lost, cast.Victim, cast.Between(100, 200)),
            ]
        )
        {
            Profile = TimingProfile.Default,
            Length = TimeSpan.FromSeconds(10),
            Fits = cast.Dice.Shape.NodeCount == 5,
        };
    }

    // Only nodes without a seat can tell that this is no first start (B3). While a term waits for their disks they say no more than hello.
    private static Episode AllVotersWiped(Cast cast) =>
        new(
            "all voters wiped",
            [
                .. cast
                    .Spares.Skip(1)
                    .Select(spare => new Fault.StalledDisk(default, spare, cast.Between(3_000, 4_000))),
                new Fault.Handover(cast.Between(10, 100), cast.Witness),
                new Fault.WipedVoters(cast.Between(1_500, 1_550)),
                cast.Isolate(cast.Spare, cast.Between(1_550, 1_590), cast.Between(1_000, 2_000)),
            ]
        )
        {
            Fits = cast.Spares.Count() >= cast.Dice.Shape.VoterCount,
            IsSlow = true,
        };

    // For most of the time no error tells the master why its writes do not finish (L4).
    private static Episode HungDisk(Cast cast) =>
        new(
            "hung disk",
            [
                new Fault.StalledDisk(default, cast.Master, cast.Between(17_000, 22_000))
                {
                    NoticedAfter = TimeSpan.FromSeconds(15),
                },
                new Fault.Storm(default, cast.Between(18_000, 20_000), cast.Witness, EventKind.LinkChange, 12),
            ]
        );

    // The voters are enough to bootstrap, and for a while they reach no node that knows the cluster (B8).
    private static Episode DamagedLedgers(Cast cast) =>
        new(
            "damaged ledgers",
            [
                .. cast.Spares.Select(spare => cast.Isolate(spare, cast.Between(900, 950), cast.Between(2_000, 3_000))),
                new Fault.WipedVoters(cast.Between(1_000, 1_050)) { IsDamage = true },
            ]
        )
        {
            Fits = cast.HasSpare && cast.Spares.Count() < cast.Dice.Shape.VoterCount,
        };

    // Only the log tells the next master that this disk went back, and nobody else can have its seat (B5).
    private static Episode LostDiskUnderANewMaster(Cast cast) =>
        new(
            "lost disk under a new master",
            [
                new Fault.Storm(default, cast.Between(100, 300), cast.Master, EventKind.LinkChange, 6),
                new Fault.ForgetfulDisk(cast.Between(1_000, 1_200), cast.Victim, cast.Between(200, 1_500), 2)
                {
                    IsKept = true,
                },
                new Fault.Handover(cast.Between(5_000, 7_000), cast.Witness),
            ]
        )
        {
            Fits = !cast.HasSpare,
        };

    // No entry is the newest for as long as a disk may be stuck.
    private static Episode StuckUnderATrickle(Cast cast) =>
        new(
            "stuck under a trickle",
            [
                new Fault.SlowDisk(default, cast.Master, cast.Between(1_000, 2_000), cast.Between(9_000, 10_000)),
                .. Enumerable
                    .Range(0, 25)
                    .Select(nth => new Fault.Local(
                        TimeSpan.FromMilliseconds(380 * nth) + cast.Between(1, 60),
                        cast.Master,
                        EventKind.LinkChange,
                        0
                    )),
            ]
        );

    // Both know as much to be committed (R1).
    private static Episode LongerLogOfOneSurvivor(Cast cast) =>
        new(
            "longer log of one survivor",
            [
                cast.Isolate(cast.Victim, default, cast.Between(1_200, 1_500)),
                .. cast
                    .Followers.Skip(2)
                    .Select(voter => new Fault.StalledDisk(default, voter, cast.Between(1_200, 1_500))),
                new Fault.Local(cast.Between(10, 300), cast.Master, EventKind.MemoryFault, 0),
                new Fault.LostMajority(cast.Between(700, 900), cast.Dice.Chance.NextBits()) { Spared = cast.Minority },
            ]
        )
        {
            Fits = cast.Dice.Shape.NodeCount == 5,
        };

    // The master that knew what it had leads on, and then has no majority without it (B5).
    private static Episode DiskGoesBack(Cast cast) =>
        new(
            "disk goes back",
            [
                new Fault.Storm(default, cast.Between(100, 300), cast.Master, EventKind.LinkChange, 6),
                new Fault.ForgetfulDisk(
                    cast.Between(1_000, 1_200),
                    cast.Victim,
                    cast.Between(200, 1_500),
                    1 + (int)cast.Dice.Chance.Below(4)
                ),
                .. cast.OtherMinority.Select(voter => new Fault.SlowDisk(
                    cast.Between(1_000, 1_200),
                    voter,
                    cast.Between(4_000, 6_000),
                    cast.Between(200, 400)
                )),
            ]
        );

    // The voters that survive were cut off, so what was committed last is left only where there is no seat.
    private static Episode NewestLogWithoutAVote(Cast cast)
    {
        var lost = cast.Between(1_500, 3_000);
        var left = cast.Minority;
        return new(
            "newest log without a seat",
            [
                .. left.Nodes().Select(voter => cast.Isolate(voter, default, lost + cast.Between(50, 500))),
                new Fault.Local(cast.Between(10, 300), cast.Master, EventKind.MemoryFault, 0),
                new Fault.LostMajority(lost, cast.Dice.Chance.NextBits()) { Spared = left },
            ]
        )
        {
            Fits = cast.HasSpare,
        };
    }

    // A majority of the others has all, and not all of them.
    private static Episode TwoStuckDisks(Cast cast) =>
        new(
            "two stuck disks",
            [
                new Fault.SlowDisk(default, cast.Master, cast.Between(4_000, 8_000), cast.Between(3_000, 6_000)),
                new Fault.StalledDisk(default, cast.Victim, cast.Between(6_000, 8_000)),
                new Fault.Local(cast.Between(10, 300), cast.Master, EventKind.LinkChange, 0),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };

    // Its stuck master hands over, and the successor asks a voter that knows its own disk to be lost (B5).
    private static Episode ElectionBesideALostDisk(Cast cast) =>
        new(
            "election beside a lost disk",
            [
                new Fault.StuckAfterALoss(default, cast.Between(6_000, 8_000)),
                new Fault.Storm(default, cast.Between(100, 300), cast.Master, EventKind.LinkChange, 6),
                new Fault.ForgetfulDisk(cast.Between(1_000, 1_200), cast.Victim, cast.Between(200, 1_500), 2),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };

    // A master appends alone, and starts anew with an old commit index. The next one sends it a snapshot that ends before what it has appended.
    private static Episode RestartWithATail(Cast cast) =>
        new(
            "restart with a tail",
            [
                .. Enumerable
                    .Range(0, 3)
                    .SelectMany(round => AppendAloneAndRestart(cast, TimeSpan.FromSeconds(6 * round))),
            ]
        )
        {
            CompactsAlone = cast.Dice.All.Without(NodeSet.One(cast.Master)),
        };

    private static Fault[] AppendAloneAndRestart(Cast cast, TimeSpan at) =>
        [
            cast.Isolate(cast.Master, at, cast.Between(800, 1_000)),
            new Fault.Storm(at, cast.Between(10, 100), cast.Master, EventKind.LinkChange, 2) { IsSteady = true },
            new Fault.ProcessCrash(at + cast.Between(200, 300), cast.Master, cast.Between(600, 800), 0),
            new Fault.Handover(at + TimeSpan.FromSeconds(4), cast.Master),
        ];

    // The empty one hears the foreigner before it hears anybody else.
    private static Episode EmptyBesideForeign(Cast cast)
    {
        var both = NodeSet.One(cast.Victim).With(cast.Witness);
        return new(
            "empty beside foreign",
            [
                cast.Isolate(cast.Victim, default, cast.Between(4_000, 5_000)) with
                {
                    To = cast.Dice.All.Without(both),
                },
                new Fault.EmptyBesideForeign(
                    default,
                    cast.Victim,
                    cast.Witness,
                    cast.Between(9_000, 11_000),
                    cast.Dice.Chance.NextBits()
                ),
            ]
        )
        {
            Fits = cast.Dice.Shape.VoterCount == 5,
        };
    }

    private static Episode AloneWithALostVote(Cast cast) =>
        new(
            "alone with a lost seat",
            [
                new Fault.AloneAfterALoss(default, cast.Between(310, 450)),
                new Fault.BitFlip(default, cast.Victim, cast.Between(200, 1_000)),
            ]
        );
}
