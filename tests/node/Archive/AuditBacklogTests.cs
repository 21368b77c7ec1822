using ClusterRas.Harness.History;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>An audit channel that is further behind than the working set reaches gets every entry, waits, or is told of the gap.</summary>
public sealed class AuditBacklogTests : IDisposable
{
    private const int Count = AuditRecord.EntriesMax + 60;

    private readonly SyntheticLog log = new() { UnixMs = 1_700_000_000_000 };
    private readonly ArchivedLedger server = new();
    private readonly List<long> acts = [];
    private readonly List<(long Index, string Warning)> sent = [];
    private bool isRepairPending;

    public AuditBacklogTests()
    {
        for (var at = 0; at < Count; at++)
        {
            log.UnixMs += 1000;
            acts.Add(
                log.Add(
                    new EntryPayload.Audited("sysrq", KnownSite.Agent(1), "t", new("ana", "", log.UnixMs))
                ).Index.Value
            );
        }
    }

    private IEnumerable<long> Sent => sent.Select(one => one.Index);

    private IEnumerable<(long, string)> Warnings => sent.Where(one => one.Warning.Length > 0);

    public void Dispose() => server.Dispose();

    [Fact]
    public void ArchiveThatIsUnreadableOrBehind_IsWaitedFor()
    {
        Archive(upTo: acts[30]);
        Drain(isReadable: false).ShouldNotBeNull();
        Drain().ShouldNotBeNull();
        sent.ShouldBeEmpty();

        Archive(upTo: acts[59]);

        Drain().ShouldBeNull();
        Sent.ShouldBe(acts);
        Warnings.ShouldBeEmpty();
    }

    [Fact]
    public void ChannelWithinTheWorkingSet_NeedsNoArchive()
    {
        sent.Add((acts[59], ""));

        Drain(isReadable: false).ShouldBeNull();

        Sent.ShouldBe(acts[59..]);
    }

    [Fact]
    public void DamagedRow_IsWaitedForWhileItMayBeRepaired_AndThenNamed()
    {
        Archive(upTo: acts[^1]);
        server.Execute($"UPDATE acts SET payload = x'ff' WHERE id IN ({acts[25]}, {acts[59]}, {acts[100]})");
        isRepairPending = true;
        Drain().ShouldNotBeNull().ShouldContain($"audit entry {acts[25]}");
        Sent.ShouldBe(acts[..25]);

        isRepairPending = false;
        Drain().ShouldBeNull();

        Sent.ShouldBe(acts.Except([acts[25], acts[59]]));
        Warnings.ShouldBe([(acts[26], Damaged(acts[25])), (acts[60], Damaged(acts[59]))]);

        static string Damaged(long index) =>
            $"The archive has 1 damaged record (audit entry {index}), which cannot be sent.";
    }

    [Fact]
    public void PrunedEntries_AreNamed()
    {
        Archive(upTo: acts[^1]);
        server.Archive.Prune(new(0, long.MaxValue), log.Entries[(int)acts[40] - 1].UnixMs);
        sent.Add((acts[9], ""));

        Drain().ShouldBeNull();

        Sent.ShouldBe([acts[9], .. acts[40..]]);
        Warnings.ShouldBe([(acts[40], Missing(acts[9], acts[39], "the archive has dropped them at its limits"))]);
    }

    [Fact]
    public void GapAfterASnapshot_IsNamed()
    {
        Archive(upTo: acts[4]);
        server.Compact(log.Entries);
        server.CatchUp();

        Drain().ShouldBeNull();

        Sent.ShouldBe([.. acts[..5], .. acts[60..]]);
        Warnings.ShouldBe([(acts[60], Missing(acts[4], acts[^1], "the master missed that part of the log"))]);
    }

    [Fact]
    public void Restore_IsNamed()
    {
        var restore = new EntryPayload.Recovered(1, new(1), new(new(0), new(1)), [], new("ana", "", 1))
        {
            IsRestore = true,
        };
        var entry = LostHistory.FirstEntryAfter(log.Entries[^1].Index, new(2), restore, log.UnixMs);
        var audit = ReplayableIncident.Replay([.. log.Entries, entry]).Audit;

        var (auditEntry, warning) = AuditBacklog
            .Of(audit, new(acts[^1]), null, _ => false)
            .Entries.ShouldHaveSingleItem();

        auditEntry.ShouldBe(entry);
        warning.ShouldContain($"between entry {acts[^1]} and this one");
    }

    private static string Missing(long after, long last, string cause) =>
        $"Audit entries after entry {after} and up to entry {last} may be missing: {cause}.";

    private void Archive(long upTo)
    {
        server.Commit(log.Entries.Where(entry => entry.Index.Value <= upTo));
        server.CatchUp();
    }

    /// <returns>Why the channel waits; null: it has everything.</returns>
    private string? Drain(bool isReadable = true)
    {
        var audit = ReplayableIncident.Replay(log.Entries).Audit;
        while (true)
        {
            using var reader = isReadable ? server.Read() : null;
            var backlog = AuditBacklog.Of(audit, new(Sent.LastOrDefault()), reader, _ => isRepairPending);
            if (backlog.Entries.Count == 0)
            {
                return backlog.WaitsFor;
            }

            sent.AddRange(backlog.Entries.Select(one => (one.AuditEntry.Index.Value, one.Warning)));
        }
    }
}
