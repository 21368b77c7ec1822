using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of answers on their way back to a kernel.</summary>
internal static class ReleaseEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        PauseBeforeTheLastCopy,
        TwoReportsUnderOneMsgid,
        ForgottenBeforeItsAnswer,
        ForgottenBeforeItsEnding,
        AskedAgainTooLate,
        RestartUnderAPowerOff,
        PauseBehindARestart,
        MemoryFreedTooLate,
        ReopenedUnderAReport,
        TaskLetGoTwice,
        SlowOptionalHandler,
        ReopenedUnderATask,
        ReopenedUnderARelease,
        VictimThatHearsNoAck,
    ];

    // It goes on saying its word, and each witness is shown that again right behind the copy of its ack (D3).
    private static Episode VictimThatHearsNoAck(Cast cast) =>
        new(
            "victim that hears no ack",
            [
                cast.Deafen(cast.Victim, cast.Between(5_000, 7_000)),
                new Fault.Panic(cast.Between(1, 50), cast.Victim, 10_000, cast.Between(2_000, 4_000)),
            ]
        )
        {
            Handlers = [],
            Fits = cast.Dice.Shape.Uvb,
        };

    // It comes back as too old, before or behind the news of the next opening (D1).
    private static Episode ReopenedUnderARelease(Cast cast) =>
        new(
            "reopened under a release",
            [
                new Fault.HeldRelease(default, cast.Between(1_500, 2_500)) { IsFromNow = true },
                new Fault.ForgedRecord(cast.Between(1, 50), cast.Witness, cast.Victim, EventKind.Panic, 10_000, true),
                new Fault.FailedRead(cast.Between(600, 1_200), cast.Witness),
            ]
        )
        {
            Handlers = [],
        };

    // Its handler hangs, so its record is read at the next opening, too, before the clock lets it go (D1).
    private static Episode ReopenedUnderATask(Cast cast) =>
        TaskLetGoTwice(cast) with
        {
            Name = "reopened under a task",
            Faults =
            [
                new Fault.WaitingTask(default, 5_000),
                new Fault.FailedRead(cast.Between(100, 600), cast.Witness),
            ],
        };

    // The kernel is let go when the required one is done (H4).
    private static Episode SlowOptionalHandler(Cast cast)
    {
        var page = HandlerEpisodes.Handler(cast, "page", cast.Witness, EventKind.Panic) with
        {
            AnswersWithin = TimeSpan.FromSeconds(2),
        };
        return new(
            "slow optional handler",
            [
                new Fault.Panic(default, cast.Victim, 8_000, cast.Between(4_000, 6_000)),
                new Fault.Local(cast.Between(300, 400), cast.Master, EventKind.LinkChange, 0),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Master, EventKind.Panic),
                page with
                {
                    Declaration = page.Declaration with { Required = false },
                },
            ],
        };
    }

    // The clock lets the task go, as its handler hangs; that comes back as too old while a little of the window is left.
    private static Episode TaskLetGoTwice(Cast cast) =>
        new(
            "task let go twice",
            [
                new Fault.HeldRelease(default, cast.Between(550, 950)) { IsFromNow = true },
                new Fault.WaitingTask(cast.Between(1, 100), 2_000),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory) with
                {
                    SilentPermille = 1_000,
                },
            ],
        };

    // The same record is read at two openings: once before it is answered (D1), and then between its ack and the copy behind that (D3).
    private static Episode ReopenedUnderAReport(Cast cast)
    {
        var second = cast.Between(6_000, 7_000);
        return new(
            "reopened under a word",
            [
                .. cast.StallFollowers(default, 400, 1_500),
                new Fault.ForgedRecord(cast.Between(1, 50), cast.Witness, cast.Victim, EventKind.Panic, 10_000, true),
                new Fault.FailedRead(cast.Between(100, 400), cast.Witness),
                new Fault.Panic(second, cast.Victim, 10_000, cast.Between(4_000, 6_000)),
                .. cast.Survivors.Select(voter => new Fault.FailedRead(second + cast.Between(600, 1_000), voter)),
                new Fault.Local(second * 2, cast.Witness, EventKind.OutOfMemory, 8_000),
                new Fault.FailedRead((second * 2) + cast.Between(0, 3), cast.Witness),
            ]
        )
        {
            Handlers = [],
        };
    }

    // The next process has read one copy of an older record when it stands still, and finds more behind that (D3).
    private static Episode PauseBehindARestart(Cast cast) =>
        new(
            "pause behind a restart",
            [
                .. cast.StallFollowers(default, 400, 500),
                new Fault.ForgedRecord(cast.Between(1, 50), cast.Witness, cast.Victim, EventKind.Panic, 10_000, true),
                new Fault.ProcessCrash(cast.Between(100, 200), cast.Witness, cast.Between(20, 100), 0),
                new Fault.Pause(cast.Between(1_100, 1_300), cast.Witness, cast.Between(1_200, 3_000), false),
            ]
        )
        {
            Handlers = [],
        };

    // Each task is let go by the clock, and its handler answers after that, or is given up.
    private static Episode MemoryFreedTooLate(Cast cast) =>
        new(
            "memory freed too late",
            [.. Enumerable.Range(0, 8).Select(nth => new Fault.WaitingTask(TimeSpan.FromSeconds(2.5 * nth), 2_000))]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory) with
                {
                    AnswersWithin = TimeSpan.FromSeconds(1.9),
                },
            ],
        };

    // The first answer is for a device that was closed since, and the machine goes off by the answer to a later copy (D1, D3).
    private static Episode RestartUnderAPowerOff(Cast cast) =>
        new(
            "restart under a power-off",
            [
                .. cast.StallFollowers(default, 300, 400),
                new Fault.Local(cast.Between(1, 50), cast.Spare, EventKind.PowerOff, 8_000),
                new Fault.ProcessCrash(cast.Between(100, 200), cast.Spare, cast.Between(20, 100), 0),
                new Fault.PowerCut(cast.Between(4_000, 4_500), cast.Spare, cast.Between(7_000, 9_000)),
            ]
        )
        {
            Handlers = [],
        };

    // The word has left the outbox, and the copy that its ack leaves behind is read seconds later (D3).
    private static Episode PauseBeforeTheLastCopy(Cast cast) =>
        new(
            "pause before the last copy",
            [
                new Fault.ForgedRecord(default, cast.Witness, cast.Victim, EventKind.Panic, 10_000, true),
                new Fault.Pause(cast.Between(200, 950), cast.Witness, cast.Between(1_500, 5_000), BeforeEffects: false),
            ]
        )
        {
            Handlers = [],
        };

    // The first answer was in time, and the one to its copy is not.
    private static Episode AskedAgainTooLate(Cast cast) =>
        new(
            "asked again too late",
            [new Fault.AskedAgain(default, cast.Witness, WaitsForMemory: false, cast.Between(6_500, 8_000))]
        );

    // The reboot is answered when its msgid is the panic's (D2).
    private static Episode TwoReportsUnderOneMsgid(Cast cast) =>
        new(
            "two words under one msgid",
            [
                .. cast.StallFollowers(default, 1_500, 3_000),
                new Fault.ForgedRecord(
                    cast.Between(1, 200),
                    cast.Witness,
                    cast.Victim,
                    EventKind.KernelReboot,
                    10_000,
                    true
                )
                {
                    TurnsToPanic = true,
                },
                new Fault.Local(cast.Between(1_250, 1_500), cast.Witness, EventKind.LinkChange, 0),
            ]
        );

    // Nothing is heard of a witness when it has let its waiter go, and then the master keeps the incident no more.
    private static Episode ForgottenBeforeItsEnding(Cast cast) =>
        new(
            "forgotten before its ending",
            [
                .. cast.StallFollowers(default, 300, 320),
                new Fault.Said(cast.Between(1, 50), cast.Witness, cast.Witness, EventKind.MemoryFault, 5_000),
                cast.Isolate(cast.Witness, cast.Between(200, 250), cast.Between(500, 700)) with
                {
                    OneWay = true,
                },
                new Fault.Storm(cast.Between(400, 500), cast.Between(100, 300), cast.Master, EventKind.LinkChange, 6)
                {
                    IsSteady = true,
                },
            ]
        )
        {
            Handlers = [],
            Tables = new TableLimits(16, 2, 8, 64),
            CompactsAlone = NodeSet.One(cast.Master),
        };

    // A witness hears nothing while its word is committed and its incident dropped from the books.
    private static Episode ForgottenBeforeItsAnswer(Cast cast) =>
        new(
            "forgotten before its answer",
            [
                cast.Deafen(cast.Witness, cast.Between(2_500, 4_000)),
                new Fault.Local(cast.Between(1, 50), cast.Witness, EventKind.LinkChange, 0),
                new Fault.Storm(
                    cast.Between(100, 300),
                    cast.Between(1_000, 2_000),
                    cast.Victim,
                    EventKind.LinkChange,
                    24
                ),
            ]
        )
        {
            Tables = new TableLimits(16, 2 + (int)cast.Dice.Chance.Below(4), 8, 64),
        };
}
