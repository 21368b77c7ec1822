using ClusterRas.Harness.History;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Storage.Tests;

public sealed class ArchiveLimitTests : IDisposable
{
    private const long Day = TimeSpan.MillisecondsPerDay;
    private const long Zero = 1_700_000_000_000;

    private static readonly ArchiveLimits None = new(36_500, long.MaxValue);

    private readonly SyntheticLog log = new() { UnixMs = Zero };
    private readonly ArchivedLedger server = new();

    public void Dispose() => server.Dispose();

    [Fact]
    public void AtTheSizeLimit_RepeatsGoFirst_AndListsSaySo()
    {
        List<long> rare = [.. Enumerable.Range(0, 30).Select(at => Crash(at, $"c{at:x3}"))];
        List<long> storm = [.. Enumerable.Range(0, 1500).Select(at => Crash(at % 50, "5707"))];
        var open = log.Open(KnownSite.Agent(1), EventKind.Panic).Index.Value;

        Prune(None with { Bytes = 1 << 20 });

        using var reader = server.Read();
        var (kept, extent) = (reader.Select(new()).ToList(), reader.Summary.Archive);
        rare.Concat([storm[0], .. storm[^10..], open]).ShouldBeSubsetOf(kept);
        (extent.DroppedCount, extent.IncidentCount).ShouldBe((1531 - kept.Count, kept.Count));
        extent.DroppedCount.ShouldBeInRange(100, 1400);
        reader.Texts().ShouldBe(kept.Except([open]).Select(Digest), ignoreOrder: true);
        Warnings(reader, 0).ShouldHaveSingleItem().ShouldContain($"has dropped {extent.DroppedCount} repeats");
        Warnings(reader, log.UnixMs).ShouldBeEmpty();
    }

    [Fact]
    public void AtTheSizeLimit_WithoutRepeats_TheOldestGo()
    {
        List<long> all = [.. Enumerable.Range(0, 1500).Select(at => Crash(at % 50, $"c{at:x3}"))];

        Prune(None with { Bytes = 1 << 20 });

        using var reader = server.Read();
        var kept = reader.Select(new()).Reverse().ToList();
        kept.Count.ShouldBeInRange(100, 1400);
        kept.ShouldBe(all.TakeLast(kept.Count));
        Warnings(reader, 0)
            .ShouldHaveSingleItem()
            .ShouldStartWith("The archive no longer has the incidents before 2023-");
    }

    [Theory]
    [InlineData(36_500, 512 << 10)]
    [InlineData(0, long.MaxValue)]
    public void OnAFullDisk_TheFileShrinks_InTransactionsThatFitTheFreeSpace(int days, long bytes)
    {
        const long Free = 4 << 20;
        var newest = Enumerable.Range(0, 1500).Select(at => Crash(at % 50, $"c{at:x3}")).ToList()[^1];
        Prune(None);
        server.Reopen();
        var (before, largest) = (Size(), 0L);

        server.Archive.Prune(new(days, bytes), log.UnixMs, [new(new(newest))], () =>
        {
            largest = Math.Max(largest, Size());
            return Free;
        });

        Size().ShouldBeLessThan(before / 2);
        largest.ShouldBeLessThan(before + (1 << 20));
        using var reader = server.Read();
        reader.Find(newest).ShouldNotBeNull();

        long Size() => new DirectoryInfo(server.Folder).GetFiles("archive.db*").Sum(file => file.Length);
    }

