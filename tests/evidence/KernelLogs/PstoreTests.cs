using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Pstore;

namespace ClusterRas.Evidence.Tests.KernelLogs;

public sealed class PstoreTests : IDisposable
{
    private const string Panic = "<0>[    9.000000] Kernel panic - not syncing: ";
    private const int RebootSeconds = 60;

    private readonly string root = Directory.CreateTempSubdirectory("pstore").FullName;
    private readonly RecordingSink sink = new();
    private readonly List<string> skipped = [];

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task EfiParts_HalfArchived_AreJoinedOldestFirst()
    {
        Write("live/dmesg-efi_pstore-180000000001002", $"Panic#2 Part1\n{Panic}test\n");
        Write("live/dmesg-efi_pstore-180000000002002", "Panic#2 Part2\nb\n");
        Write("archive/1800000000/002/dmesg-efi_pstore-180000000002002", "Panic#2 Part2\nb\n");
        Write("archive/1800000001/002/dmesg-efi_pstore-180000000110002", "Panic#2 Part10\na\n", 1);
        Write("archive/1800000000/001/dmesg-efi_pstore-180000000003001", "Oops#1 Part3\nanother dump\n");
        Write("archive/1800000000/002/dmesg.txt", "systemd's own concatenation");
        Write("live/dmesg-ramoops-1.enc.z", "\u0001");
        Write("live/dmesg-ramoops-2", "damaged");
        Write("live/dmesg-ramoops-3", $"Panic#1 Part1\n{Panic}a boot that never joined\n", 30);
        (await FailAndCollectAsync()).ShouldBeTrue();
        (sink.Cause, sink.Writes[^1].Text).ShouldBe(("test", $"a\nb\n{Panic}test\n"));
        skipped.ShouldBe(["dmesg-ramoops-1.enc.z", "dmesg-ramoops-2"], ignoreOrder: true);
    }

    [Fact]
    public async Task RecordsOfEarlierBoots_AreNotAttachedAgain()
    {
        Write("live/dmesg-ramoops-0", $"Panic#1 Part1\n{Panic}first\n");
        Write("archive/console-ramoops-0", $"{Panic}first\n", RebootSeconds);
        (await FailAndCollectAsync()).ShouldBeTrue();
        sink.Writes.Select(write => write.Attachment.Type).ShouldBe(["stack-trace", "kernel-log", "console"]);
        (await FailAndCollectAsync()).ShouldBeFalse();
    }

    [Theory]
    [InlineData("Panic", -3600, false)]
    [InlineData("Panic", 3600 * 24, false)]
    [InlineData("Oops", -300, false)]
    [InlineData("Oops", -10, true)]
    [InlineData("Oops", RebootSeconds + 30, false)]
    public async Task ADump_MustBeFromTheTimeOfTheFailure(string reason, int seconds, bool isAttached)
    {
        Write("live/dmesg-erst-1", $"{reason}#1 Part1\ntext\n", seconds);
        (await FailAndCollectAsync()).ShouldBe(isAttached);
        skipped.ShouldBeEmpty();
    }

    [Fact]
    public async Task TheConsoleRecord_ExplainsAResetWithoutAPanic()
    {
        Write("live/console-ramoops-0", "\0\0watchdog: Watchdog detected hard LOCKUP on cpu 5\n", RebootSeconds);
        await FailAndCollectAsync();
        sink.Cause.ShouldBe("watchdog: Watchdog detected hard LOCKUP on cpu 5");
    }

    private void Write(string name, string text, int secondsAfterTheFailure = 0)
    {
        var path = Path.Combine(root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        File.SetLastWriteTimeUtc(path, sink.GetUtcNow().AddSeconds(secondsAfterTheFailure).UtcDateTime);
    }

    private Task<bool> FailAndCollectAsync()
    {
        sink.Open();
        sink.UnixMs += RebootSeconds * 1000;
        sink.Boot();
        var collector = new PstoreCollector(
            sink,
            KernelLogClassifier.BuiltIn,
            [$"{root}/live", $"{root}/archive"],
            (path, _) => skipped.Add(Path.GetFileName(path))
        );
        return collector.CollectAsync(sink.State, sink.Last, sink.UnixMs, TestContext.Current.CancellationToken);
    }
}
