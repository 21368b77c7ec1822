using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Tests;

/// <summary>A disk that takes no writes for a while: nothing is lost, nothing reordered, reading goes on.</summary>
public sealed class LedgerFullDiskTests : IDisposable
{
    private readonly TestFolder folder = new();

    [Fact]
    public void Ledger_DiskIsFullAndThenHasSpace_WritesAllThatWaited()
    {
        Assert.SkipWhen(VictimProcess.NoMounts() is { } reason, VictimProcess.NoMounts() ?? "");
        using var victim = VictimProcess.StartWithMount(folder.Path, "-t tmpfs -o size=2m none");
        victim.WaitFor("opened").ShouldBe("Fresh");
        victim.Say("write 100");
        victim.WaitFor("taken").ShouldBe("1");
        victim.WaitFor("persisted").ShouldBe("1");

        victim.Say("fill");
        victim.WaitFor("filled");
        for (var i = 2; i <= 40; i++)
        {
            victim.Say("write 5000");
            victim.WaitFor("taken").ShouldBe(i.ToString(CultureInfo.InvariantCulture));
        }

        var stalled = victim.WaitFor("stalled");
        victim.Say("read");
        victim.WaitFor("read").ShouldBe("True");
        victim.Say("free");
        victim.WaitFor("freed");
        while (victim.WaitFor("persisted") != "40") { }

        stalled.ShouldContain("full");
        var rest = victim.End();
        rest.ShouldNotContain(line => line.StartsWith("failed", StringComparison.Ordinal));
    }

    // An operator's shell has held all checkpoints back. The database need not grow, and the ledger's own reader stays connected.
    [Fact]
    public void Ledger_DiskIsFullOfItsOwnWriteAheadLog_MakesRoom()
    {
        Assert.SkipWhen(VictimProcess.NoMounts() is { } reason, VictimProcess.NoMounts() ?? "");
        using var victim = VictimProcess.StartWithMount(folder.Path, "-t tmpfs -o size=6m none");
        victim.WaitFor("opened");
        victim.Say("read");
        victim.WaitFor("read");
        victim.Say("hold");
        string text;
        do
        {
            victim.Say("state");
            text = victim.WaitFor("");
        } while (text.StartsWith("persisted", StringComparison.Ordinal));

        text.ShouldContain("full");

        victim.Say("leave");

        victim.WaitFor("persisted");
    }

    [Fact]
    public void Open_DiskIsFull_IsRefusedAndNothingIsSetAside()
    {
        Assert.SkipWhen(VictimProcess.NoMounts() is { } reason, VictimProcess.NoMounts() ?? "");
        using var victim = VictimProcess.StartWithMount(folder.Path, "-t tmpfs -o size=4k none");

        victim.WaitFor("refused").ShouldContain("cannot be opened; nothing in it was lost");
    }

    [Fact]
    public void Open_FolderIsReadOnly_IsRefusedAndNothingIsSetAside()
    {
        Assert.SkipWhen(VictimProcess.NoMounts() is { } reason, VictimProcess.NoMounts() ?? "");
        folder.Keep(Samples.State(3));
        var before = folder.Look().State;

        using var victim = VictimProcess.StartWithMount(folder.Path, $"--bind -o ro {folder.Path}");
        var refused = victim.WaitFor("refused");

        refused.ShouldContain("cannot be opened; nothing in it was lost");
        refused.ShouldContain("ledger.mark");
        folder.Look().State.ShouldBe(before);
    }