    [Fact]
    public void WorkingSet_OutlastsEveryLimit_AndPushesNothingOut()
    {
        List<long> all = [.. Enumerable.Range(0, 1000).Select(at => Crash(at % 50, "5707"))];
        log.Add(new EntryPayload.Audited("sysrq", KnownSite.Agent(1), "t", new("ana", "", log.UnixMs)));
        Prune(None);
        var workingSet = all.ConvertAll(id => new IncidentId(new(id)));

        server.Archive.Prune(None with { Bytes = 1 << 20 }, null, workingSet);
        server.Archive.Summary.Archive.KeptFromUnixMs.ShouldBe(0);
        server.Archive.Prune(None with { Days = 0 }, log.UnixMs + Day, workingSet);

        Ids().ShouldBe(all, ignoreOrder: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void AtTheTextLimit_RepeatsAndOneNodesFloodLoseTheirTexts_ButStayListed(bool isOneSignature)
    {
        List<long> rare = [.. Enumerable.Range(1, 20).Select(at => Crash(at, $"c{at:x3}"))];
        List<long> flood =
        [
            .. Enumerable.Range(0, 200).Select(at => isOneSignature ? Crash(at, "5707") : Crash(0, $"f{at:x3}")),
        ];

        Prune(None with { TextBytes = 100 * 1000 });
        log.AttachTrace(new(new(flood[1])), "late", "5707");
        Prune(None);

        using var reader = server.Read();
        reader.Texts().Count.ShouldBeInRange(90, 100);
        rare.Concat([flood[0], flood[^1]]).ShouldAllBe(id => reader.KeepsText(Digest(id)));
        reader.KeepsText(Digest(flood[1])).ShouldBeFalse("a later change does not bring it back");
        reader.Summary.Archive.IncidentCount.ShouldBe(220);
    }

    [Fact]
    public void AtTheTextLimit_AConditionOnManyNodes_DoesNotEraseOlderCrashes()
    {
        List<long> crashes = [.. Enumerable.Range(1, 20).Select(at => Crash(at, $"c{at:x3}"))];
        var faults = new List<long>();
        foreach (var node in Enumerable.Range(30, 40).Select(at => KnownSite.Agent(at)))
        {
            log.Boot(node, "k");
            var id = log.Add(
                new EntryPayload.Opened(node, log.BootOf(node), 0, EventKind.Condition, null, 0, null, [])
                {
                    Condition = new("gpu-failed", "", ConditionSeverity.Critical, "Xid", ConditionClearing.Reboot),
                }
            );
            var text = new Attachment(AttachmentTypes.Collector, AttachmentSources.Host, log.UnixMs, "")
            {
                Sha256 = Digest(id.Index.Value),
                Size = 10_000,
            };
            log.Add(new EntryPayload.Attached(id, text, default));
            faults.Add(id.Index.Value);
        }

        Prune(None with { TextBytes = 100 * 1000 });

        using var reader = server.Read();
        crashes.Append(faults[^1]).ShouldAllBe(id => reader.KeepsText(Digest(id)));
        reader.KeepsText(Digest(faults[0])).ShouldBeFalse();
    }

    [Fact]
    public void ByAge_ClosedIncidentsAndActionsGo_ButAClockThatJumpsErasesNothingAtOnce()
    {
        var old = Crash(1, "aa");
        log.Boot(KnownSite.Agent(9), "k");
        var open = log.Open(KnownSite.Agent(9), EventKind.Panic).Index.Value;
        log.Add(new EntryPayload.Audited("sysrq", KnownSite.Agent(1), "t", new("ana", "", Zero)));
        log.UnixMs += 100 * Day;
        var young = Crash(1, "aa");

        Prune(None with { Days = 730 }, Zero + (5000 * Day));
        Ids().ShouldBe([young, open, old]);

        Prune(None with { Days = 30 }, Zero + (101 * Day));
        Ids().ShouldBe([young, open]);
        using var reader = server.Read();
        reader.AuditEntries(long.MaxValue).ShouldBeEmpty();
        reader.Summary.Archive.KeptFromUnixMs.ShouldBe(Zero + (71 * Day));
    }

    private static string Digest(long id) => $"{id:x64}";

    private static IEnumerable<string> Warnings(ArchiveReader reader, long since) =>
        new ArchiveWarnings("n1", reader.Summary.Archive, since, long.MaxValue).OfIncidents();

    private List<long> Ids()
    {
        using var reader = server.Read();
        return [.. reader.Select(new())];
    }

    private long Crash(int agent, string signature)
    {
        var node = KnownSite.Agent(agent + 1);
        log.UnixMs += 1000;
        log.Boot(node, "k");
        var id = log.Open(node, EventKind.Panic, "Fatal exception");
        var text = new Attachment(AttachmentTypes.KernelLog, AttachmentSources.Kdump, log.UnixMs, new('x', 300))
        {
            Sha256 = Digest(id.Index.Value),
            Size = 1000,
            Signature = signature,
        };
        log.Add(new EntryPayload.Attached(id, text, default));
        log.Close(id, CloseReason.Rebooted);
        return id.Index.Value;
    }

    private void Prune(ArchiveLimits limits, long? now = null)
    {
        server.Commit(log.Entries);
        server.CatchUp();
        server.Archive.Prune(limits, now);
    }
}
