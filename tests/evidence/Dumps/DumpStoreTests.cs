using ClusterRas.Evidence.Dumps;

namespace ClusterRas.Evidence.Tests.Dumps;

public sealed class DumpStoreTests : IDisposable
{
    private const string OfN1 = "n1-202601020304";
    private static readonly byte[] Dmesg = [.. "[    9.100000] Kernel panic - not syncing: test\n"u8];
    private static readonly byte[] Core = new byte[100];
    private readonly DumpFixture site = new();

    [Theory]
    [InlineData("10.0.0.11-2026-01-02-03:04:05", "vmcore", "vmcore-dmesg.txt", 1)]
    [InlineData("10.0.0.12-2026.01.02-03:04:05", "vmcore.flat", "vmcore-dmesg-incomplete.txt", 2)]
    [InlineData("127.0.0.1-2026-01-02-03:04:05", "vmcore", "vmcore-dmesg.txt", 0)]
    [InlineData("n2/fd00::9-2026-01-02-03:04:05", "vmcore", "vmcore-dmesg.txt", 2)]
    [InlineData("202601020304", "dump.202601020304", "dmesg.202601020304", 0)]
    [InlineData("N1.example.org-202601020304", "dump.202601020304.xz", "dmesg.202601020304", 1)]
    [InlineData("10.0.0.12-202601020304", "vmcore.202601020304", "dmesg.202601020304", 2)]
    public async Task EachLayout_IsAttachedToItsNode_Once(string directory, string core, string log, int node)
    {
        var incidents = Enumerable.Range(0, 3).Select(id => site.Crash(id)).ToList();
        site.Write($"{directory}/{log}", Dmesg);
        var path = site.Write($"{directory}/{core}", Core);

        await site.PollAsync(site.Watch());
        await site.PollAsync(site.Watch());

        site.Written.Select(entry => entry.Attachment.Type).ShouldBe(["dump", "stack-trace", "kernel-log"]);
        site.Written.ShouldAllBe(entry => entry.Incident == incidents[node]);
        site.Dumps.Select(dump => (dump.State, dump.Size, dump.Location)).ShouldBe([("complete", 100, path)]);
    }

    [Fact]
    public async Task Dump_Stalls_Resumes_Completes_AndIsRemoved()
    {
        site.Crash(1);
        var store = site.Watch();
        site.Write($"{OfN1}/dmesg.202601020304", Dmesg[..20]);
        await site.PollAsync(store);
        site.Write($"{OfN1}/dmesg.202601020304", Dmesg);
        var partial = site.Write($"{OfN1}/dump-incomplete", Core[..50]);
        await site.PollAsync(store);
        await site.PollAsync(store, 299);
        await site.PollAsync(store, 1);
        // A restart of rasd does not revive it.
        await site.PollAsync(site.Watch());
        site.Write($"{OfN1}/dump-incomplete", Core);
        await site.PollAsync(store);
        File.Move(partial, Path.Join(site.Root, OfN1, "dump.202601020304"));
        await site.PollAsync(store);
        Directory.Delete(Path.Join(site.Root, OfN1), recursive: true);
        await site.PollAsync(store);

        string.Join(", ", site.Dumps.Select(dump => $"{dump.State} {dump.Size}"))
            .ShouldBe("incomplete 0, incomplete 50, stalled 50, incomplete 100, complete 100, deleted 100");
        site.Written.Single(entry => entry.Attachment.Type == "kernel-log").Text.ShouldEndWith("test\n");
    }

    [Theory]
    [InlineData(-950, -950_000)]
    [InlineData(-1060, -1_000_000)]
    [InlineData(-850, -900_001)]
    public async Task DumpFoundLate_IsDatedWhenItWasWritten_WithinTheOutage(int written, long expectedMs)
    {
        var start = site.GetUtcNow().ToUnixTimeMilliseconds();
        site.Crash(1, -1000, -900);
        site.Write($"{OfN1}/vmcore", Core, written);
        var store = site.Watch();
        await site.PollAsync(store, 30);
        await site.PollAsync(store, 30);

        (site.Dumps.ShouldHaveSingleItem().UnixMs - start).ShouldBe(expectedMs);
    }

    [Fact]
    public async Task UnfinishedDump_OfARebootedNode_StallsEarly()
    {
        site.Crash(1, rebooted: 1);
        site.Write($"{OfN1}/dump-incomplete", Core);
        var store = site.Watch();
        await site.PollAsync(store);
        await site.PollAsync(store, 6);

        site.Dumps.Last().State.ShouldBe("stalled");
    }

