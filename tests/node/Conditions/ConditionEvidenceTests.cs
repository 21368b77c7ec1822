using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Local;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Conditions.Tests;

/// <summary>The kernel log around a condition, and collectors as real processes.</summary>
public sealed class ConditionEvidenceTests : IDisposable
{
    private static readonly NewCondition Gpu = new(
        new("gpu-failed", "0000:3b:00", ConditionSeverity.Critical, "Xid 79", ConditionClearing.Reboot),
        new(new(7)),
        null
    );

    private readonly Scratch scratch = new();
    private readonly Cluster cluster = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => scratch.Dispose();

    [Fact]
    public async Task ACriticalCondition_KeepsTheLogAroundItsFault_ThroughAFloodAndAnOutage_AndIsAnnouncedOnce()
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        using var tracker = new ConditionTracker(new([], []), scratch.Path("conditions"), new(1), NullLogger.Instance);
        var sequence = 0;
        Log("too early", 1);
        Log("before", 5000);
        Log("the fault", 1);
        tracker.Report(new("fs-failed", "sda", "read-only"), sequence);
        tracker.KernelLog.Add(new(FromKernel: false, ++sequence, 0, "forged"));
        sequence += 3;
        Log("after", 5000);
        tracker.Report(new("fs-failed", "sda", "read-only"), sequence);
        tracker.Report(new("hung-task", "", "blocked"), sequence);

