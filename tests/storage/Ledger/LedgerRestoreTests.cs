using ClusterRas.Protocol;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

/// <summary>B6: a ledger made of a copy is another disk with the same log.</summary>
public sealed class LedgerRestoreTests : IDisposable
{
    private readonly TestFolder folder = new();
    private readonly TestFolder other = new();
    private readonly StoredState kept;

    public LedgerRestoreTests()
    {
        folder.Keep(State(1, new Voter(new(2), new(5))), Append(Text(1, 1, "a"), Text(2, 1, "b")));
        kept = folder.Look().State;
    }

    [Fact]
    public void Restore_OfACopy_HasTheLogAndAnotherDiskAndNoVote()
    {
        var said = LedgerRestore.Run(folder.Database, other.Options);

        var opened = other.Look();
        opened.Condition.ShouldBe(LedgerCondition.Sound, opened.Reason);
        opened.State.Disk.ShouldBe(said.Disk);
        opened.State.Disk.ShouldNotBe(kept.Disk);
        opened.State.Entries.ShouldBe(kept.Entries);
        opened.State.HardState.ShouldBe(kept.HardState with { Vote = null });
        kept.HardState.Vote.ShouldNotBeNull("or this shows nothing");
        folder.Look().State.Disk.ShouldBe(kept.Disk, "the copy stays as it is");
    }

    [Fact]
    public void Restore_WhileTheCopyIsInUse_HasWhatItsWriteAheadLogHas()
    {
        using var ledger = folder.Open().Ledger;
        var events = new LedgerEvents();
        ledger.Start(events.Signals);
        ledger.Enqueue(new(1), Append(Text(3, 1, "c")));
        events.WaitForPersisted(1);

        LedgerRestore.Run(folder.Database, other.Options);

        other.Look().State.Entries.Count.ShouldBe(3);
    }

    [Fact]
    public void Restore_OverALedger_IsRefusedAndChangesNothing()
    {
        other.Keep(State(7));
        var before = other.Look().State;

        Should
            .Throw<LedgerException>(() => LedgerRestore.Run(folder.Database, other.Options))
            .Message.ShouldContain("There is a ledger in");
        other.Look().State.ShouldBe(before);
    }

    [Fact]
    public void Restore_OfWhatIsNoLedger_IsRefusedAndLeavesAFirstStart()
    {
        var path = Path.Combine(folder.Path, "notes.txt");
        File.WriteAllText(path, new string('x', 9000));

        Should
            .Throw<LedgerException>(() => LedgerRestore.Run(path, other.Options))
            .Message.ShouldContain("not a database");
        Should
            .Throw<LedgerException>(() => LedgerRestore.Run(path + ".gone", other.Options))
            .Message.ShouldContain("notes.txt.gone");
        other.Look().Condition.ShouldBe(LedgerCondition.Fresh);
    }

    public void Dispose()
    {
        folder.Dispose();
        other.Dispose();
    }
}