    [Fact]
    public void Ledger_DatabaseIsLockedByAnotherProgram_WaitsForIt()
    {
        var events = new LedgerEvents();
        using var ledger = folder.Open().Ledger;
        ledger.Start(events.Signals);
        using (var shell = Storage.Sqlite.SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            ledger.Enqueue(new(1), Samples.Append(Samples.Text(1, 1, "a")));
            ledger.Enqueue(new(2), Samples.Append(Samples.Text(2, 1, "b")));
            events.WaitForStalled();
            events.Persisted.ShouldBeEmpty();
        }

        events.WaitForPersisted(2);
        events.Stalled.ShouldHaveSingleItem().ShouldContain("locked");
        events.Failed.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Ledger_StallEndsWithAWriteThatNobodyWaitsFor_TellsItsEnd(int writesBefore)
    {
        var events = new LedgerEvents();
        using var ledger = folder.Open().Ledger;
        ledger.Start(events.Signals);
        for (var ticket = 1; ticket <= writesBefore; ticket++)
        {
            ledger.Enqueue(new(ticket), Samples.Append(Samples.Text(ticket, 1, "a")));
            events.WaitForPersisted(ticket);
        }

        using (var shell = Storage.Sqlite.SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            ledger.Enqueue(new Effect.Committed([Samples.Text(1, 1, "a")], new(1)));
            events.WaitForStalled();
        }

        Until.True(() => events.Persisted.Count == writesBefore + 1, "the end of the stall");
        events.Persisted[^1].ShouldBe(writesBefore);
    }

    [Theory]
    [InlineData(1024)]
    [InlineData(1)]
    public void Ledger_EntryIsTakenBackWhileItStalls_NeverHasItOnDisk(int groupMax)
    {
        var events = new LedgerEvents();
        var ledger = Ledger.Open(folder.Options with { GroupMax = groupMax, RetryEvery = TimeSpan.Zero }).Ledger;
        using (var shell = Storage.Sqlite.SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            ledger.Enqueue(new(1), Samples.Append(Samples.Text(1, 1, "taken back")));
            ledger.WriteWaiting(events.Signals with { Stalled = _ => TakeBack(shell) }).ShouldBeTrue();
        }

        // The process ends after the one transaction that the disk took.
        ledger.Abandon();

        var state = folder.Look().State;
        state.Entries.ShouldBeEmpty();
        events.Persisted.ShouldBe([3]);

        void TakeBack(Storage.Sqlite.SqliteConnection shell)
        {
            ledger.Enqueue(new(2), Samples.State(2));
            ledger.Enqueue(new(3), DiskWrite.Nothing with { TruncateFrom = new LogIndex(1) });
            shell.Execute("ROLLBACK");
        }
    }

    [Fact]
    public void Ledger_DatabaseIsReplacedWhileInUse_Fails()
    {
        using var other = new TestFolder();
        other.Keep(Samples.State(1));
        var events = new LedgerEvents();
        using var ledger = folder.Open().Ledger;
        ledger.Start(events.Signals);
        using (var shell = Storage.Sqlite.SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero))
        {
            shell.Execute("BEGIN IMMEDIATE");
            ledger.Enqueue(new(1), Samples.Append(Samples.Text(1, 1, "a")));
            events.WaitForStalled();
            File.Delete(folder.Database);
            File.Delete(folder.Database + "-wal");
            File.Delete(folder.Database + "-shm");
            // In one step: half a copy would be a broken database and not another one.
            File.Move(other.Database, folder.Database);
        }

        events.WaitForFailed();
        events.Failed.ShouldHaveSingleItem().ShouldContain("ledger.db was replaced or deleted");
        events.Persisted.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Ledger_DatabaseIsTakenAwayBetweenWrites_Fails(bool isReplaced)
    {
        using var other = new TestFolder();
        other.Keep(Samples.State(1));
        var events = new LedgerEvents();
        using var ledger = folder.Open().Ledger;
        ledger.Start(events.Signals);
        ledger.Enqueue(new(1), Samples.Append(Samples.Text(1, 1, "a")));
        events.WaitForPersisted(1);
        if (isReplaced)
        {
            File.Move(other.Database, folder.Database, overwrite: true);
        }
        else
        {
            File.Delete(folder.Database);
        }

        ledger.Enqueue(new(2), Samples.Append(Samples.Text(2, 1, "b")));
        events.WaitForFailed();
        events.Failed.ShouldHaveSingleItem().ShouldContain("ledger.db was replaced or deleted");
        events.Persisted.ShouldBe([1]);
    }

    public void Dispose() => folder.Dispose();
}
