using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of words that no tag puts to a life, but time alone (F3), or whose tag more lives have.</summary>
internal static class BootEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        PanicAfterAHang,
        DeathBeforeItsRegistration,
        DeathWhileAgentsRestart,
        OldDeathOfAKeptReport,
        LateReportOverUvb,
        BootCountersRestart,
        DeathOnANewDisk,
        TwoDeathsUnderOneBootCounter,
        BackOnANewDisk,
        DeathOfANamesake,
        KeptReportBesideAnIncident,
        HeirOfAnOpenIncident,
        OldDeathFromBehindACut,
        FractionForABootCounter,
    ];

    // Two lives die, and both timeouts end alike where a tag would stand (F3).
    private static Episode FractionForABootCounter(Cast cast)
    {
        var panic = new Fault.Panic(default, cast.Victim, 2_000, cast.Between(1_000, 3_000)) { HasFraction = true };
        return new("fraction for a tag", [panic, panic with { At = cast.Between(12_000, 16_000) }])
        {
            WithoutCounter = NodeSet.One(cast.Victim),
        };
    }

    // The only witness knows the age of its word, and is heard when the victim has long been back.
    private static Episode OldDeathFromBehindACut(Cast cast) =>
        new(
            "old death from behind a cut",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(4_000, 6_000)),
                cast.Isolate(cast.Witness, default, cast.Between(11_000, 14_000)),
                WithoutCounter(cast, cast.Between(10, 200), cast.Witness),
            ]
        );

    // It dies unregistered with tag 2, and is next heard with tag 2 of another disk: by that master, or by one that has just read the claim (ADR 64).
    private static Episode HeirOfAnOpenIncident(Cast cast)
    {
        var (first, off) = (cast.Between(3_000, 3_500), cast.Between(200, 500));
        var (hidden, heard) = (cast.Between(5_000, 5_100), cast.Between(12_000, 12_100));
        var restarts = cast
            .Followers.Append(cast.Master)
            .Select(voter => new Fault.ProcessCrash(heard - cast.Between(200, 300), voter, cast.Between(20, 100), 0));
        return new(
            "heir of an open claim",
            [
                new Fault.LostDisk(default, cast.Spare, off),
                new Fault.PowerCut(first, cast.Spare, off),
                new Fault.Panic(first + off + cast.Between(1, 5), cast.Spare, 35_000, cast.Between(2_500, 3_000)),
                cast.Isolate(cast.Spare, hidden, heard - hidden),
                new Fault.LostDisk(cast.Between(9_000, 9_500), cast.Spare, off),
                new Fault.PowerCut(heard - off, cast.Spare, off),
                .. cast.Dice.Chance.Chance(1, 2) ? restarts : [],
                // It has registered by then; a death before that is a known hole (protocol.md 13).
                new Fault.Panic(cast.Between(22_000, 23_000), cast.Spare, 2_000, cast.Between(1_000, 3_000)),
            ]
        )
        {
            WithoutCounter = default(NodeSet),
            Fits = cast.HasSpare,
        };
    }

    // Two witnesses tell of a reboot that takes its time. One boots before it is heard, and the victim is heard long after that.
    private static Episode KeptReportBesideAnIncident(Cast cast) =>
        new(
            "kept word beside a claim",
            [
                cast.Isolate(cast.Witness, default, cast.Between(5_000, 7_000)),
                .. new[] { cast.Witness, cast.Master }.Select(witness =>
                    WithoutCounter(cast, cast.Between(10, 200), witness) with
                    {
                        Word = EventKind.KernelReboot,
                        WindowMs = 10_000,
                    }
                ),
                new Fault.PowerCut(cast.Between(600, 800), cast.Witness, cast.Between(200, 500)),
            ]
        );

    // Its second life on one disk dies before its agent has spoken. The second on the next disk dies, too: registered, or only heard (F2).
    private static Episode DeathOfANamesake(Cast cast)
    {
        var (first, second) = (cast.Between(3_000, 3_500), cast.Between(13_000, 13_500));
        var off = cast.Between(200, 500);
        Fault[] withoutMaster =
        [
            .. cast
                .Followers.Append(cast.Master)
                .Select(voter => new Fault.StalledDisk(second, voter, cast.Between(6_000, 7_000))),
            new Fault.ProcessCrash(second + cast.Between(1, 100), cast.Master, cast.Between(20, 100), 0),
        ];
        return new(
            "death of a namesake",
            [
                new Fault.LostDisk(default, cast.Spare, off),
                new Fault.PowerCut(first, cast.Spare, off),
                new Fault.Panic(first + off + cast.Between(1, 5), cast.Spare, 2_000, off),
                new Fault.LostDisk(cast.Between(9_500, 10_000), cast.Spare, off),
                new Fault.PowerCut(second, cast.Spare, off),
                .. cast.Dice.Chance.Chance(1, 2) ? withoutMaster : [],
                new Fault.Panic(second + cast.Between(4_500, 5_500), cast.Spare, 10_000, cast.Between(4_000, 6_000)),
            ]
        )
        {
            WithoutCounter = default(NodeSet),
            Fits = cast.HasSpare,
        };
    }

    // It has registered with tag 1, dies unregistered with tag 2, and has 1 again when all voters start anew and read that claim.
    private static Episode BackOnANewDisk(Cast cast)
    {
        var fence = HandlerEpisodes.Handler(cast, "fence", cast.Master, EventKind.Panic);
        var (voters, stall) = (cast.Followers.Append(cast.Master).ToArray(), cast.Between(4_000, 4_100));
        return new(
            "back on a new disk",
            [
                new Fault.LostDisk(default, cast.Spare, cast.Between(200, 500)),
                .. voters.Select(voter => new Fault.StalledDisk(stall, voter, cast.Between(4_500, 5_000))),
                new Fault.PowerCut(stall, cast.Spare, cast.Between(200, 500)),
                new Fault.ProcessCrash(stall + cast.Between(1, 100), cast.Master, cast.Between(20, 100), 0),
                new Fault.Panic(cast.Between(7_500, 8_000), cast.Spare, 10_000, cast.Between(4_000, 6_000)),
                .. voters.Select(voter => new Fault.ProcessCrash(
                    cast.Between(11_500, 11_600),
                    voter,
                    cast.Between(3_000, 3_200),
                    0
                )),
                new Fault.LostDisk(cast.Between(11_700, 11_800), cast.Spare, cast.Between(200, 500)),
            ]
        )
        {
            Handlers =
            [
                fence with
                {
                    Declaration = fence.Declaration with { Deadline = TimeSpan.FromSeconds(15), Idempotent = true },
                    SilentPermille = 1_000,
                },
            ],
            WithoutCounter = default(NodeSet),
            Fits = cast.HasSpare,
        };
    }

    // Each new disk counts from 1: two lives in a row have one tag, and the second one panics, or lives on (S6, L3).
    private static Episode BootCountersRestart(Cast cast) =>
        new(
            "tags begin anew",
            [
                new Fault.LostDisk(default, cast.Spare, cast.Between(200, 500)),
                new Fault.LostDisk(cast.Between(5_000, 6_000), cast.Spare, cast.Between(3_000, 4_000)),
                cast.Dice.Chance.Chance(1, 2)
                    ? new Fault.Panic(cast.Between(16_000, 20_000), cast.Spare, 2_000, cast.Between(1_000, 3_000))
                    : new Fault.Local(cast.Between(16_000, 20_000), cast.Spare, EventKind.LinkChange, 0),
            ]
        )
        {
            WithoutCounter = default(NodeSet),
            Fits = cast.HasSpare,
        };

    // Its tag is 1, whatever the log knows of its machine.
    private static Episode DeathOnANewDisk(Cast cast) =>
        new(
            "death on a new disk",
            [
                .. cast
                    .Followers.Append(cast.Master)
                    .Select(voter => new Fault.StalledDisk(default, voter, cast.Between(8_000, 9_000))),
                new Fault.ProcessCrash(cast.Between(1, 100), cast.Master, cast.Between(20, 100), 0),
                new Fault.LostDisk(default, cast.Spare, cast.Between(200, 1_000)),
                new Fault.Panic(cast.Between(6_000, 7_500), cast.Spare, 10_000, cast.Between(4_000, 6_000)),
            ]
        )
        {
            WithoutCounter = default(NodeSet),
            Fits = cast.HasSpare,
        };

    // As in a cluster that was installed at one time, two machines have booted equally often. The log knows neither's last life.
    private static Episode TwoDeathsUnderOneBootCounter(Cast cast)
    {
        var rebootsAt = cast.Between(4_000, 5_000);
        return new("two deaths under one tag", [.. cast.Spares.Take(2).SelectMany(Dies)])
        {
            WithoutCounter = default(NodeSet),
            Fits = cast.Spares.Count() >= 2,
        };

        Fault[] Dies(NodeId node) =>
            [
                new Fault.LostDisk(default, node, cast.Between(200, 1_000)),
                new Fault.PowerCut(rebootsAt, node, cast.Between(200, 1_000)),
                cast.Isolate(node, rebootsAt, cast.Between(5_500, 6_000)),
                new Fault.Panic(rebootsAt + cast.Between(4_000, 5_000), node, 10_000, cast.Between(4_000, 6_000)),
            ];
    }

    // A machine hangs for longer than a window before its watchdog has it panic.
    private static Episode PanicAfterAHang(Cast cast)
    {
        var reported = cast.Between(7_000, 12_000);
        return new(
            "panic after a hang",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(16_000, 20_000)),
                WithoutCounter(cast, reported, cast.Witness),
                WithoutCounter(cast, reported + cast.Between(0, 1_500), cast.Master),
            ]
        )
        {
            Fits = !cast.Dice.Shape.Uvb,
        };
    }

    // Nobody can be elected for as long as the victim's next life lasts.
    private static Episode DeathBeforeItsRegistration(Cast cast) =>
        new(
            "death before its registration",
            [
                .. cast.Survivors.Select(voter => new Fault.StalledDisk(default, voter, cast.Between(8_000, 9_000))),
                new Fault.ProcessCrash(cast.Between(1, 100), cast.Master, cast.Between(20, 100), 0),
                new Fault.PowerCut(default, cast.Victim, cast.Between(200, 1_000)),
                new Fault.Panic(cast.Between(6_000, 7_500), cast.Victim, 10_000, cast.Between(4_000, 6_000)),
            ]
        )
        {
            WithoutCounter = NodeSet.One(cast.Victim),
        };

    // Whoever leads next reads the victim's registration from its disk, after the words were said.
    private static Episode DeathWhileAgentsRestart(Cast cast) =>
        new(
            "death while agents restart",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(200, 1_000)),
                .. cast.Survivors.Select(voter => new Fault.ProcessCrash(
                    cast.Between(7_000, 7_500),
                    voter,
                    cast.Between(1_500, 3_000),
                    0
                )),
                new Fault.Panic(cast.Between(7_600, 8_000), cast.Victim, 10_000, cast.Between(2_000, 4_000)),
            ]
        )
        {
            WithoutCounter = NodeSet.One(cast.Victim),
        };

    // The only witness boots before the victim does, and is heard when that has long been back.
    private static Episode OldDeathOfAKeptReport(Cast cast) =>
        new(
            "old death of a kept word",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(4_000, 6_000)),
                cast.Isolate(cast.Witness, default, cast.Between(11_000, 14_000)),
                WithoutCounter(cast, cast.Between(10, 200), cast.Witness),
                new Fault.PowerCut(cast.Between(600, 800), cast.Witness, cast.Between(200, 500)),
            ]
        );

    // A kernel with many dead peers repeats itself for up to 40 s beyond its window.
    private static Episode LateReportOverUvb(Cast cast)
    {
        var report = cast.Dice.Chance.Chance(1, 2) ? EventKind.Panic : EventKind.KernelReboot;
        return new(
            "late word over UVB",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(52_000, 54_000)),
                WithoutCounter(cast, default, cast.Witness) with
                {
                    Word = report,
                    WindowMs = 10_000,
                },
                WithoutCounter(cast, cast.Between(41_000, 50_000), cast.Master) with
                {
                    Word = report,
                },
            ]
        )
        {
            Fits = cast.Dice.Shape.Uvb,
            Length = TimeSpan.FromSeconds(55),
        };
    }

    private static Fault.ForgedRecord WithoutCounter(Cast cast, TimeSpan at, NodeId witness) =>
        new(at, witness, cast.Victim, EventKind.Panic, 2_000, IsTagged: false);
}
