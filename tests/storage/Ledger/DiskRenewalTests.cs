using ClusterRas.Protocol;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class DiskRenewalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Renewal_ChangesOnlyTheDiskId(bool crashesBeforeTheMark)
    {
        using var folder = new TestFolder();
        folder.Keep(State(1, new Voter(new(2), new(5))), Append(Text(1, 1, "a"), Text(2, 1, "b")));
        var before = folder.Look().State;
        var markPath = new LedgerFiles(folder.Options.Folder).Mark;
        var mark = File.ReadAllBytes(markPath);

        var renewed = Ledger.Open(folder.Options with { RenewDiskId = true });
        renewed.Ledger.Dispose();
        if (crashesBeforeTheMark)
        {
            File.WriteAllBytes(markPath, mark);
        }

        renewed.State.Disk.ShouldNotBe(before.Disk);
        folder.Look().State.ShouldBe(before with { Disk = renewed.State.Disk });
    }
}
