using System.Net.Sockets;
using System.Text;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Storage;
using Google.Protobuf;

namespace ClusterRas.Daemon.Tests;

/// <summary>The backup is of a cluster whose topology has been changed once. The new servers have other addresses and limits.</summary>
public sealed class RestoreCommandTests : IDisposable
{
    private readonly RealCluster lost = new(3);
    private readonly RealCluster next = new(3, tuning: new([new(ClusterOption.ClosedIncidentsMax, 500)]));

    private string Backup => Path.Combine(lost.Folder, "ras.db");

    public void Dispose()
    {
        lost.Dispose();
        next.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task OtherDataIsRefused_AndARerunFinishesAnInterruptedRestore(bool onEtcd)
    {
        Assert.SkipWhen(onEtcd && !EtcdCluster.IsInstalled, "etcd is not installed");
        using var etcd = new EtcdCluster(lost.Folder, 1);
        if (onEtcd)
        {
            await etcd.StartAsync();
            lost.Nodes.ToList()
                .ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints, "--etcd-prefix", "/lost"]));
            next.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        }

        await BackUpAsync();
        (await RunAsync(lost, 1, "ledger", "restore", Backup)).ShouldContain(
            "still has the ledger of the backup's cluster"
        );
        lost.Nodes.ToList().ForEach(node => node.Kill());
        await next.StartAsync();
        await RunAsync(next, 0, "nodes", "quarantine", "n1", "--why", "other data");
        var other = (await next[1].StatusAsync())!.Cluster;

        (await RunAsync(next, 1, "ledger", "restore", Backup)).ShouldContain($"--discard {other[..8]}");
        string[] restore = ["ledger", "restore", Backup, "--discard", other[..8]];
        (await RunAsync(next, 0, [.. restore, "--dry-run"])).ShouldContain("quarantined: n2");
        next.Nodes.SelectMany(node => Directory.GetDirectories(node.Data, "restore-*")).ShouldBeEmpty();
        (await RunAsync(next, 0, "nodes", "conditions")).ShouldContain("other data");

        await ResetAsync(next[2], other[..8]);
        await RunAsync(next, 0, restore);

        await RestoredAsync();
        (await RunAsync(next, 0, restore)).ShouldContain("restored already");
        await next.AckedAsync(next[2].Kernel.Tell(RealCluster.Panic(1)));
    }

    [Fact]
    public async Task ServersThatWaitForTheirLostLedger_AreRestored_AndKeepWhatTheyWitnessed()
    {
        await BackUpAsync();
        lost.Nodes.ToList().ForEach(node => node.Kill());
        foreach (var (old, node) in lost.Nodes.Zip(next.Nodes))
        {
            node.Data = old.Data;
            File.Delete(Path.Combine(node.Data, "ledger.db"));
        }

        next[1].Start();
        next[2].Start();
        await next.UntilAsync("n1 answers", next[1].StatusAsync);
        await next.UntilAsync("n2 answers", next[2].StatusAsync);
        (await RunAsync(next, 1, "ledger", "restore", Backup)).ShouldContain("start rasd there");
        next[3].Start();
        await next.UntilAsync("the servers wait", async () =>
            await next[3].StatusAsync() is { } status && status.Health.Problems.Any(one => one.Code == "ledger_lost")
        );
        next[2].Kernel.Tell(RealCluster.Panic(1));
        await next.UntilAsync("the report waits", async () => await next[2].StatusAsync() is { OutboxCount: > 0 });

        await RunAsync(next, 0, "ledger", "restore", Backup);

        await RestoredAsync();
        await next.SameOnAllAsync("the panic", list => list.Any(one => one.Kind == EventKind.Panic));
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AfterAnOfflineRestore_TheNewTopologyIsAppliedThroughTheRestoredServer()
    {
        await BackUpAsync();
        lost.Nodes.ToList().ForEach(node => node.Kill());
        (await Rasd.RunAsync([.. next[3].Arguments(), "--restore", Backup])).Status.ShouldBe(0);
        next[3].Start();
        await RestoreTests.RecoverAsync(next, "n1,n2");
        next[1].Start();
        next[2].Start();
        await next.UntilAsync("n1 answers", next[1].StatusAsync);
        await next.UntilAsync("n2 answers", next[2].StatusAsync);

        await RunAsync(next, 0, "topology", "apply", next.TopologyPath);

        await next.MasterAsync();
        await RestoredAsync();
    }

    [Fact]
    public async Task OnlyServer_RestartsWithoutStoppingItsService_AndABadFileChangesNothing()
    {
        using var alone = new RealCluster(1);
        var node = await alone.StartAsync();
        await RunAsync(alone, 0, "nodes", "quarantine", "n1", "--why", "bad DIMM");
        await RunAsync(alone, 0, "ledger", "backup", Backup, "--ledger-only");
        node.Kill();
        Directory.Delete(node.Data, recursive: true);
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(Path.Combine(alone.Folder, "notify")));
        node.Around = ["/usr/bin/env", $"NOTIFY_SOCKET={systemd.LocalEndPoint}"];
        await alone.StartAsync();
        await File.WriteAllBytesAsync($"{Backup}.cut", (await File.ReadAllBytesAsync(Backup))[..^100]);

        (await RunAsync(alone, 1, "ledger", "restore", $"{Backup}.cut")).ShouldContain("is damaged");
        await RunAsync(alone, 2, "ledger", "restore", $"{Backup}.missing");
        await RunAsync(alone, 0, "ledger", "restore", Backup);

        (await RunAsync(alone, 0, "nodes", "conditions")).ShouldContain("bad DIMM");
        (await node.StopAsync()).ShouldBe(0);
        var (bytes, sent) = (new byte[256], new List<string>());
        while (systemd.Available > 0)
        {
            sent.Add(Encoding.ASCII.GetString(bytes, 0, await systemd.ReceiveAsync(bytes)));
        }

        sent.ShouldBe(["READY=1", "READY=1", "STOPPING=1"]);
    }

    [Fact]
    public async Task SwappedIdsAndAnotherServersDirectory_AreRefused_BeforeAnyTopologyWasApplied()
    {
        await lost.StartAsync();
        await RunAsync(lost, 0, "nodes", "quarantine", "n2", "--why", "bad DIMM");
        await lost.SameOnAllAsync("the quarantine", list => list.Count > 0);
        await RunAsync(lost, 0, "ledger", "backup", Backup, "--node", "n1");
        await lost[1].StopAsync();
        await lost[2].StopAsync();

        lost[2].Data = lost[1].Data;
        var (status, output) = await Rasd.RunAsync(lost[2].Arguments());
        status.ShouldNotBe(0);
        output.ShouldContain(line => line.Contains("belongs to n1, not to n2", StringComparison.Ordinal));

        var swapped = TopologyFile
            .Write(next.Topology)
            .Replace("\"n1\"", "\"x\"")
            .Replace("\"n2\"", "\"n1\"")
            .Replace("\"x\"", "\"n2\"");
        await File.WriteAllTextAsync(next.TopologyPath, swapped);
        (await RunAsync(next, 1, "ledger", "restore", Backup)).ShouldContain("cannot change its id");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task IfEtcdSurvives_AnOfflineRestoreAddsTheTexts_AndLaterEntriesStay()
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "etcd is not installed");
        using var etcd = new EtcdCluster(lost.Folder, 1);
        await etcd.StartAsync();
        lost.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        await lost.StartAsync();
        var drill = await lost[1]
            .Operator.DrillAsync(new() { VictimNodeName = "n1", Kind = EventKind.MemoryFault }, RealNode.Soon);
        var log = Path.Combine(Programs.Root, "tests/evidence/Data/KernelLogs/oops-6.1.txt");
        await RunAsync(lost, 0, "events", "attach", $"{drill.Incident}", log, "--node", "n1");
        await RunAsync(lost, 0, "ledger", "backup", Backup, "--node", "n1");
        await RunAsync(lost, 0, "nodes", "quarantine", "n2", "--why", "after the backup");
        lost.Nodes.ToList().ForEach(node => node.Kill());
        lost.Nodes.ToList().ForEach(node => Directory.Delete(node.Data, recursive: true));

        (await Rasd.RunAsync([.. lost[1].Arguments(), "--restore", Backup])).Status.ShouldBe(0);
        await lost.StartAsync();

        (await RunAsync(lost, 0, "nodes", "conditions", "--node", "n3")).ShouldContain("after the backup");
        (await RunAsync(lost, 0, "events", "cat", $"{drill.Incident}", "kernel-log", "--node", "n3")).ShouldContain(
            "Call Trace"
        );
    }

    private static async Task<string> RunAsync(RealCluster cluster, int status, params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, arguments);
        run.Status.ShouldBe(status, run.Out + run.Error);
        return run.Out + run.Error;
    }

    private async Task BackUpAsync()
    {
        var old = lost.Topology;
        var nodes = old.Nodes.Select(node => node.Name == "n3" ? node with { Cna = ClusterTopology.CnaOf(9) } : node);
        var initial = Topology.Create(old.Cluster, [.. nodes], old.ControlGroup, old.Ub, old.Tuning);
        await File.WriteAllTextAsync(lost.TopologyPath, TopologyFile.Write(initial));
        await lost.StartAsync();
        await File.WriteAllTextAsync(lost.TopologyPath, TopologyFile.Write(old));
        await RunAsync(lost, 0, "topology", "apply", lost.TopologyPath);
        await RunAsync(lost, 0, "nodes", "quarantine", "n2", "--why", "bad DIMM");
        await lost.SameOnAllAsync("the quarantine", list => list.Count > 0);
        var quarantine = (await lost[3].IncidentsAsync())![0].Id;
        await RunAsync(lost, 0, "events", "note", $"{quarantine}", "the part is ordered", "--node", "n3");
        await RunAsync(lost, 0, "issues", "add", "0123456789abcdef", "--note", "OPS-123", "--node", "n3");
        await RunAsync(lost, 0, "ledger", "backup", Backup, "--node", "n3");
    }

    private async Task RestoredAsync()
    {
        foreach (var node in next.Nodes)
        {
            var conditions = await RunAsync(next, 0, "nodes", "conditions", "--node", node.Name);
            conditions.ShouldContain("bad DIMM");
            conditions.ShouldNotContain("other data");
            (await node.StatusAsync())!.TopologyDigest.ShouldBe(next.Topology.Digest.ToString());
        }

        (await RunAsync(next, 0, "events", "list", "--json")).ShouldContain("the part is ordered");
        (await RunAsync(next, 0, "issues")).ShouldContain("OPS-123");
    }

    /// <summary>Leaves the servers as a restore does that is interrupted after its first change.</summary>
    private async Task ResetAsync(RealNode node, string discard)
    {
        var backup = new Protocol.BackupLog(LedgerExport.ReadVerified(Backup));
        var target = new RestoreTarget
        {
            FirstEntry = ByteString.CopyFrom(EntryCodec.Encode(backup.State.BootstrapEntry!)),
            Discard = discard,
        };
        var since = node.LogMark;
        await node.Restore.ResetServerAsync(new() { Target = target }, RealNode.Soon);
        await next.SaidAsync(node, "ledger.restored", since);
        await next.UntilAsync($"{node.Name} answers", node.StatusAsync);
    }
}
