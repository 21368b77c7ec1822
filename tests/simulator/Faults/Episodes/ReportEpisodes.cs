using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes of words: how they are kept, said again and folded.</summary>
internal static class ReportEpisodes
{
    public static readonly Func<Cast, Episode>[] All =
    [
        TwoWindows,
        KeptThroughAReboot,
        PanicBehindAStorm,
        PanicIntoAFullIncident,
        OffAgain,
        OffAgainWhileAgentsRestart,
        DeathAfterAClosedReport,
        ForgottenWhileAway,
        DeathAfterAFalseReport,
        UnderRepair,
        ReportsForTheNextMaster,
        IncidentWithoutAWindow,
        FullIncidentForgotten,
        EndedReportOfAFullIncident,
    ];

    // Voters hold words of it that no book ever had, and one of them leads when the books have dropped it (S6).
    private static Episode FullIncidentForgotten(Cast cast) =>
        new(
            "full incident forgotten",
            [
                .. Crowd(cast, Incident.EvidenceMax + 4),
                new Fault.PowerCut(cast.Between(1_600, 1_700), cast.Victim, cast.Between(200, 500)),
                .. Enumerable
                    .Range(0, 3)
                    .Select(turn => new Fault.Panic(
                        Second(5 + (4 * turn)),
                        cast.Victim,
                        2_000,
                        cast.Between(200, 500)
                    )),
                new Fault.Handover(cast.Between(19_000, 20_000), cast.Witness),
            ]
        )
        {
            Tables = new TableLimits(1_000, 1, 64, 1_024),
            CompactsAlone = cast.Dice.All,
            WithoutCounter = default(NodeSet),
            Profile = TimingProfile.Default,
            Fits = cast.Dice.Shape.NodeCount == 3,
        };

    // The log has how it ended and not the word. Its witness never read that, and says it again after a boot: to a master that has started
    // since, when the victim has another claim.
    private static Episode EndedReportOfAFullIncident(Cast cast)
    {
        var (reported, cut) = (cast.Between(2_500, 2_600), cast.Between(7_000, 8_000));
        return new(
            "ended word of a full incident",
            [
                .. Crowd(cast, Incident.EvidenceMax),
                new Fault.Said(reported, cast.Witness, cast.Victim, EventKind.KernelReboot, 8_000),
                new Fault.CutOffAtAnEnding(reported, cut),
                new Fault.PowerCut(reported + Second(1), cast.Victim, cast.Between(200, 500)),
                .. cast
                    .Followers.Append(cast.Master)
                    .Where(voter => voter != cast.Witness)
                    .Select(voter => new Fault.ProcessCrash(reported + Second(3), voter, cast.Between(20, 100), 0)),
                new Fault.Panic(reported + Second(5), cast.Victim, 2_000, cast.Between(8_000, 9_000)),
                new Fault.PowerCut(reported + Second(6), cast.Witness, cast.Between(200, 500)),
            ]
        )
        {
            Fits = cast.Dice.Shape.NodeCount == 5,
        };
    }

    // So many say within a second and a half that the victim reboots.
    private static IEnumerable<Fault> Crowd(Cast cast, int count) =>
        Enumerable
            .Range(0, count)
            .Select(_ => new Fault.Said(
                cast.Between(0, 1_500),
                cast.Dice.SomeOther(cast.Victim),
                cast.Victim,
                EventKind.KernelReboot,
                8_000
            ));

    private static TimeSpan Second(int second) => TimeSpan.FromSeconds(second);

    // It has the default one. The next word comes within that, just behind it, or when the first was contradicted (F3).
    private static Episode IncidentWithoutAWindow(Cast cast)
    {
        var again = cast.Dice.Chance.Below(3) switch
        {
            0 => cast.Between(5_000, 34_000),
            1 => cast.Between(38_000, 44_000),
            _ => cast.Between(47_000, 50_000),
        };
        return new(
            "claim without a window",
            [
                new Fault.Said(default, cast.Witness, cast.Victim, EventKind.Panic, 0),
                new Fault.Said(again, cast.Master, cast.Victim, EventKind.Panic, 2_000),
            ]
        )
        {
            Length = again + TimeSpan.FromSeconds(3),
            Fits = cast.Dice.Shape is { Uvb: false, NodeCount: <= 5 },
        };
    }

