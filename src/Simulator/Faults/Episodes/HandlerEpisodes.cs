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
        HandlerAway,
        PauseUnderAStart,
    ];

    // The reboot's handler is done at about the time when the panic, which calls another, is appended and not yet committed.
    private static Episode PanicBehindAReboot(Cast cast)
    {
        var (latency, said) = (cast.Between(100, 200), cast.Between(100, 200));
        return new(
            "panic behind a reboot",
            [
                .. cast.Followers.Select(voter => new Fault.SlowDisk(
                    default,
                    voter,
                    cast.Between(2_000, 3_000),
                    latency
                )),
                new Fault.ForgedRecord(said, cast.Witness, cast.Victim, EventKind.KernelReboot, 6_000, true),
                new Fault.Panic(
                    said + cast.Dice.Chance.Below(latency * 2),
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
        return new(
            "restart under a start",
            [
                new Fault.Cut(
                    default,
                    cast.Between(5_000, 7_000),
                    NodeSet.One(cast.Master),
                    NodeSet.One(cast.Witness),
                    Fault.Cut.BothRails,
                    false,
                    false
                ),
                new Fault.Handlers(default, ends, HandlerTrouble.Hung),
                new Fault.Said(cast.Between(100, 300), cast.Master, cast.Victim, EventKind.Panic, 8_000),
                new Fault.ProcessCrash(ends, cast.Witness, cast.Between(20, 300), 0),
            ]
        )
        {
            Handlers = [Handler(cast, "fence", cast.Witness, EventKind.Panic)],
        };
    }

    private static Episode TasksOfTwoProcesses(Cast cast) =>
        new(
            "waiting tasks of two processes",
            [
                new Fault.WaitingTask(default, 4_000),
                new Fault.ProcessCrash(cast.Between(1, 300), cast.Witness, cast.Between(20, 1_000), 0),
                new Fault.WaitingTask(cast.Between(2_000, 6_000), 4_000),
            ]
        )
        {
            Handlers = [Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory)],
        };

    private static Episode HandlerAway(Cast cast) =>
        new(
            "handler away",
            [
                new Fault.HandlersRestart(default, cast.Witness, cast.Between(2_000, 12_000)),
                new Fault.Said(cast.Between(0, 1_000), cast.Master, cast.Victim, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers = [Handler(cast, "fence", cast.Witness, EventKind.Panic)],
        };

    private static Episode PauseUnderAStart(Cast cast) =>
        new(
            "pause under a start",
            [
                new Fault.HeldStart(default, cast.Between(505, 700)),
                new Fault.Said(cast.Between(1, 300), cast.Master, cast.Victim, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers = [Handler(cast, "fence", cast.Witness, EventKind.Panic)],
        };

    private static HandlerPlan Handler(Cast cast, string name, NodeId node, EventKind kind) =>
        new(
            new HandlerDeclaration(name, [kind], TimeSpan.FromSeconds(3), true, cast.Dice.Chance.Chance(1, 2), false),
            node,
            cast.Between(20, 200),
            0,
            0
        );
}
