using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of handlers at work.</summary>
internal static class HandlerEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        PanicBehindAReboot,
        RestartUnderAStart,
        TasksOfTwoProcesses,
        MasterSleepsOnAStart,
        BackBeforeTheAnswer,
        ReloadUnderATask,
        ReportAfterTheVerdict,
        StartReadLate,
        FenceWithoutAReport,
        StartBehindAHandover,
        SilenceOverBeforeItsCommit,
        DroppedWhileAway,
        OffBehindAReboot,
        VerdictOfAFirstReign,
        HandlerBehindAPeer,
        HandlerThatMoves,
    ];

    // It has left its node when the start comes, and is at the master's when that is heard there, once on each rail (H3).
    private static Episode HandlerThatMoves(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Witness, EventKind.Panic);
        fence = fence with { Declaration = fence.Declaration with { Idempotent = false } };
        var leaves = cast.Between(500, 1_000);
        return new(
            "handler that moves",
            [
                new Fault.HandlersRestart(default, cast.Master, leaves + cast.Between(150, 200)),
                cast.Isolate(cast.Witness, leaves, cast.Between(60, 90)) with
                {
                    OneWay = true,
                    Holds = true,
                },
                new Fault.HandlersRestart(leaves + cast.Between(1, 5), cast.Witness, cast.Between(3_000, 5_000)),
                new Fault.Said(leaves + cast.Between(5, 20), cast.Master, cast.Spare, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers = [fence, fence with { Node = cast.Master }],
            // With a quicker one what is held is missed, and the answer takes one road through peers.
            Profile = TimingProfile.Calm,
        };
    }

    // Its process has never had a connection to the master (H1).
    private static Episode HandlerBehindAPeer(Cast cast) =>
        new(
            "handler behind a peer",
            [
                new Fault.ProcessCrash(default, cast.Witness, cast.Between(300, 500), 0),
                Cast.Part(cast.Master, cast.Witness, cast.Between(12_000, 14_000)) with
                {
                    At = cast.Between(150, 200),
                },
                new Fault.Said(cast.Between(5_000, 7_000), cast.Master, cast.Spare, EventKind.KernelReboot, 8_000),
            ]
        )
        {
            Handlers = [Handler(cast, "drain", cast.Witness, EventKind.KernelReboot)],
            Fits = cast.HasSpare,
        };

    // What the master appends alone gives way; its successor's call hangs, and then it leads again (H3).
    private static Episode VerdictOfAFirstReign(Cast cast)
    {
        var drain = new HandlerDeclaration(
            "drain",
            [EventKind.KernelReboot],
            TimeSpan.FromSeconds(8),
            true,
            true,
            false
        );
        return new(
            "verdict of a first reign",
            [
                new Fault.Said(default, cast.Master, cast.Spare, EventKind.KernelReboot, 20_000),
                cast.Isolate(cast.Master, cast.Between(60, 80), cast.Between(1_500, 1_700)),
                new Fault.Handlers(cast.Between(200, 300), cast.Between(1_700, 1_800), HandlerTrouble.Hung),
                new Fault.Handover(cast.Between(2_500, 3_000), cast.Master),
            ]
        )
        {
            Handlers =
            [
                .. new[] { cast.Master, cast.Witness }.Select(node => new HandlerPlan(
                    drain,
                    node,
                    TimeSpan.FromMilliseconds(500),
                    0,
                    0
                )),
            ],
        };
    }

    // Its shutdown hangs, and somebody has it switched off: the newest claim is not the one whose fence waits.
    private static Episode OffBehindAReboot(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Witness, EventKind.KernelReboot);
        return new(
            "off behind a reboot",
            [
                new Fault.Said(default, cast.Victim, cast.Victim, EventKind.KernelReboot, 8_000),
                new Fault.Local(cast.Between(1_000, 2_000), cast.Victim, EventKind.PowerOff, 6_000),
                new Fault.PowerCut(cast.Between(2_500, 3_500), cast.Victim, cast.Between(5_000, 8_000)),
            ]
        )
        {
            Handlers = [fence with { Declaration = fence.Declaration with { Required = false, NeedsSilence = true } }],
        };
    }

    // Nobody is heard that has it, so it may be dropped; and its node is back with it afterwards (H1).
    private static Episode DroppedWhileAway(Cast cast) =>
        new(
            "dropped while away",
            [
                new Fault.DroppedHandlers(default, cast.Victim, cast.Master, cast.Between(8_000, 9_000)),
                cast.Isolate(cast.Victim, cast.Between(500, 1_000), cast.Between(9_000, 11_000)),
                new Fault.Panic(cast.Between(16_000, 20_000), cast.Witness, 2_000, cast.Between(1_000, 3_000)),
            ]
        )
        {
            Handlers = [Handler(cast, "fence", cast.Victim, EventKind.Panic)],
        };

    // The reboot's handler is done at about the time when the panic, which calls another, is appended and not yet committed.
    private static Episode PanicBehindAReboot(Cast cast)
    {
        var (latency, reported) = (cast.Between(100, 200), cast.Between(100, 200));
        return new(
            "panic behind a reboot",
            [
                .. cast.Followers.Select(voter => new Fault.SlowDisk(
                    default,
                    voter,
                    cast.Between(2_000, 3_000),
                    latency
                )),
                new Fault.ForgedRecord(reported, cast.Witness, cast.Victim, EventKind.KernelReboot, 6_000, true),
                new Fault.Panic(
                    reported + cast.Dice.Chance.Below(latency * 2),
                    cast.Victim,
                    6_000,
                    cast.Between(1_000, 4_000)
                ),
            ]
        )
        {
            Handlers =
            [
                Handler(cast, "drain", cast.Master, EventKind.KernelReboot),
                Handler(cast, "fence", cast.Witness, EventKind.Panic),
            ],
        };
    }

    // The master reaches a handler through peers alone, and so meets no hello of the next process there.
    private static Episode RestartUnderAStart(Cast cast)
    {
        var ends = cast.Between(300, 600);
        var fence = Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new(
            "restart under a start",
            [
                Cast.Part(cast.Master, cast.Witness, cast.Between(5_000, 7_000)),
                new Fault.Handlers(default, ends, HandlerTrouble.Hung),
                new Fault.Said(cast.Between(100, 300), cast.Master, cast.Victim, EventKind.Panic, 8_000),
                new Fault.ProcessCrash(ends, cast.Witness, cast.Between(20, 300), 0),
            ]
        )
        {
            Handlers =
            [
                fence,
                fence with
                {
                    Declaration = fence.Declaration with { Name = "drain", Idempotent = !fence.Declaration.Idempotent },
                },
            ],
        };
    }

    private static Episode TasksOfTwoProcesses(Cast cast) =>
        new(
            "waiting tasks of two processes",
            [
                new Fault.WaitingTask(default, 4_000),
                new Fault.WaitingTask(default, 3_000),
                new Fault.ProcessCrash(cast.Between(1, 300), cast.Witness, cast.Between(20, 1_000), 0),
                new Fault.WaitingTask(cast.Between(2_000, 6_000), 4_000),
            ]
        )
        {
            Handlers = [Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory)],
        };

    // Answers to its old beats wait for it, and say nothing of who leads now; nor does anybody else.
    private static Episode MasterSleepsOnAStart(Cast cast) =>
        new(
            "master sleeps on a start",
            [
                new Fault.HeldStart(default, cast.Between(700, 2_500)),
                new Fault.Said(cast.Between(1, 100), cast.Witness, cast.Victim, EventKind.Panic, 8_000),
                cast.Isolate(cast.Master, cast.Between(300, 500), cast.Between(3_000, 5_000)),
            ]
        )
        {
            Handlers = [Handler(cast, "fence", cast.Master, EventKind.Panic)],
        };

    // The master says the start again for as long as it has no answer, also once its victim is back.
    private static Episode BackBeforeTheAnswer(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new("back before the answer", [new Fault.Panic(default, cast.Victim, 20_000, cast.Between(500, 1_500))])
        {
            Handlers =
            [
                fence with
                {
                    Declaration = fence.Declaration with { Deadline = TimeSpan.FromSeconds(15), Required = false },
                    SilentPermille = 1_000,
                },
            ],
        };
    }

    // Its handler is given up when the device is open anew, where the task's number may be another's (D1).
    private static Episode ReloadUnderATask(Cast cast) =>
        new(
            "reload under a waiting task",
            [new Fault.WaitingTask(default, 6_000), new Fault.DriverReload(cast.Between(260, 400), cast.Witness)]
        )
        {
            Handlers = [Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory) with { SilentPermille = 1_000 }],
        };

    // The next master finds the handlers' verdict in the log, and a victim that is long dead.
    private static Episode ReportAfterTheVerdict(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new(
            "word after the verdict",
            [
                new Fault.Panic(default, cast.Victim, 4_000, cast.Between(20_000, 22_000)),
                new Fault.Handover(cast.Between(3_000, 14_000), cast.Witness),
                new Fault.ForgedRecord(
                    cast.Between(14_500, 16_000),
                    cast.Master,
                    cast.Victim,
                    EventKind.Panic,
                    6_000,
                    true
                ),
            ]
        )
        {
            Handlers =
            [
                Handler(cast, "drain", cast.Master, EventKind.Panic),
                fence with
                {
                    Declaration = fence.Declaration with { Required = false, Idempotent = true },
                    SilentPermille = 1_000,
                },
            ],
            WithoutCounter = default(NodeSet),
        };
    }

    // The network holds a start until its master has given it up.
    private static Episode StartReadLate(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new(
            "start read late",
            [
                cast.Deafen(cast.Witness, cast.Between(2_000, 3_500)) with
                {
                    Holds = true,
                },
                new Fault.Said(cast.Between(0, 30), cast.Master, cast.Victim, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers =
            [
                fence with
                {
                    Declaration = fence.Declaration with { Deadline = TimeSpan.FromMilliseconds(600) },
                },
            ],
        };
    }

    private static Episode FenceWithoutAReport(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Master, EventKind.Silent);
        return new("fence without a word", [new Fault.PowerCut(default, cast.Victim, cast.Between(12_000, 20_000))])
        {
            Handlers = [fence with { Declaration = fence.Declaration with { NeedsSilence = true } }],
        };
    }

    // Starts that a master has sent to a handler's node are overtaken by two handovers, the second to that node; and some by a third one, away from it.
    private static Episode StartBehindAHandover(Cast cast)
    {
        var offline = Handler(cast, "offline", cast.Witness, EventKind.MemoryFault);
        var length = cast.Between(80, 180);
        return new(
            "start behind a handover",
            [
                new Fault.Noise(
                    default,
                    length,
                    cast.Dice.All,
                    0,
                    0,
                    OvertakePermille: 1_000,
                    cast.Between(1_000, 2_000)
                )
                {
                    Towards = cast.Witness,
                },
                new Fault.Storm(default, length, cast.Master, EventKind.MemoryFault, 16),
                new Fault.Handover(length / 2, cast.Victim),
                new Fault.Handover(length + cast.Between(200, 500), cast.Witness),
                new Fault.Handover(length + cast.Between(700, 1_200), cast.Victim),
            ]
        )
        {
            Handlers = [offline with { Declaration = offline.Declaration with { Idempotent = false } }],
        };
    }

    // Disks are so slow that the victim is heard again before its silence is committed.
    private static Episode SilenceOverBeforeItsCommit(Cast cast)
    {
        var fence = Handler(cast, "fence", cast.Master, EventKind.Panic);
        return new(
            "silence over before its commit",
            [
                new Fault.Said(default, cast.Master, cast.Victim, EventKind.Panic, 8_000),
                cast.Isolate(cast.Victim, default, cast.Between(1_300, 1_700)),
                .. cast.StallFollowers(cast.Between(200, 300), 2_200, 2_600),
            ]
        )
        {
            Handlers = [fence with { Declaration = fence.Declaration with { NeedsSilence = true } }],
        };
    }

    public static HandlerPlan Handler(Cast cast, string name, NodeId node, EventKind kind) =>
        new(
            new HandlerDeclaration(name, [kind], TimeSpan.FromSeconds(3), true, cast.Dice.Chance.Chance(1, 2), false),
            node,
            cast.Between(20, 200),
            0,
            0
        );
}