    // One master has called it silent, and the word that calls for its fence comes to the next one (H2, H3).
    private static Episode ReportsForTheNextMaster(Cast cast)
    {
        var fence = HandlerEpisodes.Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new(
            "words for the next master",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(16_000, 20_000)),
                new Fault.Handover(cast.Between(6_000, 7_000), cast.Witness),
                new Fault.Said(cast.Between(9_000, 10_000), cast.Witness, cast.Victim, EventKind.Panic, 10_000),
            ]
        )
        {
            Handlers = [fence with { Declaration = fence.Declaration with { Idempotent = false } }],
        };
    }

    // An operator closes the silence of a machine that stays off, and a later death would push that out of the books (S6).
    private static Episode UnderRepair(Cast cast)
    {
        var reported = cast.Between(6_000, 7_000);
        return new(
            "under repair",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(18_000, 20_000)),
                new Fault.Maintenance(default, cast.Victim, cast.Between(5_000, 5_900)),
                new Fault.Said(reported, cast.Master, cast.Witness, EventKind.Panic, 2_000),
                new Fault.Maintenance(reported, cast.Witness, cast.Between(500, 1_500)),
                new Fault.Storm(
                    cast.Between(9_000, 10_000),
                    cast.Between(1_000, 2_000),
                    cast.Master,
                    EventKind.LinkChange,
                    24
                ),
            ]
        )
        {
            Tables = new TableLimits(16, 2, 8, 64),
            CompactsAlone = NodeSet.One(cast.Master).With(cast.Witness),
        };
    }

    // The second word comes inside the window of the first, and later than its own is long. Only its CNA names the victim.
    private static Episode TwoWindows(Cast cast) =>
        new(
            "two windows of one death",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(16_000, 20_000)),
                new Fault.ForgedRecord(default, cast.Witness, cast.Victim, EventKind.KernelReboot, 20_000, false),
                new Fault.ForgedRecord(
                    cast.Between(5_000, 15_000),
                    cast.Master,
                    cast.Victim,
                    EventKind.Panic,
                    2_000,
                    false
                )
                {
                    HasForeignEid = true,
                },
            ]
        );

    // Nobody hears one of two witnesses before it boots again, long after the window.
    private static Episode KeptThroughAReboot(Cast cast)
    {
        var victim = cast.Dice.Shape.Topology.Nodes.Last(node => node.Id != cast.Master && node.Id != cast.Witness).Id;
        var reported = cast.Between(300, 400);
        return new(
            "word kept through a reboot",
            [
                new Fault.PowerCut(default, victim, cast.Between(18_000, 22_000)),
                new Fault.ForgedRecord(default, cast.Master, victim, EventKind.Panic, 2_000, false),
                cast.Isolate(cast.Witness, reported / 2, cast.Between(1_000, 2_000)),
                new Fault.ForgedRecord(reported, cast.Witness, victim, EventKind.Panic, 2_000, false),
                new Fault.PowerCut(reported * 2, cast.Witness, cast.Between(6_000, 12_000)),
            ]
        )
        {
            Fits = !cast.Dice.Shape.Uvb && cast.Dice.Shape.NodeCount > 3,
        };
    }

    // All links stay up and nothing is committed, so every word is said again.
    private static Episode PanicBehindAStorm(Cast cast) =>
        new(
            "panic behind a storm",
            [
                .. cast.StallFollowers(default, 3_000, 4_000),
                new Fault.Storm(
                    default,
                    cast.Between(100, 500),
                    cast.Witness,
                    EventKind.MemoryFault,
                    200 + (int)cast.Dice.Chance.Below(100)
                ),
                new Fault.ForgedRecord(
                    cast.Between(500, 1_000),
                    cast.Witness,
                    cast.Victim,
                    EventKind.Panic,
                    6_000,
                    true
                ),
            ]
        );

    private static Episode PanicIntoAFullIncident(Cast cast) =>
        new(
            "panic into a full incident",
            [
                .. Crowd(cast, Incident.EvidenceMax - 1 + (int)cast.Dice.Chance.Below(6)),
                new Fault.Panic(cast.Between(1_400, 3_000), cast.Victim, 4_000, cast.Between(1_000, 4_000)),
            ]
        );

    // The first word is contradicted by then, or is just about to be.
    private static Episode DeathAfterAFalseReport(Cast cast) =>
        new(
            "death after a false word",
            [
                new Fault.ForgedRecord(default, cast.Witness, cast.Victim, EventKind.Panic, 2_000, true),
                new Fault.Panic(cast.Between(12_000, 20_000), cast.Victim, 4_000, cast.Between(1_000, 4_000)),
            ]
        );

    // An operator closes what is said of a machine that is off and mends it, and it fails again.
    private static Episode OffAgain(Cast cast) =>
        new(
            "off again after maintenance",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(3_000, 4_000)),
                new Fault.Maintenance(default, cast.Victim, cast.Between(1_700, 2_700)),
                new Fault.PowerCut(cast.Between(8_000, 10_000), cast.Victim, cast.Between(6_000, 10_000)),
            ]
        );

    // Whoever leads then has never heard its second life, and knows of it by the log alone.
    private static Episode OffAgainWhileAgentsRestart(Cast cast) =>
        new(
            "off again while agents restart",
            [
                new Fault.PowerCut(default, cast.Victim, cast.Between(3_000, 4_000)),
                new Fault.Maintenance(default, cast.Victim, cast.Between(1_700, 2_700)),
                new Fault.PowerCut(TimeSpan.FromSeconds(9), cast.Victim, cast.Between(14_000, 16_000)),
                .. cast.Survivors.Select(voter => new Fault.ProcessCrash(
                    cast.Between(9_000, 9_200),
                    voter,
                    cast.Between(100, 500),
                    0
                )),
            ]
        );

    // An operator has closed the false word, so long ago that no kernel can be repeating it.
    private static Episode DeathAfterAClosedReport(Cast cast) =>
        new(
            "death after a closed word",
            [
                new Fault.ForgedRecord(default, cast.Witness, cast.Victim, EventKind.Panic, 2_000, true),
                new Fault.Maintenance(default, cast.Victim, cast.Between(1_000, 4_000)),
                new Fault.Panic(cast.Between(47_000, 50_000), cast.Victim, 4_000, cast.Between(1_000, 4_000)),
            ]
        )
        {
            Length = TimeSpan.FromSeconds(55),
        };

    // A voter holds words, is away while their incidents are forgotten, takes a snapshot and leads.
    private static Episode ForgottenWhileAway(Cast cast)
    {
        var (leaves, away) = (cast.Between(500, 1_000), cast.Between(2_500, 3_500));
        return new(
            "forgotten while a voter is away",
            [
                .. Enumerable
                    .Range(0, 24)
                    .Select(turn => new Fault.Local(leaves * turn / 8, cast.Witness, EventKind.LinkChange, 0)),
                cast.Isolate(cast.Victim, leaves, away),
                new Fault.Handover(leaves + away + cast.Between(1_500, 3_000), cast.Victim),
            ]
        )
        {
            Tables = new TableLimits(16, 2 + (int)cast.Dice.Chance.Below(4), 8, 64),
        };
    }
}
