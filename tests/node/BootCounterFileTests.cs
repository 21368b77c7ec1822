using ClusterRas.Protocol;
using ClusterRas.Storage;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Tests;

/// <summary>The tag that is kept outside the data folder, and whatever else may lie in its place.</summary>
public sealed class BootCounterFileTests : IDisposable, ILogger
{
    private const string Boot = "000000000000000000000000000000b1";

    private readonly string folder = Directory.CreateTempSubdirectory("clusterras-tag-").FullName;
    private readonly List<string?> said = [];

    private string Kept => Path.Combine(folder, "lab.n1.tag");

    [Theory]
    [InlineData("/proc/sys/kernel/random/boot_id", "/run/clusterras/lab.n1.tag")]
    [InlineData("/srv/n1/boot_id", "/srv/n1/lab.n1.tag")]
    public void Path_OfABootIdFile_IsOfOneNode(string bootIdPath, string path) =>
        BootCounterFile.PathOf(bootIdPath, "lab", "n1").ShouldBe(path);

    [Fact]
    public void Take_WithALedgerThatHasAnotherBootCounterOfThisBoot_GoesByTheFileAndStoresIt()
    {
        Take(Kept).ShouldBe(1);
        File.WriteAllText(Kept, $"{Boot} 17\n");

        Take(Kept).ShouldBe(17);

        File.Delete(Kept);
        Take(Kept).ShouldBe(17);
        said.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("000000000000000000000000000000b0 17\n", false)]
    [InlineData("", true)]
    [InlineData($"{Boot} 17", true)]
    [InlineData($"{Boot} 0\n", true)]
    [InlineData($"{Boot} 1000\n", true)]
    [InlineData("\0\0\0 \n", true)]
    public void Take_WithAFileOfAnotherBootOrDamaged_GoesByTheLedgerAndReplacesIt(string text, bool isReported)
    {
        File.WriteAllText(Kept, text);

        Take(Kept).ShouldBe(1);

        File.ReadAllText(Kept).ShouldBe($"{Boot} 1\n");
        said.ShouldBe(isReported ? ["tag.unread"] : []);
    }

    [Theory]
    [InlineData("/proc/clusterras/lab.n1.tag")]
    [InlineData("/dev/null/lab.n1.tag")]
    [InlineData("/proc/sys")]
    public void Take_WhereNothingCanBeWritten_GoesByTheLedgerAndSaysSo(string path)
    {
        Take(path).ShouldBe(1);
        said.ShouldBe(["tag.not_kept"]);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => said.Add(eventId.Name);

    private int Take(string path)
    {
        var options = new LedgerOptions { Folder = Path.Combine(folder, "data") };
        using var ledger = Ledger.Open(options).Ledger;
        return BootCounterFile.Take(new BootId(0xB1), path, ledger, this).Counter;
    }
}
