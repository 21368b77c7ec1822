using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

/// <summary>Small appends are durable in the journal before the database has them. Power cuts are in <see cref="Crash"/>.</summary>
public sealed class LedgerJournalTests : IDisposable
{
    private static readonly Entry Level = Entry(1, 1, new EntryPayload.FeatureLevelRaised(9));
    private static readonly Entry[] Journaled = [Text(2, 1, "a"), Text(3, 1, "b") with { UnixMs = 1_700_000_000_000 }];

    private readonly TestFolder folder = new();
    private readonly LedgerEvents events = new();
    private long ticket;

    private LedgerOptions Options => folder.Options with { ShowWithin = TimeSpan.FromHours(1) };

    [Fact]
    public void Open_AfterACrash_StoresTheJournalOnce()
    {
        Crash();
        Stored().ShouldBe(1);

        ShouldBeWhole(folder.Look().State);
        Stored().ShouldBe(3);
        ShouldBeWhole(folder.Look().State);
    }

    [Theory]
    [InlineData("")]
    [InlineData("ledger.db")]
    public void VerifyAndExport_AfterACrash_IncludeTheJournal(string name)
    {
        Crash();
        var path = Path.Combine(folder.Path, name);

        var verified = LedgerVerifier.Run(path);

        (verified.Damage, verified.LastIndex, verified.CommitIndex).ShouldBe((null, 3, 2));
        ShouldBeWhole(LedgerExport.Read(path));
    }

    [Fact]
    public void Restore_FromTheDatabaseOfACrashedNode_IncludesTheJournal()
    {
        Crash();
        using var target = new TestFolder();

        ShouldBeWhole(LedgerRestore.Run(folder.Database, target.Options));
        ShouldBeWhole(target.Look().State);
    }

