using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using StatsReport = ClusterRas.Wire.V1.StatsReport;

namespace ClusterRas.Node.Tests;

/// <summary>Synthetic logs of a node that boots kernel "old" at hour 0. Reports end at hour 100.</summary>
public sealed class HistoryTests : IDisposable
{
    private const long Hour = 3_600_000;
    private const long Zero = 1_700_000_000_000;

    private static readonly NodeId Node = KnownSite.Agent(1);
    private static readonly AuditDetails Operator = new("operator", "", Zero);

    private readonly SyntheticLog log = new();
    private readonly ArchivedLedger server = new();

    public HistoryTests() => At(0).Boot(Node, "old");

    public void Dispose() => server.Dispose();

    [Theory]
    [InlineData(EventKind.Panic, CloseReason.None, 1, 90, 10)]
    [InlineData(EventKind.Silent, CloseReason.None, 1, 90, 10)]
    [InlineData(EventKind.Silent, CloseReason.Operator, 1, 90, 10)]
    [InlineData(EventKind.Silent, CloseReason.HeardAgain, 0, 100, 0)]
    [InlineData(EventKind.Panic, CloseReason.Contradicted, 0, 100, 0)]
    [InlineData(EventKind.KernelReboot, CloseReason.None, 0, 90, 0)]
    [InlineData(EventKind.KernelReboot, CloseReason.Cancelled, 0, 100, 0)]
    [InlineData(EventKind.PowerOff, CloseReason.None, 0, 90, 0)]
    [InlineData(EventKind.Condition, CloseReason.None, 0, 100, 0)]
    [InlineData(EventKind.OutOfMemory, CloseReason.None, 0, 100, 0)]
    public void Incident_CountsByItsKindAndEnd(EventKind kind, CloseReason closed, int failures, int up, int down)
    {
        var incident = At(10).Open(Node, kind);
        if (closed != CloseReason.None)
        {
            At(11).Close(incident, closed);
        }

        At(20).Boot(Node, "new");
        Totals().ShouldBe((failures, up, down));
    }

