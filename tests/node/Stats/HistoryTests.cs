using ClusterRas.Beds.History;
using ClusterRas.Fabric;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using ClusterRas.Storage.History;
using StatsReport = ClusterRas.Wire.V1.StatsReport;

namespace ClusterRas.Node.Tests;

/// <summary>Synthetic logs of a node that boots kernel "old" at hour 0. Reports end at hour 100.</summary>
public sealed class HistoryTests
{
    private const long Hour = 3_600_000;
    private const long Zero = 1_700_000_000_000;

    private static readonly NodeId Node = KnownSite.Agent(1);
    private static readonly Warrant Operator = new("operator", "", Zero);

    private readonly SyntheticLog log = new();
    private readonly SiteHistory history = new();

    public HistoryTests() => At(0).Boot(Node, "old");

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
    public void LostJobs_CountOnlyForFailures_AndAreSavedInAnOlderFile()
    {
        var mark = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, 0, "")
        {
            Casualties = new(5, 3, []),
        };
        log.Add(new EntryPayload.Attached(At(10).Open(Node, EventKind.Panic), mark, default));
        At(20).Boot(Node, "old");
        log.Add(new EntryPayload.Attached(At(30).Open(Node, EventKind.KernelReboot), mark, default));
        Report().LostJobs.ShouldBe(3);

        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var file = new HistoryFile(folder.FullName);
            File.Copy(Path.Combine(Beds.Core.Programs.Root, "tests/fixtures/history-1.db"), file.Path);
            file.Update(history.TakeUnsaved()!.Value.Rows);
            file.Read()!.Outages.Sum(row => row.LostJobs).ShouldBe(6);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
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
        var ended = log.LifeOf(Node);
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
        At(12).Open(Node, EventKind.Panic, life: new(new(999), 2));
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
        new HistoryRecorder(history).Apply(restored.Entries);
        (Of(history).Kernels.Count, Of(history).Panics, Of(history).DowntimeMs).ShouldBe((1, 0, 40 * Hour));
    }

    [Fact]
    public void Recovery_MarksTheTimeSinceTheLastEntryThatWasKept()
    {
        At(10).Open(Node, EventKind.Panic);
        var recovered = new EntryPayload.Recovered(
            1,
            new(1),
            default,
            [],
            Operator with
            {
                UnixMs = Zero + (30 * Hour),
            }
        );
        var recorder = new HistoryRecorder(history);

        recorder.Apply([.. log.Entries, new(log.Entries[^1].Index.Next, new(2), recovered)]);

        recorder.Recoveries.ShouldBe([(Zero + (10 * Hour), Zero + (30 * Hour))]);
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(4, 28)]
    public void Snapshot_IsAGap_OnlyIfItMayHaveDroppedOutages(int closedMax, int gapUntil)
    {
        var silence = At(5).Open(Node, EventKind.Silent);
        Report().Failures.ShouldBe(1);
        log.Close(silence, CloseReason.HeardAgain);
        for (var hour = 10; hour < 30; hour++)
        {
            At(hour).Close(log.Open(Node, EventKind.Silent), CloseReason.HeardAgain);
        }

        var (book, retained) = log
            .Entries.Aggregate(IncidentBook.Empty, (all, entry) => all.Apply(entry, Instant.Zero))
            .Retain(closedMax);
        var kept = log.Entries.Where(entry =>
            retained.Contains(entry.Index) || book.Incidents.ContainsKey(new(entry.Index))
        );
        new HistoryRecorder(history) { ClosedMax = closedMax }.Restore(new(log.Entries[^1].Index, new(1), [.. kept]));

        (history.Extent.GapFrom, history.Extent.GapUntil).ShouldBe(
            gapUntil == 0 ? (0, 0) : (Zero + (5 * Hour), Zero + (gapUntil * Hour))
        );
        Of(history).DowntimeMs.ShouldBe(0);
    }

    [Fact]
    public void Trim_ShortensThePeriod_AndKeepsItsFigures()
    {
        var other = KnownSite.Agent(2);
        log.Boot(other, "old");
        log.Open(other, EventKind.Panic);
        for (var hour = 1; hour < 99; hour += 2)
        {
            At(hour).Open(Node, EventKind.Panic);
            At(hour + 1).Boot(Node, "old");
        }

        var whole = new SiteHistory();
        new HistoryRecorder(whole).Apply(log.Entries);
        Report();
        history.Trim(50);

        history.Nodes.Values.Sum(node => node.Boots.Count + node.Outages.Count).ShouldBeInRange(40, 50);
        var expected = Of(whole, history.Start!.Value);
        expected.HistoryFromUnixMs = expected.FromUnixMs;
        Report().ShouldBe(expected);
    }

    [Fact]
    public void Trim_TakesFromANodeInARebootLoop_AndLeavesTheOthers()
    {
        var looping = KnownSite.Agent(2);
        At(1).Open(Node, EventKind.Panic);
        At(2).Boot(Node, "old");
        Report();
        var rows = history.Of(Node).Rows;
        for (var id = 1000; id < 13_000; id++)
        {
            history.Put(new BootRow(id, looping, new((UInt128)id), Zero + (3 * Hour) + id, null, null));
        }

        history.Trim(10_000);

        (history.Of(Node).Rows, history.Of(looping).Rows, history.Extent.CompleteFrom).ShouldBe((rows, 9000 - rows, 0));
        history.Of(looping).Boots[^1].Id.ShouldBe(12_999);
    }

    [Fact]
    public void SavedAndReloadedAgainAndAgain_EqualsOneRun()
    {
        var (site, folder) = (new SyntheticSite(10), Directory.CreateTempSubdirectory());
        try
        {
            var file = new HistoryFile(folder.FullName);
            for (var part = 1; part <= 7; part++)
            {
                var loaded = new SiteHistory(file.Read());
                new HistoryRecorder(loaded).Apply(site.Log.Entries.Take(site.Log.Entries.Count * part / 7));
                var (rows, isAll) = loaded.TakeUnsaved()!.Value;
                isAll.ShouldBe(part == 1);
                Action<HistoryRows> write = isAll ? file.Replace : file.Update;
                write(rows);
            }

            new HistoryRecorder(history).Apply(site.Log.Entries);
            var (expected, saved) = (history.TakeUnsaved()!.Value.Rows, file.Read()!);
            saved.Boots.ShouldBe(expected.Boots.OrderBy(row => row.Id));
            saved.Outages.ShouldBe(expected.Outages.OrderBy(row => row.Id));
            saved.Extent.ShouldBe(expected.Extent);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Format1_IsRead_AndANewerOneIsLeftAlone()
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var file = new HistoryFile(folder.FullName);
            var bytes = File.ReadAllBytes(Path.Combine(Beds.Core.Programs.Root, "tests/fixtures/history-1.db"));
            File.WriteAllBytes(file.Path, bytes);
            var rows = file.Read()!;
            (rows.Extent.Index, rows.Boots.Count, rows.Outages.Count(row => row.IsFailure)).ShouldBe((909, 224, 103));
            rows.Boots[^2].Details.ShouldBe(new("6.8.0-41-synthetic", 0, "Synthetic R100", "2.4.0"));
            rows.Outages.Single(row => row.Id == 183).Signature.ShouldBe("f03377d1e6c4");

            // The last byte of SQLite's user_version.
            bytes[63] = 99;
            File.WriteAllBytes(file.Path, bytes);
            Should.Throw<IOException>(file.Read).Message.ShouldContain("newer release");
            File.ReadAllBytes(file.Path).ShouldBe(bytes);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void SyntheticSite_HasExactlyItsTwoOutliers_AtAnyTimeOfDay()
    {
        var site = new SyntheticSite();
        new HistoryRecorder(history).Apply(site.Log.Entries);
        for (var minute = 0; minute < SyntheticSite.Day + 60; minute += 10)
        {
            var until = site.TimeOf(SyntheticSite.Minutes + minute).ToUnixTimeMilliseconds();
            var report = StatsBuilder.Build(history, until - (720 * Hour), until, 10, _ => true, node => $"{node}");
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
        Wire
            .StatsTables.Csv(new() { Kernels = { new Wire.V1.GroupStats { Name = name } } }, "kernels")
            .Split('\n')[1]
            .ShouldBe($"\"{cell}\",0,0,,0,0,,0,1970-01-01 00:00:00,false");

    private static StatsReport Of(SiteHistory history, long since = 0) =>
        StatsBuilder.Build(history, since, Zero + (100 * Hour), 10, _ => true, node => $"{node}");

    private SyntheticLog At(int hour)
    {
        log.UnixMs = Zero + (hour * Hour);
        return log;
    }

    /// <summary>Replays the whole log each time, as a restart does.</summary>
    private StatsReport Report()
    {
        new HistoryRecorder(history).Apply(log.Entries);
        return Of(history);
    }

    private (int Failures, double UpHours, long DownHours) Totals()
    {
        var report = Report();
        return (report.Failures, Math.Round(report.NodeDays * 24, 6), report.DowntimeMs / Hour);
    }
}
