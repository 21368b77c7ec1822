using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes with two of what other lives have once.</summary>
internal static class PairEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        TwoFormerNodes,
        TwoDrains,
        TwoStarts,
        TwoLostDisks,
        DiskLostTwice,
        LaterTasks,
        TwoStartsOfOneIncident,
    ];

    // It has its seat back in between (B4).
    private static Episode DiskLostTwice(Cast cast) =>
        new(
            "disk lost twice",
            [
                new Fault.LostDisk(default, cast.Victim, cast.Between(500, 2_000)),
                new Fault.LostDisk(cast.Between(9_000, 14_000), cast.Victim, cast.Between(500, 2_000)),
            ]
        )
        {
            Fits = !cast.HasSpare,
        };

    // Each is let go when its kernel has looked, which so leaves a copy behind; and the process stands still before it reads that (D3).
    private static Episode LaterTasks(Cast cast)
    {
        return new("later tasks", [.. Enumerable.Range(0, 4).SelectMany(nth => Waiting(TimeSpan.FromSeconds(5 * nth)))])
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory) with
                {
                    AnswersWithin = TimeSpan.FromMilliseconds(950),
                },
            ],
        };

        Fault[] Waiting(TimeSpan at) =>
            [
                new Fault.SleepAfterRelease(at, cast.Between(1_500, 2_500)),
                new Fault.Local(at + cast.Between(1, 50), cast.Witness, EventKind.OutOfMemory, 5_000),
            ];
    }

    // At the master itself: the second waits for silence, and comes back as too old while the first runs (S6).
    private static Episode TwoStartsOfOneIncident(Cast cast)
    {
        var fence = HandlerEpisodes.Handler(cast, "fence", cast.Master, EventKind.Panic);
        return new(
            "two starts of one incident",
            [
                new Fault.Panic(default, cast.Victim, 8_000, cast.Between(6_000, 8_000)),
                new Fault.HeldStart(cast.Between(300, 400), cast.Between(502, 540)),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", cast.Master, EventKind.Panic) with
                {
                    SilentPermille = 1_000,
                },
                fence with
                {
                    Declaration = fence.Declaration with { NeedsSilence = true },
                },
            ],
        };
    }

    // A snapshot has to keep both losses (B4).
    private static Episode TwoLostDisks(Cast cast) =>
        new(
            "two lost disks",
            [
                new Fault.LostDisk(default, cast.Victim, cast.Between(500, 2_000)),
                new Fault.LostDisk(cast.Between(100, 9_000), cast.Witness, cast.Between(500, 2_000)),
                new Fault.Storm(
                    cast.Between(15_000, 16_000),
                    cast.Between(1_000, 2_000),
                    cast.Master,
                    EventKind.LinkChange,
                    20
                ),
            ]
        )
        {
            CompactsAlone = NodeSet.One(cast.Master),
        };

    // Both are off yet when the map has them again (M6).
    private static Episode TwoFormerNodes(Cast cast)
    {
        return new(
            "two former nodes",
            [.. Leave(cast.Victim, default), .. Leave(cast.Spare, cast.Between(2_000, 2_500))]
        )
        {
            Fits = cast.HasSpare,
        };

        Fault[] Leave(NodeId node, TimeSpan at) =>
            [
                new Fault.Apply(at, node, TopologyEditKind.Remove, cast.Between(4_000, 9_000))
                {
                    AskedAt = cast.Master,
                },
                new Fault.PowerCut(at + cast.Between(1_500, 1_900), node, cast.Between(14_000, 17_000)),
            ];
    }

    // The boot of one ends its own stop, and not the other's (G5).
    private static Episode TwoDrains(Cast cast) =>
        new(
            "two drains",
            [
                new Fault.PlannedStop(default, cast.Victim, cast.Between(14_000, 16_000), cast.Between(1_000, 2_000)),
                new Fault.PlannedStop(
                    cast.Between(1, 2_000),
                    cast.Witness,
                    cast.Between(2_000, 3_000),
                    cast.Between(1_000, 2_000)
                ),
            ]
        )
        {
            Fits = !cast.HasSpare,
        };

    // One comes back as too old while the other runs, and its master says both again (S6).
    private static Episode TwoStarts(Cast cast) =>
        new(
            "two starts",
            [
                new Fault.Said(default, cast.Master, cast.Victim, EventKind.Panic, 8_000),
                new Fault.HeldStart(cast.Between(400, 500), cast.Between(505, 700)),
                new Fault.Local(cast.Between(500, 600), cast.Master, EventKind.MemoryFault, 0),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "fence", cast.Witness, EventKind.Panic) with
                {
                    SilentPermille = 1_000,
                },
                HandlerEpisodes.Handler(cast, "page", cast.Witness, EventKind.MemoryFault),
            ],
        };
}
