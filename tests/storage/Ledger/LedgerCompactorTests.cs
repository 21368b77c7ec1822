using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class LedgerCompactorTests : IDisposable
{
    private const string Leftovers = "SELECT count(*) FROM sqlite_schema WHERE name LIKE 'draft%' OR name LIKE 'old%'";

    private static readonly Entry[] Log = [.. Enumerable.Range(1, 100).Select(static index => Text(index, 1, "a"))];
    private static readonly Snapshot Half = new(new(50), new(1), [.. Log[..50].Where((_, at) => at % 2 == 0)]);

    private readonly TestFolder folder = new();
    private readonly LedgerEvents events = new();
    private long ticket;

    private LedgerOptions Options => folder.Options with { SliceEntries = 2, FreeBytes = static _ => long.MaxValue };

    [Fact]
    public void VoteAndAppend_BehindALargeSnapshot_AreConfirmedBeforeItIsWritten()
    {
        List<long?> storedAtConfirmation = [];
        using (var ledger = Ledger.Open(Options).Ledger)
        {
            // Each write is queued on the ledger's thread, when the one before it is confirmed.
            Queue<DiskWrite> writes = new([Compact(Half), State(2), Append(Text(101, 2, "b"))]);
            Enqueue(ledger, Append(Log));
            ledger.Start(
                events.Signals with
                {
                    Persisted = confirmed =>
                    {
                        storedAtConfirmation.Add(SnapshotIndex());
                        if (writes.TryDequeue(out var write))
                        {
                            Enqueue(ledger, write);
                        }

                        events.Signals.Persisted(confirmed);
                    },
                }
            );
            events.WaitForPersisted(4);
            SpinWait
                .SpinUntil(() => SnapshotIndex() == 50 && Query(Leftovers) == 0, LedgerEvents.Patience)
                .ShouldBeTrue();
        }

        storedAtConfirmation.ShouldBe([null, null, null, null]);
        var state = folder.Look().State;
        (state.Snapshot, state.HardState.Term.Value, state.CommitIndex.Value).ShouldBe((Half, 2, 50));
        state.Entries.ShouldBe([.. Log[50..], Text(101, 2, "b")]);
    }

    [Fact]
    public void Slices_BetweenAnyWrites_EndInTheSameLedger()
    {
        var (storm, chance) = (new Storm(seed: 7, small: true), new Prng(7));
        using (var ledger = Ledger.Open(Options with { SliceEntries = 1, Archive = new() }).Ledger)
        {
            while (storm.Number < 150)
            {
                Enqueue(ledger, storm.Next().Write);
                for (var steps = 1 + chance.Below(4); steps > 0 && ledger.WriteWaiting(events.Signals); steps--) { }
            }

            Finish(ledger);
        }

        var state = folder.Look().State;
        state.ShouldBe(storm.State(state.Disk, state.CommitIndex));
        Unarchived.Problem(folder.Path, state).ShouldBeNull();
        Query(Leftovers).ShouldBe(0);
    }

    [Fact]
    public void Truncation_OfEntriesThatAreDraftedAlready_Holds()
    {
        using (var ledger = Begin())
        {
            StepUntil(ledger, "SELECT count(*) FROM sqlite_schema WHERE name = 'draft_entries'");
            Query("SELECT max(log_index) FROM draft_entries").ShouldBe(66);
            Enqueue(ledger, Append(Text(60, 2, "b")) with { TruncateFrom = new(60) });
            Finish(ledger);
        }

        folder.Look().State.Entries.ShouldBe([.. Log[50..59], Text(60, 2, "b")]);
    }

    [Fact]
    public void Truncation_IntoAnUnfinishedSnapshot_IsRefused()
    {
        using var ledger = Begin();
        Enqueue(ledger, DiskWrite.Nothing with { TruncateFrom = new(50) });

        ledger.WriteWaiting(events.Signals).ShouldBeFalse();

        events.Failed.ShouldHaveSingleItem().ShouldContain("a snapshot is there");
    }

    [Fact]
    public void MastersSnapshot_BeyondTheLog_IsWrittenAtOnce_AndEndsAnUnfinishedOne()
    {
        var received = Half with { LastIndex = new(200) };
        using (var ledger = Begin())
        {
            Write(ledger, Compact(received));
            SnapshotIndex().ShouldBe(200);
            Finish(ledger);
        }

        folder.Look().State.Snapshot.ShouldBe(received);
        Query(Leftovers).ShouldBe(0);
    }

    [Fact]
    public void Snapshot_WithoutRoomForDrafts_IsWrittenAtOnce()
    {
        using var ledger = Ledger.Open(Options with { FreeBytes = static _ => 1 << 20 }).Ledger;
        Write(ledger, Append(Log));
        Write(ledger, Compact(Half));

        (SnapshotIndex(), Query(Leftovers)).ShouldBe((50, 0));
    }

    [Fact]
    public void UnfinishedSnapshot_IsInNoBackup_AndTheNextStartDeletesIt()
    {
        var copy = Path.Combine(folder.Path, "backup");
        using (Begin())
        using (var backup = LedgerBackup.Create(folder.Path))
        using (var file = File.Create(copy))
        {
            backup.CopyTo(file);
        }

        LedgerVerifier.Run(copy).Damage.ShouldBeNull();
        (Query(Leftovers, copy), Query(Leftovers)).ShouldBe((0, 1));
        var opening = Ledger.Open(Options);
        using (opening.Ledger)
        {
            opening.State.Entries.ShouldBe(Log);
            Finish(opening.Ledger);
        }

        Query(Leftovers).ShouldBe(0);
    }

    [Fact]
    public void OperatorsLock_CostsTheSnapshot_AndIsNoStall()
    {
        using var ledger = Begin();
        using (var shell = SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            Finish(ledger);
        }

        events.Stalled.ShouldBeEmpty();
        Write(ledger, Compact(Half with { LastIndex = new(51) }));
        Finish(ledger);

        (SnapshotIndex(), Query(Leftovers)).ShouldBe((51, 0));
    }

    [Fact]
    public void Archive_GetsTheReplacedEntriesThatItLacks_UpToTheLimit()
    {
        var archive = new ArchiveProgress { Index = 10 };
        using var ledger = Ledger.Open(Options with { Archive = archive, UnarchivedMax = 45 }).Ledger;
        Write(ledger, Append(Log));
        Write(ledger, Compact(Half));
        Finish(ledger);
        Unarchived.In(folder.Path).ShouldBe(Log[10..50]);

        archive.Index = 30;
        Write(ledger, Compact(Half with { LastIndex = new(90) }));
        Finish(ledger);

        Unarchived.In(folder.Path).ShouldBe(Log[30..75]);
    }

    public void Dispose() => folder.Dispose();

    private static DiskWrite Compact(Snapshot snapshot) => DiskWrite.Nothing with { Snapshot = snapshot };

    /// <summary>A ledger that has written the first slice of <see cref="Half"/>.</summary>
    private Ledger Begin()
    {
        var ledger = Ledger.Open(Options).Ledger;
        Write(ledger, Append(Log));
        Write(ledger, Compact(Half));
        StepUntil(ledger, Leftovers);
        return ledger;
    }

    private void Enqueue(Ledger ledger, DiskWrite write) => ledger.Enqueue(new(++ticket), write).ShouldBeTrue();

    private void Write(Ledger ledger, DiskWrite write)
    {
        Enqueue(ledger, write);
        ledger.WriteWaiting(events.Signals).ShouldBeTrue();
    }

    private void StepUntil(Ledger ledger, string count)
    {
        while (Query(count) == 0)
        {
            ledger.WriteWaiting(events.Signals).ShouldBeTrue();
        }
    }

    private void Finish(Ledger ledger)
    {
        while (ledger.WriteWaiting(events.Signals)) { }

        events.Failed.ShouldBeEmpty();
    }

    private long? SnapshotIndex() => Query("SELECT last_index FROM snapshot");

    private long? Query(string sql, string? path = null)
    {
        using var database = SqliteConnection.OpenForReading(path ?? folder.Database, LedgerEvents.Patience);
        return database.Number(sql);
    }
}