    [Fact]
    public void LostJobs_CountOnlyForFailures()
    {
        var mark = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, 0, "")
        {
            Casualties = new(5, 3, []),
        };
        log.Add(new EntryPayload.Attached(At(10).Open(Node, EventKind.Panic), mark, default));
        At(20).Boot(Node, "old");
        log.Add(new EntryPayload.Attached(At(30).Open(Node, EventKind.KernelReboot), mark, default));
        Report().LostJobs.ShouldBe(3);
    }

    [Fact]
    public void ClosedByAnOperator_StaysDown_UnlessItIsHeardAgain()
    {
        var incident = At(10).Open(Node, EventKind.Silent);
        At(11).Close(incident, CloseReason.Operator);
        Totals().ShouldBe((1, 10, 90));
        Report().Recovered.ShouldBe(0);

        At(12).Close(incident, CloseReason.HeardAgain);
        Totals().ShouldBe((0, 100, 0));
        Report().Interruptions.ShouldBe(1);
    }

    [Theory]
    [InlineData(EventKind.Silent, "", 10, 0)]
    [InlineData(EventKind.Silent, "", 16, 1)]
    [InlineData(EventKind.Panic, "sysrq triggered crash", 10, 0)]
    [InlineData(EventKind.Panic, "Fatal exception", 10, 1)]
    public void Maintenance_ExcusesOnlyResetsAndTests(EventKind kind, string text, int hour, int failures)
    {
        var mute = log.Add(new EntryPayload.Muted(Node, [], Zero + (15 * Hour), true, Operator));
        At(hour).Open(Node, kind, text);
        log.Add(new EntryPayload.Unmuted(mute.Index, Operator));
        At(20).Boot(Node, "new");
        Report().Failures.ShouldBe(failures);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public void Maintenance_ThatEndedForOneNode_ExcusesOnlyTheOther(int ended, int failures)
    {
        var window = new EntryPayload.Muted(Node, [], Zero + (15 * Hour), true, Operator);
        var mute = log.Add(window with { MoreNodes = [KnownSite.Agent(2)] });
        log.Add(new EntryPayload.Unmuted(mute.Index, Operator) { Nodes = [KnownSite.Agent(ended)] });
        At(10).Open(Node, EventKind.Silent);
        At(20).Boot(Node, "new");
        Report().Failures.ShouldBe(failures);
    }

    [Fact]
    public void Removal_EndsTheDowntime_ButIsNoRecovery()
    {
        At(10).Open(Node, EventKind.Panic);
        At(30).Add(new EntryPayload.AgentsRemoved([Node], Operator));
        Totals().ShouldBe((1, 10, 20));
        Report().Recovered.ShouldBe(0);
    }

    [Fact]
    public void FoundAtTheNextBoot_CountsAgainstTheEarlierKernel_AndLateEvidenceMakesItAPanic()
    {
        var ended = log.BootOf(Node);
        At(20).Boot(Node, "new");
        var incident = At(21).Add(UncleanEnd.Request(Node, ended, 11 * Hour));
        Totals().ShouldBe((1, 90, 10));
        Report().Panics.ShouldBe(0);

        At(50).AttachTrace(incident, "cause", "abc");
        var report = Report();
        (report.Panics, report.Kernels[0].Name, report.Signatures[0].Signature).ShouldBe((1, "old", "abc"));
    }

    [Fact]
    public void PanicOfABootThatNeverJoined_BlamesNoKernel_AndAddsNoSecondDowntime()
    {
        At(10).Open(Node, EventKind.Panic);
        At(12).Open(Node, EventKind.Panic, boot: new(new(999), 2));
        At(20).Boot(Node, "new");
        Totals().ShouldBe((2, 90, 10));
        Report().Kernels.Select(row => (row.Name, row.Failures)).ShouldBe([("old", 1), ("", 1), ("new", 0)]);
    }

    [Theory]
    [InlineData(-470_000)]
    [InlineData(470_000)]
    public void WrongClock_AddsNoRunningTime(int hour)
    {
        At(hour).Boot(Node, "old");
        At(20).Boot(Node, "old");
        Totals().ShouldBe((0, 100, 0));
    }

    [Fact]
    public void LogThatGoesOnFromABackup_ReplacesTheLaterRows()
    {
        At(10).Open(Node, EventKind.Panic);
        At(20).Boot(Node, "lost");
        Report().Kernels.Count.ShouldBe(2);

        var restored = new SyntheticLog { UnixMs = Zero };
        restored.Boot(Node, "old");
        restored.UnixMs += 60 * Hour;
        restored.Open(Node, EventKind.Silent);
        server.LoseLedger();
        server.Commit(restored.Entries);
        server.CatchUp();
        (Of(server).Kernels.Count, Of(server).Panics, Of(server).DowntimeMs).ShouldBe((1, 0, 40 * Hour));
    }

    [Fact]
    public void Recovery_MarksTheTimeSinceTheLastEntryThatWasKept()
    {
        At(10).Open(Node, EventKind.Panic);
        var audit = Operator with { UnixMs = Zero + (30 * Hour) };
        var recovered = new EntryPayload.Recovered(1, new(1), new(new(0), new(1)), [], audit);

        server.Commit([.. log.Entries, new(log.Entries[^1].Index.Next, new(2), recovered)]);
        server.CatchUp();

        var gap = server.Archive.Summary.Archive.Gaps.ShouldHaveSingleItem();
        (gap.FromUnixMs, gap.UntilUnixMs).ShouldBe((Zero + (10 * Hour), Zero + (30 * Hour)));
        ArchiveGaps.Missed(server.Archive.Summary.Archive).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(4, 29)]
    public void Snapshot_IsAGap_OnlyIfItMayHaveDroppedOutages(int closedMax, int gapUntil)
    {
        using var away = new ArchivedLedger(closedMax);
        HostPort.TryParse("192.0.2.1:7400", out var address).ShouldBeTrue();
        log.Add(new EntryPayload.AgentRegistered(Node, "cn1", [address], "1"));
        var silence = At(5).Open(Node, EventKind.Silent);
        away.Commit(log.Entries);
        away.CatchUp();
        Of(away).Failures.ShouldBe(1);
        log.Close(silence, CloseReason.HeardAgain);
        for (var hour = 10; hour < 30; hour++)
        {
            At(hour).Close(log.Open(Node, EventKind.Silent), CloseReason.HeardAgain);
        }

        away.Compact(log.Entries);
        away.CatchUp();

        var gap = away.Archive.Summary.Archive.Gaps.ShouldHaveSingleItem();
        (gap.FromUnixMs, gap.UntilUnixMs).ShouldBe((Zero + (5 * Hour), gapUntil == 0 ? 0 : Zero + (gapUntil * Hour)));
        Of(away).DowntimeMs.ShouldBe(0);
    }

    [Fact]
    public void AgeLimit_ShortensThePeriod_AndKeepsItsFigures()
    {
        var other = KnownSite.Agent(2);
        log.Boot(other, "old");
        log.Open(other, EventKind.Panic);
        for (var hour = 1; hour < 99; hour += 2)
        {
            At(hour).Open(Node, EventKind.Panic);
            At(hour + 1).Boot(Node, "old");
        }

        Report();
        var expected = Of(server, Zero + (52 * Hour));
        server.Archive.Prune(new(2, long.MaxValue), Zero + (100 * Hour));

        expected.HistoryFromUnixMs = expected.FromUnixMs;
        Report().ShouldBe(expected);
        using var reader = server.Read();
        reader.History.Of(Node).Boots.Count.ShouldBe(25);
    }

    [Fact]
    public void HistoryFileOfFormat1_IsTakenOver()
    {
        var path = Path.Combine(server.Folder, "history.db");
        File.Copy(Path.Combine(Harness.Core.Programs.Root, "tests/fixtures/history-1.db"), path);
        server.Commit(log.Entries.Take(1));

        server.CatchUp();

        using var reader = server.Read();
        var nodes = reader.History.Since(0).Select(node => node.History).ToList();
        var (boots, outages) = (nodes.SelectMany(node => node.Boots), nodes.SelectMany(node => node.Outages));
        (reader.Summary.LogIndex, boots.Count(), outages.Count(row => row.IsFailure)).ShouldBe((909, 224, 103));
        boots
            .OrderBy(row => row.Id)
            .ElementAt(^2)
            .Details.ShouldBe(new("6.8.0-41-synthetic", 0, "Synthetic R100", "2.4.0"));
        outages.Single(row => row.Id == 183).Signature.ShouldBe("f03377d1e6c4");
        File.Exists(path).ShouldBeTrue("release 0.4.0 may run again until the feature level is raised");
    }

    [Fact]
    public void OutagesThatOnlyTheHistoryFileHas_BecomeIncidents()
    {
        var path = Path.Combine(server.Folder, "history.db");
        File.Copy(Path.Combine(Harness.Core.Programs.Root, "tests/fixtures/history-1.db"), path);
        server.Compact([.. log.Entries.Take(2), new(new(909), new(1), new EntryPayload.NoOp())]);

        server.CatchUp();

        using var reader = server.Read();
        var outages = reader.History.Since(0).SelectMany(node => node.History.Outages).ToList();
        outages.Count(row => row.IsFailure).ShouldBe(103);
        foreach (var outage in outages)
        {
            var incident = reader.Find(outage.Id)!.Incident;
            var diagnosis = Diagnosis.Of(incident);
            (
                incident.Victim,
                incident.OpenedUnixMs,
                incident.IsFailure(false),
                diagnosis.Cause,
                diagnosis.Signature
            ).ShouldBe((outage.Node, outage.StartUnixMs, outage.IsFailure, outage.Cause, outage.Signature));
        }

        File.Exists(path).ShouldBeFalse("the feature level rules out a rollback");
    }

    [Fact]
    public void SyntheticSite_HasExactlyItsTwoOutliers_AtAnyTimeOfDay()
    {
        var site = new SyntheticSite();
        server.Commit(site.Log.Entries);
        server.CatchUp();
        using var reader = server.Read();
        for (var minute = 0; minute < SyntheticSite.Day + 60; minute += 10)
        {
            var until = site.TimeOf(SyntheticSite.Minutes + minute).ToUnixTimeMilliseconds();
            var report = StatsBuilder.Build(
                reader.History,
                until - (720 * Hour),
                until,
                10,
                _ => true,
                node => $"{node}"
            );
            report.Nodes.Where(row => row.Outlier).ShouldHaveSingleItem().Name.ShouldBe($"{KnownSite.Agent(7)}");
            report
                .Kernels.Concat(report.Models)
                .Where(row => row.Outlier)
                .ShouldHaveSingleItem()
                .Name.ShouldBe(SyntheticSite.BadKernel);
            report.Kernels.MaxBy(row => row.Failures / row.NodeDays)!.Name.ShouldBe(SyntheticSite.RareKernel);
        }
    }

    [Fact]
    public void NodeAloneOnItsKernel_IsComparedWithTheSite()
    {
        log.Boot(KnownSite.Agent(2), "other");
        for (var hour = 1; hour <= 12; hour++)
        {
            At(hour).Open(Node, EventKind.Panic);
            log.Boot(Node, "old");
        }

        Report().Nodes.ShouldHaveSingleItem().Outlier.ShouldBeTrue();
        Report().Kernels.ShouldAllBe(row => !row.Outlier);
    }

    [Theory]
    [InlineData(2, 0.001, 2, 1000, false)] // Too few.
    [InlineData(3, 0.3, 300, 1000, false)] // Some node of a thousand has three by chance.
    [InlineData(9, 0.3, 300, 1000, true)]
    [InlineData(6, 2, 6, 3, true)] // All failures on one node of three.
    [InlineData(6000, 5000, 10_000, 2, false)] // Significant, but only 1.5 times the rate.
    [InlineData(50, 50, 50, 1, false)] // Nothing to compare with.
    public void Outlier_NeedsALargeAndSignificantExcess(
        int failures,
        double expected,
        int total,
        int rows,
        bool isOne
    ) => Outliers.StandsOut(failures, expected, total, rows).ShouldBe(isOne);

    [Theory]
    [InlineData("6.1.0-28-amd64", "6.1.0-28-amd64")]
    [InlineData("=A1", "'=A1")]
    [InlineData("\t@A1", "' @A1")]
    [InlineData("a;-1+A1\r\n\"b\"", "a;'-1+A1  \"\"b\"\"")]
    [InlineData("6.10", "'6.10")]
    [InlineData("001234e56789", "'001234e56789")]
    public void Csv_KeepsTextAsText(string name, string cell) =>
        Views
            .StatsTables.Csv(
                Views.Json.StatsJson.Of(new() { Kernels = { new Wire.V1.GroupStats { Name = name } } }),
                "kernels"
            )
            .Split('\n')[1]
            .ShouldBe($"\"{cell}\",0,0,,0,0,,0,1970-01-01 00:00:00,false");

    private static StatsReport Of(ArchivedLedger archived, long since = 0)
    {
        using var reader = archived.Read();
        return StatsBuilder.Build(reader.History, since, Zero + (100 * Hour), 10, _ => true, node => $"{node}");
    }

    private SyntheticLog At(int hour)
    {
        log.UnixMs = Zero + (hour * Hour);
        return log;
    }

    private StatsReport Report()
    {
        server.Commit(log.Entries);
        server.CatchUp();
        return Of(server);
    }

    private (int Failures, double UpHours, long DownHours) Totals()
    {
        var report = Report();
        return (report.Failures, Math.Round(report.NodeDays * 24, 6), report.DowntimeMs / Hour);
    }
}