    [Fact]
    public void Open_ToRenewTheDiskId_KeepsTheJournal()
    {
        Crash();

        Ledger.Open(Options with { RenewDiskId = true }).Ledger.Dispose();

        ShouldBeWhole(folder.Look().State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Open_WhileTheDatabaseTakesNoWrites_StoresTheJournalLater(bool isNewBoot)
    {
        Crash();
        LedgerOpening opening;
        using (var shell = SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            opening = Ledger.Open(Options);
            opening.Ledger.NextBootCounter(isNewBoot ? new BootId(0xB2) : Boot).ShouldBe(isNewBoot ? 2 : 1);
        }

        ShouldBeWhole(opening.State);
        Write(opening.Ledger, Append(Text(4, 1, "c")));
        opening.Ledger.Abandon();

        Stored().ShouldBe(4);
        folder.Look().State.Entries.ShouldBe([Level, .. Journaled, Text(4, 1, "c")]);
    }

    [Fact]
    public void Open_WithADamagedPageBeforeTheLast_SetsTheLedgerAside()
    {
        Crash();
        using (var file = File.OpenHandle(folder.Mark, FileMode.Open, FileAccess.Write))
        {
            RandomAccess.Write(file, [0xFF], (2 * 4096) + 3000);
        }

        LedgerVerifier.Run(folder.Path).Damage.ShouldBe("page 0 of the journal in ledger.mark is damaged");
        folder.Look().Condition.ShouldBe(LedgerCondition.TreatedAsWiped);
    }

    [Fact]
    public void Open_WithARolledBackDatabase_SetsTheLedgerAside()
    {
        folder.Keep(Append(Level));
        var old = File.ReadAllBytes(folder.Database);
        var ledger = Ledger.Open(Options).Ledger;
        Write(ledger, State(2));
        Write(ledger, Append(Journaled));
        ledger.Abandon();
        LedgerRestore.DeleteDatabase(folder.Database);
        File.WriteAllBytes(folder.Database, old);

        folder.Look().Reason.ShouldStartWith("recent writes are missing");
    }

    [Fact]
    public void Journal_IsUsedOnlyWhileTheDatabaseKeepsReleasesWithoutOneOut()
    {
        using var ledger = Ledger.Open(Options).Ledger;
        Write(ledger, Append(Entry(1, 1, new EntryPayload.FeatureLevelRaised(FeatureLevels.Archive - 1))));
        Write(ledger, Append(Level with { Index = new(2) }));
        Write(ledger, Append(Text(3, 1, "journaled")));
        Stored().ShouldBe(2);

        Write(ledger, DiskWrite.Nothing with { TruncateFrom = new LogIndex(2) });
        Write(ledger, Append(Text(2, 2, "stored")));
        Stored().ShouldBe(2);
    }

    [Fact]
    public void Journal_WhenFullOrGivenALargeEntry_IsStoredInTheDatabase()
    {
        folder.Keep(Append(Level));
        using var ledger = Ledger.Open(Options).Ledger;
        for (var index = 2; index <= 65; index++)
        {
            Write(ledger, Append(Text(index, 1, "small")));
        }

        Stored().ShouldBe(1);
        Write(ledger, Append(Text(66, 1, "small")));
        Write(ledger, Append(Text(67, 1, "small")));
        Stored().ShouldBe(66);
        Write(ledger, Append(Bulk(68, 1, "large", 4096)));
        Stored().ShouldBe(68);
        new FileInfo(folder.Mark).Length.ShouldBe(66 * 4096);
    }

    [Fact]
    public void Journal_EntryOutOfOrder_FailsAndIsNotDurable()
    {
        folder.Keep(Append(Level));
        using (var ledger = Ledger.Open(Options).Ledger)
        {
            Write(ledger, Append(Journaled));
            ledger.Enqueue(new(++ticket), Append(Text(5, 1, "gap")));
            ledger.WriteWaiting(events.Signals).ShouldBeFalse();
        }

        events.Failed.ShouldBe(["Entry 5 cannot follow entry 3."]);
        folder.Look().State.Entries.ShouldBe([Level, .. Journaled]);
    }

    [Theory]
    [InlineData("flush")]
    [InlineData("close")]
    [InlineData("wait")]
    public async Task Journal_ReachesTheDatabaseWithoutAnotherWrite(string by)
    {
        folder.Keep(Append(Level));
        using (var ledger = Ledger.Open(by == "wait" ? folder.Options : Options).Ledger)
        {
            ledger.Start(events.Signals);
            ledger.Enqueue(new(1), Append(Journaled));
            events.WaitForPersisted(1);
            if (by == "flush")
            {
                (await ledger.FlushAsync(TestContext.Current.CancellationToken)).ShouldBeTrue();
                Stored().ShouldBe(3);
            }

            Until.True(() => by == "close" || Stored() == 3, "the entries in the database");
        }

        Stored().ShouldBe(3);
    }

    public void Dispose() => folder.Dispose();

    private static void ShouldBeWhole(StoredState state)
    {
        state.Entries.ShouldBe([Level, .. Journaled]);
        state.Outbox.ShouldBe([Report(2, raisedNs: 7), Report(3)]);
        state.CommitIndex.ShouldBe(new(2));
    }

    /// <summary>Leaves two pages in the journal, with every type of item.</summary>
    private void Crash()
    {
        var ledger = Ledger.Open(Options).Ledger;
        ledger.NextBootCounter(Boot);
        Write(ledger, Append(Level) with { OutboxPut = [Report(1), Report(2)] });
        Write(ledger, Append(Journaled[0]) with { OutboxPut = [Report(3), Report(2, raisedNs: 7)] });
        ledger.Enqueue(Committed(Journaled[0]));
        Write(ledger, Append(Journaled[1]) with { OutboxDrop = [Report(1).Report.Id] });
        ledger.Abandon();
    }

    private void Write(Ledger ledger, DiskWrite write)
    {
        ledger.Enqueue(new(++ticket), write).ShouldBeTrue();
        ledger.WriteWaiting(events.Signals).ShouldBeTrue();
        events.Persisted[^1].ShouldBe(ticket);
    }

    private long Stored()
    {
        using var database = SqliteConnection.OpenForReading(folder.Database, LedgerEvents.Patience);
        return database.Number("SELECT max(log_index) FROM entries") ?? 0;
    }
}
