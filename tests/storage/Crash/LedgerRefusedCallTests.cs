using ClusterRas.Protocol;

namespace ClusterRas.Storage.Tests.Crash;

/// <summary>One call of SQLite to the disk fails in each run while a ledger works, a sample of them all. Whatever the ledger makes of it, what
/// it told is there afterwards, also if the power goes at any point of the run.</summary>
public sealed class LedgerRefusedCallTests(ITestOutputHelper output)
{
    private const int WriteCount = 14;
    private const int CallsMin = 4;
    private const int RunsMax = 15;
    private const int PointsOneIn = 15;

    [Fact]
    public void Ledger_DiskIsFullAtAnyCall_StallsAndLosesNothing() =>
        EachCall(
            call => call == DiskCall.Sync ? DiskAnswer.Done : DiskAnswer.Full,
            writesHalf: false,
            workload => workload.Failure.ShouldBeNull()
        );

    [Fact]
    public void Ledger_WriteIsShortAtAnyCall_StallsAndLosesNothing() =>
        EachCall(
            call => call == DiskCall.Write ? DiskAnswer.Full : DiskAnswer.Done,
            writesHalf: true,
            workload => workload.Failure.ShouldBeNull()
        );

    [Fact]
    public void Ledger_WriteFailsAtAnyCall_EndsOrGoesOnAndLosesNothing() =>
        EachCall(
            call =>
                call switch
                {
                    DiskCall.Write => DiskAnswer.WriteError,
                    DiskCall.Truncate => DiskAnswer.TruncateError,
                    _ => DiskAnswer.Done,
                },
            writesHalf: true,
            _ => { }
        );

    [Fact]
    public void Ledger_FsyncFailsAtAnyCall_EndsTheProcessAndLosesNothing() =>
        EachCall(
            call => call == DiskCall.Sync ? DiskAnswer.SyncError : DiskAnswer.Done,
            writesHalf: false,
            workload => workload.Failure.ShouldNotBeNull()
        );

    [Fact]
    public void Ledger_CheckpointHangs_ServesReadersTakesWorkAndTellsAllAfterwards()
    {
        using var goOn = new ManualResetEventSlim();
        using var hangs = new ManualResetEventSlim();
        using var folder = new TestFolder();
        using var disk = new WatchedDisk(folder.Path);
        using var ledger = Ledger.Open(CrashWorkload.OptionsFor(folder.Path)).Ledger;
        var events = new LedgerEvents();
        ledger.Start(events.Signals);
        disk.Fault = (call, file) =>
        {
            if (call == DiskCall.Write && file == "ledger.db")
            {
                hangs.Set();
                goOn.Wait();
            }

            return DiskAnswer.Done;
        };
        try
        {
            // More pages than a checkpoint waits for.
            Entry[] many = [.. Enumerable.Range(1, 60).Select(index => Samples.Bulk(index, 1, "bulk", 3000))];
            ledger.Enqueue(new(1), Samples.Append(many)).ShouldBeTrue();
            events.WaitForPersisted(1);
            hangs.Wait(LedgerEvents.Patience, TestContext.Current.CancellationToken).ShouldBeTrue();

            ledger.Enqueue(new(2), Samples.Append(Samples.Text(61, 1, "meanwhile"))).ShouldBeTrue();
            ledger.Reader.HasCommitted(default).ShouldBeTrue();
            events.Persisted.ShouldBe([1]);
        }
        finally
        {
            goOn.Set();
        }

        events.WaitForPersisted(2);
        events.Stalled.ShouldBeEmpty();
        events.Failed.ShouldBeEmpty();
    }

    /// <summary>Plays the story again for each call that can be refused, or for some of them.</summary>
    private void EachCall(Func<DiskCall, DiskAnswer> refuse, bool writesHalf, Action<CrashWorkload> expect)
    {
        var seed = CrashSeed.Draw(output);
        EachCall(seed, batches: false, refuse, writesHalf, expect);
        EachCall(seed, batches: true, refuse, writesHalf, expect);
    }

    private void EachCall(
        ulong seed,
        bool batches,
        Func<DiskCall, DiskAnswer> refuse,
        bool writesHalf,
        Action<CrashWorkload> expect
    )
    {
        // With some seeds the first writes all fit into the journal, and SQLite is not called. So lengthen the workload until it is.
        var (writes, calls) = (0, 0);
        while (calls < CallsMin)
        {
            (writes, calls) = (writes + WriteCount, 0);
            writes.ShouldBeLessThan(10 * WriteCount, "the workload never reaches SQLite");
            Play(
                seed,
                batches,
                writes,
                call =>
                {
                    calls += refuse(call) != DiskAnswer.Done ? 1 : 0;
                    return DiskAnswer.Done;
                },
                writesHalf,
                _ => { }
            );
        }

        var step = Math.Max(1, calls / RunsMax);
        var (runs, refusals) = (0, 0);
        for (var at = (int)(seed % (ulong)step); at < calls; at += step, runs++)
        {
            var left = at;
            var refused = false;
            Play(
                seed,
                batches,
                writes,
                call =>
                {
                    var answer = refuse(call);
                    if (answer == DiskAnswer.Done || left-- != 0)
                    {
                        return DiskAnswer.Done;
                    }

                    refused = true;
                    return answer;
                },
                writesHalf,
                workload =>
                {
                    if (refused)
                    {
                        refusals++;
                        expect(workload);
                    }
                }
            );
        }

        output.WriteLine($"{calls} calls, {runs} of them refused, {refusals} times");
        refusals.ShouldBeGreaterThan(runs / 2, "a run groups its writes a little otherwise, but not so much");
    }

    private static void Play(
        ulong seed,
        bool batches,
        int writes,
        Func<DiskCall, DiskAnswer> refuse,
        bool writesHalf,
        Action<CrashWorkload> expect
    )
    {
        using var workload = new CrashWorkload(seed, batches);
        workload.Live(1);
        workload.Refuse = refuse;
        workload.Disk.WritesHalf = writesHalf;
        workload.Live(writes);
        expect(workload);
        var check = new CrashCheck(seed, workload.DiskId, batches);
        check.Run(workload.Disk.Operations, PointsOneIn);
        check.Findings.ShouldBeEmpty();
    }
}
