using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of what has to be done a second time, or must not be.</summary>
internal static class RetryEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [UndoThatWaits, SilentTimeAndAgain, DiskGoesBackTwice];

    // The death is committed; its removal waits for disks, and so does the undo of that (G2).
    private static Episode UndoThatWaits(Cast cast) =>
        new(
            "undo that waits",
            [
                new Fault.Panic(default, cast.Victim, 2_000, cast.Between(8_000, 10_000)),
                .. cast.StallFollowers(cast.Between(300, 500), 3_000, 4_000),
            ]
        );

    // The books have forgotten the first claims on that life, and the next one is not the second (S8).
    private static Episode SilentTimeAndAgain(Cast cast) =>
        new(
            "silent time and again",
            [
                .. Enumerable
                    .Range(0, 6)
                    .Select(turn => new Fault.Pause(
                        TimeSpan.FromSeconds(4 * turn),
                        cast.Victim,
                        cast.Between(1_800, 2_200),
                        false
                    )),
            ]
        )
        {
            Tables = new TableLimits(16, 1, 8, 64),
            CompactsAlone = cast.Dice.All,
        };

    // Under one master, which has filled it again in between (B5).
    private static Episode DiskGoesBackTwice(Cast cast) =>
        new(
            "disk goes back twice",
            [
                .. Enumerable
                    .Range(0, 2)
                    .SelectMany<int, Fault>(turn =>
                        [
                            new Fault.Storm(
                                TimeSpan.FromSeconds(6 * turn),
                                cast.Between(100, 300),
                                cast.Master,
                                EventKind.LinkChange,
                                6
                            ),
                            new Fault.ForgetfulDisk(
                                TimeSpan.FromSeconds((6 * turn) + 1),
                                cast.Victim,
                                cast.Between(200, 600),
                                3
                            )
                            {
                                IsKept = true,
                            },
                        ]
                    ),
            ]
        );
}
