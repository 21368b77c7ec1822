using ClusterRas.Protocol;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

/// <summary>No entry leaves the log before the archive has it.</summary>
public sealed class UnarchivedEntriesTests : IDisposable
{
    private static readonly Entry[] Log = [.. Enumerable.Range(1, 10).Select(index => Text(index, 1, $"e{index}"))];

    private readonly TestFolder folder = new();
    private readonly ArchiveProgress archive = new();
    private readonly LedgerEvents events = new();
    private readonly Ledger ledger;
    private long ticket;

    public UnarchivedEntriesTests()
    {
        ledger = Ledger.Open(folder.Options with { Archive = archive, UnarchivedMax = 6 }).Ledger;
        Write(Append(Log));
    }

    [Fact]
    public void Snapshot_KeepsWhatTheArchiveLacks_UntilItHasIt()
    {
        archive.Index = 2;
        Replace(5).ShouldBe(Log[2..5]);

        archive.Index = 4;
        Replace(7).ShouldBe(Log[4..7]);

        archive.Index = 9;
        Replace(8).ShouldBeEmpty();
    }

    [Fact]
    public void Snapshot_KeepsTheEntriesOfItsOwnWrite()
    {
        archive.Index = 9;
        var entry = Text(11, 1, "new");

        Write(Append(entry) with { Snapshot = new(new(11), new(1), []) });

        Unarchived.In(folder.Path).ShouldBe([Log[9], entry]);
    }

    [Fact]
    public void Snapshot_AtTheLimit_KeepsTheOldest()
    {
        Replace(4);

        Replace(8).ShouldBe(Log[..6]);
        Replace(9).ShouldBe(Log[..6]);
    }

    [Theory]
    [InlineData(8)]
    [InlineData(50)]
    public void Snapshot_OfAnotherTerm_KeepsOnlyCommittedEntries(long last)
    {
        ledger.Enqueue(Committed(Log.AsSpan(..3)));

        Replace(last, term: 2, Log[1], Text(5, 2, "other")).ShouldBe(Log[..3]);
        ledger.Reader.HasCommitted(new(last)).ShouldBeTrue();
    }

    [Fact]
    public void Snapshot_ThatContradictsACommittedEntry_KeepsNothing()
    {
        ledger.Enqueue(Committed(Log.AsSpan(..5)));

        Replace(50, term: 2, Text(4, 2, "recovered")).ShouldBeEmpty();
    }

    [Fact]
    public void Snapshot_WithoutAnArchive_KeepsNothing()
    {
        using var other = new TestFolder();

        other.Keep(Append(Log), DiskWrite.Nothing with { Snapshot = new(new(5), new(1), []) });

        Unarchived.In(other.Path).ShouldBeEmpty();
    }

    [Fact]
    public async Task BackupAndRestore_KeepThem()
    {
        using var other = new TestFolder();
        var backup = Path.Combine(other.Path, "backup");
        Replace(4);

        using var copy = LedgerBackup.Create(folder.Path);
        await LedgerBackup.SaveAsync(backup, overwrite: false, copy.CopyToAsync);
        LedgerRestore.Run(backup, other.Options);

        other.Look().Condition.ShouldBe(LedgerCondition.Sound);
        Unarchived.In(other.Path).ShouldBe(Log[..4]);
    }

    public void Dispose()
    {
        ledger.Dispose();
        folder.Dispose();
    }

    private List<Entry> Replace(long last, long term = 1, params Entry[] retained)
    {
        Write(DiskWrite.Nothing with { Snapshot = new(new(last), new(term), [.. retained]) });
        return Unarchived.In(folder.Path);
    }

    private void Write(DiskWrite write)
    {
        ledger.Enqueue(new(++ticket), write).ShouldBeTrue();
        ledger.WriteWaiting(events.Signals).ShouldBeTrue();
    }
}
