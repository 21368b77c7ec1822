using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class KernelEvidenceTests : IEvidenceSink
{
    private const string Crash = """
        [  100.000000] Kernel panic - not syncing: test
        [  100.000002] Call Trace:
        [  100.000005]  panic+0x118/0x2f4
        [  100.000006]  test_fault+0x16/0x20
        ** running task: pid=3 uid=4 comm=a.out cgroup=/slurm/uid_4/job_7 **

        """;

    private static readonly byte[] Key = new byte[32];
    private static readonly string Log =
        string.Concat(Enumerable.Repeat("[    1.000000] an ordinary line of the kernel\n", 690)) + Crash;

    private readonly KnownSite site = new(3);
    private readonly ConcurrentDictionary<(long Incident, string Type), (Attachment Value, string? Text)> attached = [];
    private readonly FeatureSupervisor supervisor = new(TimeProvider.System, NullLoggerFactory.Instance);
    private long? failsFor;

    [Fact]
    public async Task LogBeyondTheSpool_KeepsItsCauseAndSignature_AndSaysThatTextWasDropped()
    {
        var (first, second) = (site.Panic(1), site.Panic(2));

        await AttachAsync(agents: 2, spoolBytes: 40_000, attachments: 4);

        attached[(first, AttachmentTypes.KernelLog)].Text.ShouldBe(Log);
        var (log, text) = attached[(second, AttachmentTypes.KernelLog)];
        log.Summary.ShouldEndWith("its first 20 KiB were dropped, because the server was overloaded");
        text.ShouldNotBeNull().ShouldMatch(@"^\*\* 205\d\d bytes lost \*\*\n\[");
        var (whole, cut) = (
            attached[(first, AttachmentTypes.StackTrace)],
            attached[(second, AttachmentTypes.StackTrace)]
        );
        whole.Value.Signature.ShouldNotBeEmpty();
        whole.Text.ShouldNotBeNull().ShouldNotContain("running task");
        cut.Value.Task.ShouldBe(new(3, 4, "a.out", "/slurm/uid_4/job_7"));
        (cut.Value.Cause, cut.Value.Signature).ShouldBe((whole.Value.Cause, whole.Value.Signature));
    }

    [Fact]
    public async Task LogThatThrows_CostsNoOther_AndIsAHealthProblem()
    {
        var (first, second, third) = (site.Panic(1), site.Panic(2), site.Panic(3));
        failsFor = second;

        await AttachAsync(agents: 3, PanicLogSpool.BytesMax, attachments: 4);

        attached.Keys.Select(key => key.Incident).Distinct().ShouldBe([first, third], ignoreOrder: true);
        var problem = supervisor.Problems(site.Status()).ShouldHaveSingleItem();
        problem.Code.ShouldBe("feature_failed");
    }

    Task<ClusterView> IEvidenceSink.ViewAsync(CancellationToken stop) => throw new NotSupportedException();

    Task<string?> IEvidenceSink.AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    )
    {
        attached[(incident.Index.Value, attachment.Type)] =
            incident.Index.Value == failsFor ? throw new FormatException() : (attachment, text);
        return Task.FromResult<string?>(null);
    }

    IAsyncEnumerable<ClusterView> IEvidenceSink.WatchViewAsync(CancellationToken stop) =>
        throw new NotSupportedException();

    Task<bool> IEvidenceSink.ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        throw new NotSupportedException();

    Task<string?> IEvidenceSink.AuditAsync(
        string action,
        NodeId node,
        string detail,
        Warrant warrant,
        CancellationToken stop
    ) => throw new NotSupportedException();

    private static byte[] Encrypt(byte[] plain)
    {
        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(Key, "clusterras log key 1"u8);
        var counters = Enumerable.Range(0, (plain.Length / 16) + 1).Select(block => $"{block:x32}");
        var stream = aes.EncryptEcb(Convert.FromHexString(string.Concat(counters)), PaddingMode.None);
        return [.. plain.Zip(stream, (left, right) => (byte)(left ^ right))];
    }

    private async Task AttachAsync(int agents, long spoolBytes, int attachments)
    {
        var counters = new EvidenceCounters();
        var tracker = new PanicReportingTracker(Known.Node(1), [], () => { });
        var evidence = new KernelEvidence(
            () => Task.FromResult(site.Status()),
            this,
            KernelLogClassifier.BuiltIn,
            tracker,
            counters,
            supervisor,
            new(counters, spoolBytes)
        );
        var bytes = Encrypt(Encoding.ASCII.GetBytes(Log));
        foreach (var node in KnownSite.Agents(1, agents))
        {
            var id = new KernelEventId(node, Known.LifeOf(node.Value + 1), EventKind.Panic, 0);
            foreach (var (index, piece) in bytes.Chunk(LogPiece.Length).Index().Reverse())
            {
                evidence.Add(new(id, Known.Node(1), index, bytes.Length, piece), Key, MonotonicClock.Now);
            }
        }

        using var stop = new CancellationTokenSource();
        var running = supervisor.RunAsync(KernelEvidence.Feature, evidence.RunAsync, stop.Token);
        SpinWait.SpinUntil(() => attached.Count == attachments, TimeSpan.FromSeconds(30)).ShouldBeTrue();
        await stop.CancelAsync();
        await running;
    }
}
