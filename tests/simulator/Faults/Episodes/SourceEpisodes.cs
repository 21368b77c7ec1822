using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of words that come by other ways than the driver.</summary>
internal static class SourceEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [TwoSources];

    // Two words wait under one msgid, and one source is opened anew: each in turn. Then a record is older than its reader, and has no copy.
    private static Episode TwoSources(Cast cast)
    {
        var (witness, victim) = (cast.Witness, cast.Victim);
        var (second, third) = (cast.Between(5_000, 6_000), cast.Between(10_000, 11_000));
        return new(
            "two sources",
            [
                .. ReportsOfBoth(default),
                new Fault.FifoReplaced(cast.Between(300, 350), witness),
                .. ReportsOfBoth(second),
                new Fault.FailedRead(second + cast.Between(300, 350), witness),
                new Fault.ProcessCrash(third, witness, cast.Between(400, 900), 0),
                new Fault.FifoRecord(third + cast.Between(250, 350), witness, victim, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers =
            [
                HandlerEpisodes.Handler(cast, "drain", witness, EventKind.OutOfMemory) with
                {
                    AnswersWithin = TimeSpan.FromMilliseconds(700),
                },
            ],
        };

        Fault[] ReportsOfBoth(TimeSpan at) =>
            [
                .. cast.StallFollowers(at, 500, 900),
                new Fault.ForgedRecord(at + cast.Between(1, 50), witness, victim, EventKind.Panic, 4_000, true),
                new Fault.FifoRecord(at + cast.Between(60, 100), witness, victim, EventKind.Panic, 4_000),
                new Fault.Local(at + cast.Between(200, 240), witness, EventKind.OutOfMemory, 4_000),
                new Fault.FifoRecord(at + cast.Between(250, 290), witness, witness, EventKind.OutOfMemory, 4_000),
            ];
    }
}
