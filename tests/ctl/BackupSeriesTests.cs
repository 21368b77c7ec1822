using ClusterRas.Ctl.Backups;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Tests;

public sealed class BackupSeriesTests : IDisposable
{
    private readonly string parent = Directory.CreateTempSubdirectory("series").FullName;

    public void Dispose() => Directory.Delete(parent, recursive: true);

    [Fact]
    public void Rotation_KeepsTheNewest_AlsoIfTheClockGoesBack_AndTouchesNothingElse()
    {
        using var ours = new BackupSeries(parent, "n1", "aaaa");
        using var otherCluster = new BackupSeries(parent, "n1", "bbbb");
        var other = Add(otherCluster, 2020);
        File.WriteAllText(ours.AcceptedPath, "");

        string[] added = [Add(ours, 2030), Add(ours, 2027), Add(ours, 2001)];

        Directory
            .GetFiles(parent, "*.db", SearchOption.AllDirectories)
            .ShouldBe([other, ours.AcceptedPath, added[1], added[2]], ignoreOrder: true);
    }

    [Fact]
    public void Series_HasOneWriter_AndTheNextDeletesItsDraft()
    {
        var draft = Path.Combine(parent, "n1-aaaa", LedgerBackup.DraftPrefix + "1");
        using (new BackupSeries(parent, "n1", "aaaa"))
        {
            File.WriteAllText(draft, "");
            Should.Throw<IOException>(() => new BackupSeries(parent, "n1", "aaaa"));
            File.Exists(draft).ShouldBeTrue();
        }

        using var next = new BackupSeries(parent, "n1", "aaaa");
        File.Exists(draft).ShouldBeFalse();
    }

    [Fact]
    public void AcceptedLoss_CoversNoFurtherLoss()
    {
        var accepted = new MissingData { Texts = { "a", "b" }, Problems = { "no master" } };

        new MissingData { Texts = { "a" } }
            .IsWithin(accepted)
            .ShouldBeTrue();
        new MissingData { Texts = { "c" } }
            .IsWithin(accepted)
            .ShouldBeFalse();
        new MissingData { Gaps = { new() { LastIndex = 9 } } }
            .IsWithin(accepted)
            .ShouldBeFalse();
        new MissingData { Problems = { "no master" } }
            .IsWithin(accepted)
            .ShouldBeFalse();
    }

    private static string Add(BackupSeries series, int year)
    {
        File.WriteAllText(series.IncompletePath, "");
        return series.Rotate(keep: 2, new(year, 1, 1, 0, 0, 0, TimeSpan.Zero));
    }
}
