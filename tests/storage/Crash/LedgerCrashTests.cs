namespace ClusterRas.Storage.Tests.Crash;

/// <summary>The power may go at any point: what was told as persisted is there, and the rest is a whole number of writes.</summary>
public sealed class LedgerCrashTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Ledger_PowerGoesAtAnyPoint_HoldsAllThatWasReportedAndNoPartOfAWrite(bool batches)
    {
        var check = Check(
            workload =>
            {
                workload.Live(batches ? 40 : 18);
                workload.Live(7);
                workload.Disk.Operations.Any(IsJournalWrite).ShouldBe(batches);
            },
            batches
        );

        check.Findings.ShouldBeEmpty();
        check.ImageCount.ShouldBeGreaterThan(500);
    }

    [Fact]
    public void Ledger_PowerGoesBetweenTheSlicesOfASnapshot_HoldsThatSnapshotOrItsEntries()
    {
        const int PointsMax = 150;
        var seed = CrashSeed.Draw(output);
        using var workload = new CrashWorkload(seed, batches: true);
        workload.LiveInSlices(snapshots: 2);
        workload.Failure.ShouldBeNull();
        var operations = workload.Disk.Operations;

        var check = new CrashCheck(seed, workload.DiskId, batches: true) { HasSlices = true };
        check.Run(operations, oneIn: 1 + (operations.Count / PointsMax));

        check.Findings.ShouldBeEmpty();
        check.ImageCount.ShouldBeGreaterThan(PointsMax / 3);
    }

    [Fact]
    public void Ledger_PowerGoesWhileTheWriteAheadLogIsCutBack_HoldsAllThatWasReported()
    {
        const int PointsAround = 30;
        var seed = CrashSeed.Draw(output);
        using var workload = new CrashWorkload(seed);
        workload.Live(100, readsFor: 70);
        workload.Failure.ShouldBeNull();
        var operations = workload.Disk.Operations.ToList();
        var cut = operations.FindIndex(static one =>
            one is DiskOperation.Truncated { File: "ledger.db-wal", Size: > 0 }
        );
        cut.ShouldBePositive();

        var check = new CrashCheck(seed, workload.DiskId);
        check.Run([.. operations.Take(cut + PointsAround)], from: cut - PointsAround);
        check.Findings.ShouldBeEmpty();
        check.ImageCount.ShouldBeGreaterThan(PointsAround);
    }

    /// <summary>Each of the three fsyncs carries a promise of its own.</summary>
    /// <param name="hows">Some of a file's pages may have reached the disk all the same: which are left decides how it is broken.</param>
    [Theory]
    [InlineData("ledger.db-wal", "it holds no state after any of the writes", "database disk image is malformed")]
    [InlineData("ledger.mark", "one of them was replaced")]
    [InlineData("ledger.db", "another disk")]
    public void Ledger_FsyncLies_IsFoundByTheCheck(string file, params string[] hows)
    {
        var check = Check(workload =>
        {
            workload.Live(5);
            workload.Disk.LiesAbout = file;
            workload.Live(45);
        });

        check.Findings.ShouldNotBeEmpty();
        hows.ShouldContain(how => check.Findings[0].Contains(how, StringComparison.Ordinal));
    }

    private static bool IsJournalWrite(DiskOperation operation) =>
        operation is DiskOperation.Written { File: "ledger.mark", Offset: >= 2 * 4096 };

    private CrashCheck Check(Action<CrashWorkload> live, bool batches = false)
    {
        var seed = CrashSeed.Draw(output);
        using var workload = new CrashWorkload(seed, batches);
        live(workload);
        workload.Failure.ShouldBeNull();
        var operations = workload.Disk.Operations;
        var check = new CrashCheck(seed, workload.DiskId, batches);
        check.Run(operations);
        output.WriteLine($"{operations.Count} operations, {check.ImageCount} crash images");
        check.Findings.ForEach(output.WriteLine);
        return check;
    }
}