        var running = tracker.RunAsync(cluster, end.Token);
        var (critical, warning) = (await tracker.Opened.ReadAsync(Stop), await tracker.Opened.ReadAsync(Stop));
        tracker.Report(new("fs-failed", "sda", "worse") { Rank = 9 }, ++sequence);
        tracker.Report(new("hung-task", "", "worse") { Rank = 9 }, ++sequence);
        tracker.Report(new("disk-error", "sdb", "I/O error"), ++sequence);
        var next = await tracker.Opened.ReadAsync(Stop);
        await end.CancelAsync();
        await running.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );

        var text = critical.KernelLog!.Text();
        text.ShouldContain("] before\n[    1.000002] the fault\n[    1.000002] ** 3 messages were overwritten");
        text.ShouldEndWith("] after\n");
        text.ShouldNotContain("too early");
        text.Length.ShouldBeLessThanOrEqualTo(RecentKernelLog.BytesBefore + RecentKernelLog.BytesAfter);
        (warning.Condition.Type, warning.KernelLog).ShouldBe(("hung-task", null));
        cluster.Writes.Count(one => one.Type == "fs-failed").ShouldBe(2);
        next.Condition.Type.ShouldBe("disk-error", "an update of a condition opens no incident");

        void Log(string message, int times)
        {
            for (; times > 0; times--)
            {
                tracker.KernelLog.Add(new(FromKernel: true, ++sequence, 1_000_002, message));
            }
        }
    }

    [Fact]
    public async Task ACollector_GivesItsOutputAndRegularFiles_AndLeavesNothingBehind()
    {
        var result = await RunAsync(
            """
            echo "$CLUSTERRAS_INCIDENT $CLUSTERRAS_CONDITION $CLUSTERRAS_SUBJECT $CLUSTERRAS_SEVERITY"; stat -c %a .. >&2; pwd
            mkdir sub; printf '\377\0' >sub/.raw; mkfifo pipe; ln -s /bin/sh link; ln -s /etc directory
            sleep 600 >/dev/null 2>&1 & echo $!
            """
        );

        (result.IsSuccess, result.Outcome).ShouldBe((true, "exit status 0; the export has 1 file"));
        var lines = result.Output.Split('\n');
        lines[..2].ShouldBe(["7 gpu-failed 0000:3b:00 critical", "700"]);
        Directory.Exists(lines[2]).ShouldBeFalse();
        IsRunning(lines[3]).ShouldBeFalse();
        Unpack(result.Archive).ShouldHaveSingleItem().ShouldBe(("sub/.raw", "FF00", 2));
    }

    [Theory]
    [InlineData("echo begun; truncate -s 33M big; exec sleep 600", "killed at its limit of 32 MiB")]
    [InlineData("echo begun; echo x >part; exit 3", "exit status 3")]
    public async Task ACollectorThatFails_KeepsWhatItHasWritten(string script, string outcome)
    {
        var result = await RunAsync(script);

        result.Outcome.ShouldStartWith(outcome);
        (result.IsSuccess, result.Output, Unpack(result.Archive).Count).ShouldBe((false, "begun\n", 1));
    }

    [Theory]
    [InlineData("echo x >\"$(printf 'r\\351')\"")]
    [InlineData("mkdir \"$(printf 'r\\351')\"")]
    public async Task ANameThatIsNotUtf8_EndsTheRun_AndIsReportedAndRemoved(string script)
    {
        var result = await RunAsync($"pwd; {script}; exec sleep 600");

        result.Outcome.ShouldBe(
            "killed for a file name that is not UTF-8; files whose names are not UTF-8 are left out"
        );
        (result.IsSuccess, Directory.Exists(result.Output.Trim())).ShouldBe((false, false));
    }

    [Fact]
    public void TooManyFiles_AreCountedTruly_AndALeftOverDirectoryIsRemovedOnlyByItsOwner()
    {
        var (own, other) = (new CollectorDirectory(scratch.Path("a")), new CollectorDirectory(scratch.Path("b")));
        for (var at = 0; at < 1100; at++)
        {
            File.WriteAllText(Path.Combine(own.Work, $"{at}"), "ab");
        }

        var files = own.Pack(CollectorParts.BytesMax);
        CollectorDirectory.RemoveAllOf(scratch.Path("a"));
        var exists = (Directory.Exists(own.Work), Directory.Exists(other.Work));
        other.Remove();

        (files.Count, files.CutCount, Unpack(files.Archive).Count).ShouldBe((1000, 0, 1000));
        files.Omission.ShouldBe("files beyond the first 1000 are left out");
        exists.ShouldBe((false, true));
    }

    [Fact]
    public async Task ACollectorThatHangs_IsKilled() =>
        (await RunAsync("sleep 600", seconds: 1)).Outcome.ShouldBe("killed after 1 s");

    [Fact]
    public async Task TooMuchOutput_IsCutToTheLimits_AndItsPartsGiveTheArchiveAgain()
    {
        var result = await RunAsync("head -c 3000000 /dev/urandom >big; echo ok >small; seq 60000");

        result.Outcome.ShouldBe(
            "exit status 0; only the last 256 KiB of its output are kept; the export has 2 files; 1 cut to fit 2 MiB"
        );
        result.Output[^12..].ShouldBe("59999\n60000\n");
        result.Archive.Length.ShouldBeInRange(CollectorParts.BytesMax * 9 / 10, CollectorParts.BytesMax);
        Unpack(result.Archive).Select(file => file.Name).ShouldBe(["cut/big", "small"]);
        var parts = CollectorParts.Split(result.Archive).ToDictionary();
        parts.Values.ShouldAllBe(text => text.Length <= Attachment.MaxTextBytes);
        CollectorParts.Split(new byte[CollectorParts.BytesMax]).Count().ShouldBeLessThan(AttachmentRules.MaxPerType);
        CollectorParts.Join(parts).AsSpan().SequenceEqual(result.Archive).ShouldBeTrue();
        CollectorParts.Join(parts.SkipLast(1).ToDictionary()).ShouldBeNull();
    }

    [Fact]
    public async Task RunsOfOneCollectorTakeTurns_AndHoldUpNoOther()
    {
        var (gate, busy) = (scratch.Path("gate"), scratch.Path("busy"));
        CollectorSetting[] collectors =
        [
            Script($"mkdir {busy} || exit 9; until [ -e {gate} ]; do sleep 0.02; done; rmdir {busy}"),
            new("oops", ["/no/such/collector"]),
        ];
        var conditions = Channel.CreateUnbounded<NewCondition>();
        conditions.Writer.TryWrite(Gpu);
        conditions.Writer.TryWrite(Gpu with { Incident = new(new(8)) });
        conditions.Writer.TryWrite(new(Gpu.Condition with { Type = "hung-task" }, new(new(9)), null));
        conditions.Writer.TryWrite(new(Gpu.Condition with { Type = "oops" }, new(new(10)), null));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var supervisor = new FeatureSupervisor(TimeProvider.System, NullLoggerFactory.Instance);
        var running = new ConditionEvidence(
            cluster,
            () => collectors,
            supervisor,
            TimeProvider.System,
            scratch.Path("data")
        ).RunAsync(conditions.Reader, end.Token);

        Expect("7 incomplete", "8 incomplete", "10 failed");
        await File.WriteAllTextAsync(gate, "", Stop);
        Expect("7 complete", "8 complete", "10 failed");
        await end.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(running);

        cluster.Attached[10].Summary.ShouldStartWith("collector: exit status 127");

        void Expect(params string[] states) =>
            Eventually.True(() => States().SequenceEqual(states), string.Join(", ", states));

        string[] States() =>
            [.. cluster.Attached.ToArray().OrderBy(one => one.Key).Select(one => $"{one.Key} {one.Value.State}")];
    }

    private static CollectorSetting Script(string script) => new("gpu-failed", ["/bin/sh", "-c", script]);

    private static Task<CollectorResult> RunAsync(string script, int seconds = 600) =>
        new CollectorRunner($"{Guid.NewGuid()}").RunAsync(Script(script) with { TimeoutSeconds = seconds }, Gpu, Stop);

    private static bool IsRunning(string pid)
    {
        try
        {
            return !File.ReadAllText($"/proc/{pid}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static List<(string Name, string Start, long Length)> Unpack(byte[] archive)
    {
        var files = new List<(string, string, long)>();
        using var tar = new TarReader(new GZipStream(new MemoryStream(archive), CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            var start = new byte[2];
            entry.DataStream!.ReadExactly(start);
            files.Add((entry.Name, Convert.ToHexString(start), entry.Length));
        }

        return files;
    }

    private sealed class Cluster : IConditionSink, ILocalEvidenceSink
    {
        public List<Condition> Writes { get; } = [];

        /// <summary>The newest attachment of each incident.</summary>
        public ConcurrentDictionary<long, Attachment> Attached { get; } = [];

        public Task<ConditionLog> ReadAsync(IReadOnlyList<long> incidents, CancellationToken stop)
        {
            var active = Writes.GroupBy(one => one.Key).Select(same => same.Last() with { Boot = new(1) });
            return Task.FromResult(
                new ConditionLog(new(1), [.. active.Select(one => (one, (ConditionIncident?)null))])
            );
        }

        public Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop) =>
            new TaskCompletionSource<HistoryId>().Task.WaitAsync(stop);

        public Task<(string Refusal, ConditionIncident? Incident)> SetAsync(
            Condition condition,
            string? trace,
            CancellationToken stop
        )
        {
            Writes.Add(condition);
            return Task.FromResult<(string, ConditionIncident?)>(("", new(1, Writes.Count)));
        }

        public Task<string?> AttachAsync(
            IncidentId incident,
            Attachment attachment,
            string? text,
            CancellationToken stop
        )
        {
            Attached[incident.Index.Value] = attachment;
            return Task.FromResult<string?>(null);
        }

        public Task<string> ClearAsync(string type, string subject, CancellationToken stop) =>
            throw new NotSupportedException();

        public Task<ClusterView> ViewAsync(CancellationToken stop) => throw new NotSupportedException();

        public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) =>
            throw new NotSupportedException();
    }
}
