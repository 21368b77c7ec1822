using ClusterRas.Protocol;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class LedgerReplacementTests : IDisposable
{
    private readonly TestFolder folder = new();
    private readonly LedgerReplacement replacement;

    public LedgerReplacementTests()
    {
        folder.Keep(State(1), Append(Text(1, 1, "old")), DiskWrite.Nothing with { OutboxPut = [Report(1)] });
        File.WriteAllText(Path.Combine(folder.Path, "archive.db"), "old");
        replacement = new(folder.Path);
        replacement.Begin();
    }

    private EquatableArray<Entry> Entries => folder.Look().State.Entries;

    public void Dispose() => folder.Dispose();

    [Fact]
    public void ADraftThatIsNotCommitted_IsDeleted_AndChangesNothing()
    {
        replacement.Finish(default).ShouldBeNull();

        Entries.ShouldBe([Text(1, 1, "old")]);
        Directory.GetDirectories(folder.Path).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(0xC1, 1)]
    [InlineData(0xC2, 0)]
    public void TheOldDataIsSetAside_AndOnlyReportsForTheSameClusterStay(uint cluster, int reports)
    {
        Commit(new(cluster));

        var setAside = replacement.Finish(default).ShouldNotBeNull();

        var opened = folder.Look();
        opened.Condition.ShouldBe(LedgerCondition.Sound, opened.Reason);
        opened.State.Entries.ShouldBe([Text(1, 2, "new")]);
        (opened.State.CommitIndex.Value, opened.State.Outbox.Count).ShouldBe((1, reports));
        LedgerExport.Read(setAside).Entries.ShouldBe([Text(1, 1, "old")]);
        File.ReadAllText(Path.Combine(setAside, "archive.db")).ShouldBe("old");
        Directory.GetDirectories(folder.Path).ShouldBe([setAside]);
    }

    [Fact]
    public void WhileTheLedgerIsInUse_NothingIsSwapped()
    {
        Commit(Cluster);
        using (folder.Open().Ledger)
        {
            replacement.Finish(default).ShouldBeNull();
        }

        Entries.ShouldBe([Text(1, 1, "old")]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ASwapThatWasCutShort_IsContinued(bool wasMovingIn)
    {
        Commit(Cluster);
        Array.ForEach(Directory.GetFiles(folder.Path, wasMovingIn ? "*" : "ledger.db*"), File.Delete);
        if (wasMovingIn)
        {
            var moving = Path.Combine(folder.Path, "restore-moving");
            Directory.Move(Path.Combine(folder.Path, "restore-committed"), moving);
            File.Move(Path.Combine(moving, "ledger.mark"), folder.Mark);
        }

        replacement.Finish(default);

        Entries.ShouldBe([Text(1, 2, "new")]);
    }

    private void Commit(ClusterId cluster) =>
        replacement.Commit(
            Append(Text(1, 2, "new")) with
            {
                HardState = new(cluster, new(2), null),
            },
            isCommitted: true
        );
}