    [Fact]
    public async Task TwoWatchers_OneWithAStaleView_WriteFewEntries_AndNeverGoBack()
    {
        site.Crash(1);
        var (fresh, stale) = (site.Watch("a"), site.Watch("b"));
        site.Write($"b/{OfN1}/dump-incomplete", Core);
        for (var step = 0; step < 200; step++)
        {
            site.Write($"a/{OfN1}/dump-incomplete", new byte[100 + step]);
            await site.PollAsync(fresh);
            await site.PollAsync(stale, 0);
        }

        site.Dumps.ShouldAllBe(dump => dump.State == "incomplete");
        site.Dumps.Select(dump => dump.Size).ShouldBeInOrder();
        site.Dumps.Count().ShouldBeInRange(10, 25);
    }

    [Theory]
    [InlineData(0, "complete")]
    [InlineData(1, "failed")]
    [InlineData(128, "failed")]
    public async Task FlattenedDump_NeedsItsEndRecord(int missing, string state)
    {
        site.Crash(1);
        byte[] whole = [.. "makedumpfile"u8, .. Core, .. Enumerable.Repeat((byte)0xff, 16)];
        site.Write($"{OfN1}/dump.202601020304", whole[..^missing]);
        await site.PollAsync(site.Watch());

        site.Dumps.ShouldHaveSingleItem().State.ShouldBe(state);
    }

    [Theory]
    [InlineData(-950, 1)]
    [InlineData(-850, 2)]
    [InlineData(-1060, 1)]
    [InlineData(-750, 2)]
    [InlineData(-5, 3)]
    [InlineData(-400, 0)]
    [InlineData(-9000, 0)]
    public async Task Dump_BelongsToTheOutageAtItsTime(int at, long incident)
    {
        site.Crash(1, -1000, -900);
        site.Crash(1, -880, -800);
        site.Crash(1);
        site.Write($"{OfN1}/vmcore", Core, at);
        var store = site.Watch();
        for (var round = 0; round < 3; round++)
        {
            await site.PollAsync(store, 30);
        }

        site.Written.Select(entry => entry.Incident.Index.Value).SingleOrDefault().ShouldBe(incident);
        site.Log.Count(line => line.Kind == DumpEvent.Unmatched).ShouldBe(incident == 0 ? 1 : 0);
    }

    [Fact]
    public async Task GrowingDump_BelongsToTheOpenIncident_DespiteAWrongClock()
    {
        var incident = site.Crash(1);
        var store = site.Watch();
        foreach (var size in Enumerable.Range(1, 2))
        {
            site.Write($"{OfN1}/dump-incomplete", Core[..size], at: -9000);
            await site.PollAsync(store);
        }

        site.Written.ShouldHaveSingleItem().Incident.ShouldBe(incident);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public async Task OnlyKeep_Deletes_AndOnlyOldCompleteVmcoresOfKnownNodes(int? keep)
    {
        var old = site.Write($"{OfN1}/vmcore", Core, -500);
        string[] names =
        [
            $"{OfN1}/vmcore-dmesg.txt",
            "n1-202601020305/vmcore",
            "n1-202601020306/vmcore-incomplete",
            "n2-202601020304/vmcore",
            "other-202601020304/vmcore",
            "other-202601020305/vmcore",
        ];
        var kept = names.Select((name, at) => site.Write(name, Core, at)).ToList();
        await site.PollAsync(site.Watch(keep: keep));

        File.Exists(old).ShouldBe(keep is null);
        kept.ShouldAllBe(path => File.Exists(path));
    }

    [Fact]
    public async Task SymbolicLinks_AreNotFollowed()
    {
        site.Crash(1);
        var other = site.Write("elsewhere/vmcore-dmesg.txt", Dmesg);
        site.Write($"{OfN1}/vmcore", Core);
        var link = File.CreateSymbolicLink(Path.Join(site.Root, OfN1, "vmcore-dmesg.txt"), other);
        Directory.CreateSymbolicLink(Path.Join(site.Root, "n1-202601020305"), "elsewhere");
        await site.PollAsync(site.Watch());

        site.Written.ShouldHaveSingleItem().Text.ShouldBeNull();
        Should.Throw<IOException>(() => DumpScanner.ReadLog(link.FullName));
    }

    [Fact]
    public async Task MissingDirectory_AndLowSpace_AreLoggedOnce()
    {
        var store = site.Watch("late");
        await site.PollAsync(store);
        await site.PollAsync(store);
        using (var sparse = File.OpenWrite(site.Write($"late/{OfN1}/vmcore", [])))
        {
            sparse.SetLength(new DriveInfo(site.Root).AvailableFreeSpace);
        }

        await site.PollAsync(store);
        await site.PollAsync(store);

        site.Log.Select(line => line.Kind).ShouldBe([DumpEvent.Unavailable, DumpEvent.Watching, DumpEvent.LowSpace]);
    }

    public void Dispose() => site.Dispose();
}
