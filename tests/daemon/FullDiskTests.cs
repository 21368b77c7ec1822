using Grpc.Health.V1;

namespace ClusterRas.Daemon.Tests;

/// <summary>A data folder that takes no writes, for a while or from the start.</summary>
public sealed class FullDiskTests : IDisposable
{
    private const string DiskSize = "size=16m";

    private readonly RealCluster cluster = new(nodeCount: 4, control: 3);

    [Fact]
    public async Task OneFullDisk_OfThree_IsSaidAndTheOthersAck()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        var poor = cluster[3];
        poor.Around = SmallDisk.Around(poor, DiskSize);
        poor.Options.Add("--vote=always");
        await cluster.StartAsync(cluster[1], cluster[2], poor);
        await cluster.UntilAsync("health says that the disk is too small for more than the ledger", async () =>
            (await poor.StatusAsync())?.Health.Problems.Any(one =>
                one.Message.StartsWith("n3 cannot store the archive or attachment texts", StringComparison.Ordinal)
            ) == true
        );

        SmallDisk.Fill(poor);
        await cluster.UntilAsync("another node's health names the disk before any event needs it", async () =>
            (await cluster[1].StatusAsync())?.Health.Problems.Any(one =>
                one is { NodeName: "n3", Code: "disk_full" or "storage_stalled" }
            ) == true
        );
        await cluster.AckedAsync(cluster[1].Kernel.Tell(RealCluster.Panic(4)));
        await StalledAsync(poor);

        SmallDisk.Free(poor);
        await cluster.SameOnAllAsync("the incident", list => list is [{ AckedCount: 1 }]);
        await cluster.UntilAsync("its disk is sound", async () => await IsSoundAsync(poor));
        await cluster.SaidAsync(poor, "storage.resumed");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task MastersDisk_NearlyFull_ItHandsOverBeforeAWriteFails()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        RealNode[] servers = [cluster[1], cluster[2], cluster[3]];
        foreach (var node in servers)
        {
            node.Around = SmallDisk.Around(node, DiskSize);
            node.Options.Add("--vote=always");
        }

        var poor = await cluster.StartAsync(servers);
        SmallDisk.FillUpTo(poor, freeBytes: 3 << 20);

