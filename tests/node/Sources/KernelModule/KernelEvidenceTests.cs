using System.Collections.Concurrent;
using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Store;
using ClusterRas.Local;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class KernelEvidenceTests : IDisposable
{
    // The logs of 32 fill one file of the spool.
    private const int AgentCount = 100;
    private const string Crash = """
        [  100.000000] Kernel panic - not syncing: test
        [  100.000002] Call Trace:
        [  100.000005]  panic+0x118/0x2f4
        [  100.000006]  test_fault+0x16/0x20
        ** running task: pid=3 uid=4 comm=a.out cgroup=/slurm/uid_4/job_7 **

        """;

    private static readonly string Log =
        string.Concat(Enumerable.Repeat("[    1.000000] an ordinary line of the kernel\n", 690)) + Crash;

    private readonly KnownSite site = new(AgentCount + 1);
    private readonly ConcurrentDictionary<(long Incident, string Type), (Attachment Value, string? Text)> attached = [];
    private readonly FeatureSupervisor supervisor = new(TimeProvider.System, NullLoggerFactory.Instance);
    private readonly EvidenceCounters counters = new();
    private readonly string folder = Directory.CreateTempSubdirectory("spool").FullName;
    private readonly long[] incidents;
    private PanicLogBudget budget = new(AvailableMemory: 1L << 30) { DiskReserve = 0 };
    private DatagramSpool files;
    private PanicLogSpool spool;
    private NodeStatus status = null!;
    private long? failsFor;
    private string? refusal;

    public KernelEvidenceTests()
    {
        incidents = [0, .. Enumerable.Range(1, AgentCount).Select(site.Panic)];
        Restart();
    }

    private string Spool => Path.Combine(folder, "spool");

    [Fact]
    public async Task SpooledLogs_AreAttachedAfterARestart_AndThenDeleted()
    {
        Send(agents: 40);
        var id = EventOf(1);
        var report = new KernelDatagram(DatagramType.Report, id, default, 1, false, 0, 0, "")
        {
            Reason = (NoWaitReason)4,
        };
        spool.Add(report.Sign(SignedLog.KeyOf(id)), SignedLog.KeyOf(id), MonotonicClock.Now);
        files.Flush().ShouldBeNull();
        Directory.GetFiles(Spool).Length.ShouldBe(2);
        foreach (var path in Directory.GetFiles(Spool))
        {
            File.ReadAllText(path).ShouldNotContain("ordinary");
            (OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == Files.AtomicFile.OwnerOnly).ShouldBeTrue();
        }

        Restart();
        await AttachAsync(attachments: 81);

        incidents[1..41].ShouldAllBe(incident => LogOf(incident).Text == Log);
        attached.ShouldContainKey((incidents[1], AttachmentTypes.NoWait));
        files.Flush().ShouldBeNull();
        Directory.GetFiles(Spool).ShouldBeEmpty();
    }

    [Fact]
    public async Task FileInTheDocumentedFormat_IsLoaded()
    {
        var slots = SignedLog
            .Pieces(EventOf(1), Encoding.ASCII.GetBytes(Log))
            .Select(piece => $"0100{piece.Length:x4}{1234:x16}{Convert.ToHexString(piece)}".PadRight(2 * 1152, '0'));
        Directory.CreateDirectory(Spool);
        File.WriteAllBytes(Path.Combine(Spool, "1.spool"), Convert.FromHexString(string.Concat(slots)));

        Restart();
        await AttachAsync(attachments: 2);

        (LogOf(incidents[1]).Text, LogOf(incidents[1]).Value.UnixMs).ShouldBe((Log, 1234));
    }

    [Theory]
    [InlineData(true, " before the server restarted")]
    [InlineData(false, ", because the server could not read its spool")]
    public async Task TornOrDamagedFile_CostsOnlyThosePieces_AndTheIncidentSaysSo(bool restarts, string why)
    {
        Send(agents: 32);
        files.Flush().ShouldBeNull();
        var path = Directory.GetFiles(Spool).Single();
        var content = File.ReadAllBytes(path);
        content[(5 * SpoolSegment.SlotLength) + 500] ^= 1;
        File.WriteAllBytes(path, content[..^100]);

        if (restarts)
        {
            Restart();
        }

        await AttachAsync(attachments: 64);

        incidents[2..32].ShouldAllBe(incident => LogOf(incident).Text == Log);
        LogOf(incidents[1]).Value.Summary.ShouldEndWith($"1 of 32 pieces were lost{why}");
        LogOf(incidents[32]).Value.Summary.ShouldEndWith($"1 of 32 pieces were lost{why}");
        (Counted("unreadable"), Counted("incomplete")).ShouldBe((2, 2));
    }

    [Fact]
    public async Task LogBeyondTheSpool_KeepsItsCauseAndSignature_AndSaysThatTextWasDropped()
    {
        budget = budget with { Spool = 2 * SpoolSegment.Length };
        Restart();
        Send(agents: 33);

        await AttachAsync(attachments: 66);

        LogOf(incidents[32]).Text.ShouldBe(Log);
        var (log, text) = LogOf(incidents[33]);
        log.Summary.ShouldEndWith("20 of 32 pieces were lost, because the server's spool was full");
        text.ShouldNotBeNull().ShouldMatch(@"^\*\* 205\d\d bytes lost \*\*\n\[");
        var (whole, cut) = (
            attached[(incidents[32], AttachmentTypes.StackTrace)],
            attached[(incidents[33], AttachmentTypes.StackTrace)]
        );
        whole.Value.Signature.ShouldNotBeEmpty();
        whole.Text.ShouldNotBeNull().ShouldNotContain("running task");
        cut.Value.Task.ShouldBe(new(3, 4, "a.out", "/slurm/uid_4/job_7"));
        (cut.Value.Cause, cut.Value.Signature).ShouldBe((whole.Value.Cause, whole.Value.Signature));
    }

    [Fact]
    public async Task FullDisk_KeepsLogsInBoundedMemory_AndTheOthersSayWhyTheyAreLost()
    {
        budget = new(AvailableMemory: 6L * SpoolSegment.Length) { DiskReserve = long.MaxValue };
        Restart();
        Send(agents: 87);
        files.Flush().ShouldNotBeNull().ShouldContain("MiB free");

        await AttachAsync(attachments: (86 * 2) + 1);

        LogOf(incidents[1]).Value.Summary.ShouldContain("20 of 32 pieces were lost");
        LogOf(incidents[87])
            .Value.Summary.ShouldEndWith(
                "32 of 32 pieces were lost, because the server's disk was full, failing or too slow"
            );
        Counted("pieces").ShouldBe(SpoolSegment.SlotCount);
        files.Flush().ShouldBeNull();
    }

    [Fact]
    public async Task LogThatPausesInItsBurst_IsAttachedAtOnce_AndCompletedByTheRest()
    {
        var id = EventOf(1);
        var pieces = SignedLog.Pieces(id, Encoding.ASCII.GetBytes(Log)).ToList();
        pieces[20..].ForEach(Add);

        await AttachAsync(attachments: 2, then: () =>
        {
            LogOf(incidents[1]).Value.Summary.ShouldEndWith("20 of 32 pieces were lost");

            // An event that comes later is attached in a later round, so the first round is over by then.
            Send(EventOf(2));
            Until(() => attached.Count == 4);
            pieces[..20].ForEach(Add);
            Until(() => LogOf(incidents[1]).Text == Log);
        });

        attached.Values.ShouldAllBe(one => one.Value.State == "");
        files.Flush().ShouldBeNull();
        Directory.Exists(Spool).ShouldBeFalse();

        void Add(byte[] piece) => spool.Add(piece, SignedLog.KeyOf(id), MonotonicClock.Now);
    }

    [Fact]
    public async Task LogThatWaitsForItsIncident_HoldsNoOtherBack_AndNeedsNoFurtherDatagram()
    {
        Send(EventOf(AgentCount + 1));
        Send(agents: 1);

        await AttachAsync(attachments: 2, then: () =>
        {
            var incident = site.Panic(AgentCount + 1);
            status = site.Status();
            Until(() => attached.Count == 4);
            LogOf(incident).Text.ShouldBe(Log);
        });
    }

    [Fact]
    public async Task WriteThatFailed_IsRepeated()
    {
        File.WriteAllText(Spool, "in the way");
        Send(agents: 1);
        files.Flush().ShouldNotBeNull();

        File.Delete(Spool);
        files.Flush().ShouldBeNull();
        Restart();
        await AttachAsync(attachments: 2);

        LogOf(incidents[1]).Text.ShouldBe(Log);
    }

    [Fact]
    public async Task RefusedLog_StaysInTheSpool()
    {
        Send(agents: 1);
        refusal = "no node could store the text";
        await AttachAsync(attachments: 2);
        files.Flush().ShouldBeNull();

        attached.Clear();
        refusal = null;
        Restart();
        await AttachAsync(attachments: 2);

        LogOf(incidents[1]).Text.ShouldBe(Log);
    }

    [Fact]
    public async Task LogThatThrows_CostsNoOther_AndIsAHealthProblem()
    {
        failsFor = incidents[2];
        Send(agents: 3);

        await AttachAsync(attachments: 4);

        attached.Keys.Select(key => key.Incident).Distinct().ShouldBe([incidents[1], incidents[3]], ignoreOrder: true);
        var problem = supervisor.Problems(site.Status()).ShouldHaveSingleItem();
        problem.Code.ShouldBe("feature_failed");
    }

    [Fact]
    public void Ack_SaysThatTheLogHasArrived_OnlyOnceEveryPieceHas()
    {
        var (evidence, id, state) = (Evidence(), EventOf(1), site.Status().State);
        foreach (var piece in SignedLog.Pieces(id, Encoding.ASCII.GetBytes(Log)))
        {
            evidence.HasLog(id, state).ShouldBeFalse();
            evidence.Add(piece, SignedLog.KeyOf(id), MonotonicClock.Now);
        }

        evidence.HasLog(id, state).ShouldBeTrue();
        evidence.HasLog(EventOf(2), state).ShouldBeFalse();
    }

    [Fact]
    public void Kernel_IsUnackedUntilItsReceiptOrTheEndOfItsWindow()
    {
        var (unacked, now) = (new UnackedKernels(), MonotonicClock.Now);
        unacked.Add(EventOf(1), now + TimeSpan.FromSeconds(60), now);
        unacked.Add(EventOf(2), now + TimeSpan.FromSeconds(35), now);
        unacked.Add(EventOf(3), now + TimeSpan.FromSeconds(60), now);
        unacked.Add(EventOf(4), windowEnds: null, now);

        unacked.Count(now).ShouldBe(3);
        unacked.Remove(EventOf(3));
        unacked.Count(now + TimeSpan.FromSeconds(35)).ShouldBe(1);
    }

    [Theory]
    [InlineData(384, 1)]
    [InlineData(384, 2)]
    [InlineData(1 << 20, 1)]
    public void Buffers_TakeAtMostHalfOfTheMemory(long mib, int rails)
    {
        var sized = new PanicLogBudget(mib << 20);
        var (tails, heads) = sized.SocketBuffers(rails);

        tails.ShouldBeGreaterThanOrEqualTo(heads);
        ((((long)tails + heads) * rails) + sized.Unwritten + sized.PageCache).ShouldBeLessThan(mib << 19);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private static void Until(Func<bool> condition) =>
        SpinWait.SpinUntil(condition, TimeSpan.FromSeconds(30)).ShouldBeTrue();

    private static KernelEventId EventOf(int agent) =>
        new(KnownSite.Agent(agent), Known.BootOf(KnownSite.Agent(agent).Value + 1), EventKind.Panic, 0);

    private (Attachment Value, string? Text) LogOf(long incident) => attached[(incident, AttachmentTypes.KernelLog)];

    private long Counted(string what) => counters.Read().Single(one => one.What == what).Count;

    [System.Diagnostics.CodeAnalysis.MemberNotNull(nameof(files), nameof(spool))]
    private void Restart()
    {
        files = new(Spool, budget);
        spool = new(files, SignedLog.Keys(), counters);
        spool.Load();
    }

    private void Send(int agents) => Enumerable.Range(1, agents).Select(EventOf).ToList().ForEach(Send);

    private void Send(KernelEventId id)
    {
        foreach (var piece in Enumerable.Reverse(SignedLog.Pieces(id, Encoding.ASCII.GetBytes(Log))))
        {
            spool.Add(piece, SignedLog.KeyOf(id), MonotonicClock.Now);
        }
    }

    private Task<string?> Attach(
        IncidentId incident,
        IReadOnlyList<Attachment> attachments,
        TextBundle? bundle,
        CancellationToken stop
    )
    {
        var texts = bundle
            ?.Unpack()
            ?.ToDictionary(one => one.Texts[0].Digest, one => Encoding.UTF8.GetString(one.Content.Span));
        foreach (var attachment in attachments)
        {
            attached[(incident.Index.Value, attachment.Type)] =
                incident.Index.Value == failsFor
                    ? throw new FormatException()
                    : (attachment, texts?.GetValueOrDefault(attachment.Sha256));
        }

        return Task.FromResult(refusal);
    }

    private KernelEvidence Evidence()
    {
        status = site.Status();
        return new(
            () => Task.FromResult(status),
            Attach,
            new(spool, KernelLogClassifier.BuiltIn, counters),
            new(Known.Node(1), [], () => { }),
            counters,
            supervisor,
            spool
        );
    }

    private async Task AttachAsync(int attachments, Action? then = null)
    {
        using var stop = new CancellationTokenSource();
        var running = supervisor.RunAsync(KernelEvidence.Feature, Evidence().RunAsync, stop.Token);
        Until(() => attached.Count == attachments);
        then?.Invoke();
        await stop.CancelAsync();
        await running;
    }
}
