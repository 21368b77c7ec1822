using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class LedgerTests : IDisposable
{
    private readonly TestFolder folder = new();

    [Fact]
    public void Open_EmptyFolder_GivesEmptyStateWithADiskIdThatStays()
    {
        var first = folder.Look();
        var second = folder.Look();

        first.Condition.ShouldBe(LedgerCondition.Fresh);
        first.State.Disk.Value.ShouldNotBe(UInt128.Zero);
        first.State.ShouldBe(StoredState.Empty(first.State.Disk));
        second.State.Disk.ShouldBe(first.State.Disk);
    }

    [Fact]
    public void Open_AfterWrites_GivesEverythingBack()
    {
        var vote = new Voter(new NodeId(4), new DiskId(0xD4));
        var opened = Entry(2, 3, Opened(new NodeId(9), EventKind.Panic, 5));
        var first = folder.Keep(
            State(3, vote),
            Append(Entry(1, 3, new EntryPayload.Bootstrapped(Cluster, [vote])), opened),
            DiskWrite.Nothing with
            {
                OutboxPut = [Report(1), Report(2), Report(3)],
            },
            DiskWrite.Nothing with
            {
                OutboxPut = [Report(1, raisedNs: 6_000)],
                OutboxDrop = [Report(2).Report.Id],
            }
        );

        var second = folder.Look();

        second.Condition.ShouldBe(LedgerCondition.Sound);
        second.Notes.ShouldBeEmpty();
        second.State.ShouldBe(
            new StoredState(
                first.State.Disk,
                new HardState(Cluster, new Term(3), vote),
                null,
                [Entry(1, 3, new EntryPayload.Bootstrapped(Cluster, [vote])), opened],
                [Report(1, raisedNs: 6_000), Report(3)],
                default
            )
        );
    }

    // Found by a life on real ledgers (seed 60001484 of 5 nodes): the disk took part again after a restart.
    [Fact]
    public void Open_DiskThatIsOut_IsOutForEver()
    {
        var vote = new Voter(new NodeId(1), new DiskId(1));
        var retired = new HardState(Cluster, new Term(2), vote) { RetiredBy = 3 };
        folder.Keep(State(2, vote), DiskWrite.Nothing with { HardState = retired });

        var opening = folder.Look();

        opening.Condition.ShouldBe(LedgerCondition.Sound);
        opening.State.HardState.ShouldBe(retired);
        var events = new LedgerEvents();
        using var ledger = folder.Open().Ledger;
        ledger.Start(events.Signals);
        ledger.Enqueue(new(1), State(3));
        events.WaitForFailed();
        events.Failed.ShouldHaveSingleItem().ShouldContain("excluded by recovery 3");
    }

    [Fact]
    public void Enqueue_OnlyWordsThatLeaveTheOutbox_IsAnsweredWithTheNextWrite()
    {
        var events = new LedgerEvents();
        using (var ledger = folder.Open().Ledger)
        {
            ledger.Start(events.Signals);
            ledger.Enqueue(new(1), DiskWrite.Nothing with { OutboxPut = [Report(1), Report(2)] });
            events.WaitForPersisted(1);
            ledger.Enqueue(new(2), DiskWrite.Nothing with { OutboxDrop = [Report(1).Report.Id] });
            ledger.Enqueue(new(3), Append(Text(1, 1, "a")));
            events.WaitForPersisted(3);
            ledger.Enqueue(new(4), DiskWrite.Nothing with { OutboxDrop = [Report(2).Report.Id] });
        }

        events.Persisted.ShouldNotContain(4);
        var opening = folder.Look();
        opening.Condition.ShouldBe(LedgerCondition.Sound, opening.Reason);
        opening.State.Outbox.ShouldBeEmpty();
    }

    [Fact]
    public void Open_WhileAnotherHasTheLedger_IsRefusedInWords()
    {
        using var _ = folder.Open().Ledger;

        var refused = Should.Throw<LedgerException>(() => folder.Open());

        refused.Message.ShouldContain("ledger.mark");
    }

    [Fact]
    public void Open_LedgerOfANewerVersion_IsRefusedAndLeftAlone()
    {
        folder.Keep(State(1));
        Change("UPDATE meta SET schema_version = 99");

        var refused = Should.Throw<LedgerException>(() => folder.Open());

        refused.Message.ShouldContain("schema 99");
        Directory.GetDirectories(folder.Path).ShouldBeEmpty();
    }

    [Fact]
    public void Enqueue_TruncateAndAppend_ReplacesTheTail()
    {
        folder.Keep(
            Append(Text(1, 1, "a"), Text(2, 1, "b"), Text(3, 1, "c")),
            Append(Text(2, 2, "B")) with
            {
                TruncateFrom = new(2),
            },
            Append(Text(3, 2, "C"))
        );

        folder.Look().State.Entries.ShouldBe([Text(1, 1, "a"), Text(2, 2, "B"), Text(3, 2, "C")]);
    }

    [Fact]
    public void Enqueue_SnapshotOfOwnLog_KeepsLaterEntries()
    {
        var snapshot = new Snapshot(new(2), new(1), [Text(1, 1, "a")]);
        folder.Keep(
            Append(Text(1, 1, "a"), Text(2, 1, "b"), Text(3, 1, "c")),
            DiskWrite.Nothing with
            {
                Snapshot = snapshot,
            },
            Append(Text(4, 1, "d"))
        );

        var state = folder.Look().State;

        state.Snapshot.ShouldBe(snapshot);
        state.Entries.ShouldBe([Text(3, 1, "c"), Text(4, 1, "d")]);
        state.CommitIndex.ShouldBe(new(2));
    }

    [Fact]
    public void Enqueue_SnapshotFromTheMasterBeyondTheLog_ReplacesItAll()
    {
        var snapshot = new Snapshot(new(100), new(7), [Text(40, 2, "kept")]);
        folder.Keep(
            Append(Text(1, 1, "a"), Text(2, 1, "b")),
            Append(Text(101, 7, "next")) with
            {
                TruncateFrom = new(101),
                Snapshot = snapshot,
            },
            Append(Text(102, 7, "after"))
        );

        var state = folder.Look().State;

        state.Snapshot.ShouldBe(snapshot);
        state.Entries.ShouldBe([Text(101, 7, "next"), Text(102, 7, "after")]);
    }

    [Fact]
    public void Enqueue_SnapshotOfAnotherHistory_DropsTheWholeLog()
    {
        var snapshot = new Snapshot(new(2), new(9), []);
        folder.Keep(
            Append(Text(1, 1, "a"), Text(2, 1, "b"), Text(3, 1, "c")),
            DiskWrite.Nothing with
            {
                Snapshot = snapshot,
            }
        );

        var state = folder.Look().State;

        state.Snapshot.ShouldBe(snapshot);
        state.Entries.ShouldBeEmpty();
    }

    [Fact]
    public void Enqueue_ManyWrites_ArePersistedInOrderAndFewerTimesThanTheyAre()
    {
        var opening = folder.Open();
        var events = new LedgerEvents();
        const int writes = 500;
        for (var i = 1; i <= writes; i++)
        {
            opening.Ledger.Enqueue(new(i), Append(Text(i, 1, "entry"))).ShouldBeTrue();
        }

        opening.Ledger.Start(events.Signals);
        events.WaitForPersisted(writes);
        opening.Ledger.Dispose();

        events.Persisted.ShouldBe(events.Persisted.Order());
        events.Persisted.Count.ShouldBeLessThan(writes / 10);
        folder.Look().State.Entries.Count.ShouldBe(writes);
    }

    [Fact]
    public void Enqueue_QueueIsFull_IsRefused()
    {
        using var ledger = Ledger.Open(folder.Options with { QueuedMax = 10 }).Ledger;

        var taken = Enumerable.Range(1, 6).Select(i => ledger.Enqueue(new(i), Append(Text(i, 1, "x")))).ToArray();

        taken.ShouldBe([true, true, true, true, true, false]);
    }

    // It would be answered, and that answer stands for all tickets before it: for a vote that is on no disk.
    [Fact]
    public void Enqueue_BehindWhatWasRefused_IsRefusedThoughItWouldFit()
    {
        using var ledger = Ledger.Open(folder.Options with { QueuedMax = 3 }).Ledger;
        ledger.Enqueue(new(1), Append(Text(1, 1, "x"))).ShouldBeTrue();
        ledger.Enqueue(new(2), Append(Text(2, 1, "x"))).ShouldBeFalse();

        ledger.Enqueue(new(3), State(2)).ShouldBeFalse();
    }

    // A node with unpersisted_max 65536 ended on a full disk, as its ledger took a quarter of that.
    [Fact]
    public void Enqueue_AsMuchAsTheTopologyLetsWaitForTheDisk_IsTaken()
    {
        var most = ClusterOption.UnpersistedMax.Max;
        using var ledger = folder.Open().Ledger;
        ledger.MakeRoomFor(most);

        // Each alone, in a write and shown: nothing counts more.
        for (var index = 1; index <= most; index++)
        {
            var entry = Text(index, 1, "x");
            ledger.Enqueue(new(index), Append(entry)).ShouldBeTrue();
            ledger.Enqueue(new Effect.Committed([entry], entry.Index)).ShouldBeTrue();
        }
    }

    [Fact]
    public void Enqueue_ALargeSitesLogInOneBatch_IsTaken()
    {
        using var ledger = folder.Open().Ledger;
        Entry[] entries = [.. Enumerable.Range(1, 80_000).Select(index => Text(index, 1, "x"))];

        ledger.Enqueue(new(1), Append(entries)).ShouldBeTrue();
        ledger.Enqueue(new Effect.Committed([.. entries], entries[^1].Index)).ShouldBeTrue();
        ledger.Enqueue(new(2), State(2)).ShouldBeTrue();
    }

    [Fact]
    public void Enqueue_OlderTicket_IsABug()
    {
        using var ledger = folder.Open().Ledger;
        ledger.Enqueue(new(5), State(1));

        Should.Throw<ArgumentException>(() => ledger.Enqueue(new(5), State(2)));
    }

    public static readonly TheoryData<string, DiskWrite> BrokenRules = new()
    {
        { "a gap in the log", Append(Text(3, 1, "c")) },
        { "a term that goes back", State(1) },
        { "a second vote in one term", State(2, new Voter(new NodeId(8), new DiskId(8))) },
        { "a forgotten vote", State(2) },
        {
            "another cluster",
            DiskWrite.Nothing with
            {
                HardState = new HardState(new ClusterId(0xC2), new Term(9), null),
            }
        },
        { "a snapshot that goes back", DiskWrite.Nothing with { Snapshot = new Snapshot(new(0), new(1), []) } },
    };

    [Theory]
    [MemberData(nameof(BrokenRules), DisableDiscoveryEnumeration = true)]
    public void Enqueue_WriteThatBreaksARule_FailsAndLeavesTheDiskAsItWas(string rule, DiskWrite write)
    {
        var vote = new Voter(new NodeId(1), new DiskId(1));
        folder.Keep(
            State(2, vote),
            Append(Text(1, 1, "a")),
            DiskWrite.Nothing with
            {
                Snapshot = new Snapshot(new(1), new(1), []),
            }
        );
        var before = folder.Look().State;
        var events = new LedgerEvents();

        using (var ledger = folder.Open().Ledger)
        {
            ledger.Start(events.Signals);
            ledger.Enqueue(new(1), write);
            events.WaitForFailed();
            ledger.Enqueue(new(2), State(10)).ShouldBeFalse(rule);
        }

        events.Persisted.ShouldBeEmpty(rule);
        folder.Look().State.ShouldBe(before, rule);
    }

    [Fact]
    public void NextBootCounter_SameBootThenAnother_CountsBoots()
    {
        BootCounter(new BootId(1)).ShouldBe(1);
        BootCounter(new BootId(1)).ShouldBe(1);
        BootCounter(new BootId(2)).ShouldBe(2);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(998, 999)]
    [InlineData(999, 1)]
    public void BootCounterAfter_EachBoot_StaysWithinThreeDigitsAndIsNeverZero(int bootCounter, int next) =>
        Ledger.BootCounterAfter(bootCounter).ShouldBe(next);

    [Fact]
    public void Enqueue_CommittedEntriesAlone_AreShownWithoutAnotherWrite()
    {
        using var ledger = folder.Open().Ledger;
        var events = new LedgerEvents();
        ledger.Start(events.Signals);
        var opened = Entry(1, 1, Opened(new NodeId(9), EventKind.Panic, 5));
        ledger.Enqueue(new(1), Append(opened));
        events.WaitForPersisted(1);

        // No other write comes, so nothing but the ledger's own timer stores it.
        ledger.Enqueue(Committed(opened));
        Until.True(() => ledger.Reader.HasCommitted(opened.Index), "the commit index is stored");

        events.Persisted.ShouldBe([1L]);
    }

    [Fact]
    public void Open_EntriesWereShown_CommitIndexIsTheLastShown()
    {
        using (var ledger = folder.Open().Ledger)
        {
            var events = new LedgerEvents();
            ledger.Start(events.Signals);
            ledger.Enqueue(new(1), Append(Text(1, 1, "a"), Text(2, 1, "b"), Text(3, 1, "c")));
            ledger.Enqueue(Committed(Text(1, 1, "a"), Text(2, 1, "b")));
            events.WaitForPersisted(1);
            Until.True(() => ledger.Reader.HasCommitted(new(2)), "both are known as committed");
            ledger.Reader.HasCommitted(new(3)).ShouldBeFalse();
        }

        folder.Look().State.CommitIndex.ShouldBe(new(2));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(150)]
    public void Enqueue_PastTheCheckpoint_KeepsTheWriteAheadLogShort(int operatorReadsUntil)
    {
        using var ledger = Ledger.Open(folder.Options with { CheckpointPages = 20 }).Ledger;
        var events = new LedgerEvents();
        ledger.Start(events.Signals);
        using var shell = SqliteConnection.OpenForReading(folder.Database, TimeSpan.FromSeconds(5));
        shell.Execute("BEGIN");
        shell.Number("SELECT count(*) FROM entries").ShouldBe(0);
        for (var i = 1; i <= 200; i++)
        {
            if (i == operatorReadsUntil)
            {
                shell.Execute("COMMIT");
            }

            ledger.Enqueue(new(i), Append(Bulk(i, 1, "bulk", 2000)));
            events.WaitForPersisted(i);
        }

        // 200 writes of several pages would be some 5 MB.
        new FileInfo(folder.Database + "-wal").Length.ShouldBeLessThan(400_000);
    }

    public void Dispose() => folder.Dispose();

    private int BootCounter(BootId boot)
    {
        using var ledger = folder.Open().Ledger;
        return ledger.NextBootCounter(boot);
    }

    private void Change(string sql)
    {
        using var connection = SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero);
        connection.Execute(sql);
    }
}