        await cluster.SaidAsync(poor, "its disk is nearly full");
        await cluster.UntilAsync("another server is master", async () => await cluster.MasterAsync() != poor);
        poor.HasSaid("storage.stalled").ShouldBeFalse();
    }

    [Fact]
    public async Task TheOnlyDisk_Full_LetsNoAckOutUntilItHasSpace()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        using var alone = new RealCluster(nodeCount: 2);
        var node = alone[1];
        node.Around = SmallDisk.Around(node, DiskSize);
        node.Options.Add("--vote=always");
        await alone.StartAloneAsync(node);
        await alone.AckedAsync(node.Kernel.Tell(RealCluster.Panic(2, 35_001)));
        await alone.SameOnAllAsync("the first incident", list => list is [{ AckedCount: 1 }]);

        // The journal may have room for this event, until the database refuses it.
        SmallDisk.Fill(node);
        node.Kernel.Tell(RealCluster.Panic(2, 35_002));
        await StalledAsync(node, alone);
        var stored = (await node.IncidentsAsync()).ShouldNotBeNull().Count;

        var telling = node.Kernel.Tell(RealCluster.Panic(2, 35_003));
        await alone.UntilAsync("the kernel has asked in vain for seconds", () => Task.FromResult(telling.Copies > 3));
        telling.Acks.ShouldBe(0);
        (await node.IncidentsAsync()).ShouldNotBeNull().Count.ShouldBe(stored);

        SmallDisk.Free(node);
        await alone.AckedAsync(telling);
        await alone.SameOnAllAsync("all incidents", list => list is [_, { AckedCount: 1 }, { AckedCount: 1 }]);
        telling.Acks.ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FullDisk_AtBoot_StartsAndReports_AndCatchesUpLater(bool isCrash)
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        var poor = cluster[3];
        var key = Path.Combine(cluster.Folder, "cluster.key");
        await File.WriteAllTextAsync(key, $"{new string('a', 64)}\n");
        File.SetUnixFileMode(key, UnixFileMode.UserRead);
        poor.Options.AddRange(["--vote=always", "--sources=kdump", $"--cluster-key={key}"]);
        await cluster.StartAsync(cluster[1], cluster[2], poor);
        await cluster.SaidAsync(poor, "kdump.armed");
        await poor.StopAsync(isCrash ? Posix.Kill : Posix.Terminate);
        if (!isCrash)
        {
            // As an operator's sqlite3 shell leaves it: SQLite needs new space to open the database.
            File.Delete(Path.Combine(poor.Data, "ledger.db-shm"));
        }

        poor.NewBoot();
        poor.Around = SmallDisk.FullAround(poor, DiskSize);
        var mark = poor.LogMark;
        poor.Start();

        await cluster.AckedAsync(poor.Kernel.Tell(RealCluster.Panic(4)));
        await cluster.SaidAsync(poor, "kdump.armed", mark);
        await cluster.UntilAsync("it shows the full disk", async () =>
            await poor.StatusAsync() is { Storage: StorageCondition.Stalled, Life.Tag: 2 }
        );
        var health = await Rasctl.RunAsync(cluster.TopologyPath, "health", "--node", poor.Name);
        health.Out.ShouldMatch("n3 cannot write its ledger: .*(full|No space left)");

        SmallDisk.Free(poor);
        await cluster.UntilAsync("its disk is sound", async () => await IsSoundAsync(poor));
        await cluster.SameOnAllAsync("the incident", list => list is [{ AckedCount: 1 }]);
        poor.HasSaid("ledger.wiped").ShouldBeFalse();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task IdleServer_ShowsThatItsInodesAreUsedUp_AndThatItsLedgerIsGone()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        using var alone = new RealCluster(nodeCount: 1);
        var node = alone[1];
        node.Around = SmallDisk.Around(node, "size=400m,nr_inodes=100");
        await alone.StartAsync();
        var data = $"/proc/{node.ProcessId}/root{node.Data}";

        Should.Throw<IOException>(() =>
            Enumerable.Range(0, 100).ToList().ForEach(n => File.Create($"{data}/{n}").Dispose())
        );
        await ShowsAsync("free inodes");

        File.Delete($"{data}/ledger.db");
        await ShowsAsync("has disappeared");

        Task ShowsAsync(string text) =>
            alone.UntilAsync(text, async () =>
                (await node.StatusAsync())?.Health.Problems.Any(one => one.Message.Contains(text)) == true
            );
    }

    [Fact]
    public async Task ReadOnlyData_AtStart_IsRefused()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        var node = cluster[1];
        node.Around = SmallDisk.Around(node, "ro");
        node.Start();
        (await node.EndAsync()).ShouldBe(1);
        node.HasSaid("rasd.failed").ShouldBeTrue(cluster.FailureReports());
        node.HasSaid("nothing in it was lost").ShouldBeTrue(cluster.FailureReports());
    }

    public void Dispose() => cluster.Dispose();

    private Task StalledAsync(RealNode node) => StalledAsync(node, cluster);

    private static async Task StalledAsync(RealNode node, RealCluster cluster)
    {
        await cluster.SaidAsync(node, "storage.stalled");
        var status = await cluster.UntilAsync("it answers and shows that its disk takes no writes", async () =>
            await node.StatusAsync() is { Storage: StorageCondition.Stalled } said ? said : null
        );
        status.StorageReason.ShouldContain("full");
        (await node.Health.CheckAsync(new HealthCheckRequest(), RealNode.Soon)).Status.ShouldBe(
            HealthCheckResponse.Types.ServingStatus.NotServing
        );
        (await node.IncidentsAsync()).ShouldNotBeNull();
    }

    private static async Task<bool> IsSoundAsync(RealNode node) =>
        await node.StatusAsync() is { Storage: StorageCondition.Sound }
        && (await node.Health.CheckAsync(new HealthCheckRequest(), RealNode.Soon)).Status
            == HealthCheckResponse.Types.ServingStatus.Serving;
}
