using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

/// <summary>The working set is so small that the core drops nearly every incident.</summary>
public sealed class ArchiveTests : IDisposable
{
    private static readonly Tuning Small = new([
        new(ClusterOption.LogEntriesMax, 256),
        new(ClusterOption.ClosedIncidentsMax, 10),
    ]);

    private readonly RealCluster cluster = new(3, tuning: Small);
    private readonly ConcurrentBag<ulong> acked = [];

    public void Dispose() => cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AfterKillsAndAReplacement_EveryServerHasEveryIncidentAndAction(bool onEtcd)
    {
        Assert.SkipWhen(onEtcd && !EtcdCluster.IsInstalled, "etcd is not installed");
        using var etcd = new EtcdCluster(cluster.Folder, 1);
        if (onEtcd)
        {
            await etcd.StartAsync();
            cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        }

        await cluster.StartAsync();
        await RasctlAsync("nodes", "quarantine", "n3", "--why", "smells of smoke");
        var first = await ReportAsync(cluster[1]);
        var log = Path.Combine(Programs.Root, "tests/evidence/Data/KernelLogs/oops-6.1.txt");
        await RasctlAsync("events", "attach", $"{first}", log);
        var random = new Random(7);
        foreach (var victim in cluster.Nodes)
        {
            var (witness, killAt) = (cluster[(victim.Number % 3) + 1], acked.Count + random.Next(20, 150));
            var flood = FloodAsync(witness, 300);
            await cluster.UntilAsync("the moment to kill", () => Task.FromResult(acked.Count >= killAt));
            victim.Kill();
            await flood;
            await cluster.StartAsync(victim);
        }

        for (var build = 0; build < 210; build++)
        {
            await cluster[1]
                .Inventory.LabelNodesAsync(
                    new()
                    {
                        Hosts = "n1",
                        Set =
                        {
                            new NodeLabel { Key = "build", Value = $"b{build}" },
                        },
                    },
                    deadline: DateTime.UtcNow + RealCluster.Patience
                );
        }

        // By now it is only in the archive, and a server that has yet to copy a part of its archive refuses to change it.
        await cluster.UntilAsync("every archive is whole", async () =>
            (await Task.WhenAll(cluster.Nodes.Select(node => node.StatusAsync()))).All(status =>
                status?.Health.Problems.All(one => one.Code != "catching_up") == true
            )
        );
        await RasctlAsync("events", "take", $"{first}", "--by=ana", "--node=n1");
        await RasctlAsync("events", "note", $"{first}", "bad riser", "--by=bob", "--node=n3");
        await cluster[2].StopAsync();
        Directory.Delete(cluster[2].Data, recursive: true);
        cluster[2].NewBoot();
        await cluster.StartAsync(cluster[2]);

        var (incidents, audit) = (await SameAsync("incidents", "events", "list"), await SameAsync("acts", "audit"));
        acked.ShouldBeSubsetOf(incidents.Select(one => (ulong)one!["id"]!).ToList());
        audit.Count(act => $"{act!["act"]}" == "label").ShouldBe(210);
        $"{audit[^1]!["why"]}".ShouldBe("smells of smoke");
        (await RasctlAsync("events", "cat", $"{first}", "kernel-log", "--node=n2")).ShouldContain("Call Trace");
        var crash = JsonNode.Parse(await RasctlAsync("events", "crashes", "--json", "--node=n2"))!["crashes"]![0]!;
        ((ulong)crash["incidents"]![0]!).ShouldBe(first);
        (await RasctlAsync("events", "show", $"{first}", "--node=n2")).ShouldMatch("(?s)owner +ana.*bob: bad riser");
    }

    [Fact]
    public async Task WhileTheArchiveCannotBeWritten_ListsWarn_AndNothingIsLost()
    {
        var path = Path.Combine(cluster[1].Data, "archive.db");
        Directory.CreateDirectory(path);
        await cluster.StartAsync();
        await FloodAsync(cluster[1], 400);

        var partial = await cluster[1].Operator.ListIncidentsAsync(new() { Count = 1000 }, RealNode.Soon);
        partial.Warnings.ShouldHaveSingleItem().ShouldStartWith("n1 cannot read its archive");
        partial.Incidents.Count.ShouldBeInRange(1, 399);

        // Alone and restarted, it has only its own ledger to go by.
        await cluster.UntilAsync("n1 has all", async () => await cluster[1].IncidentAsync(acked.Max()) is not null);
        await cluster[1].StopAsync();
        cluster.Nodes.ToList().ForEach(node => node.Kill());
        Directory.Delete(path);
        cluster[1].Start();
        await cluster.UntilAsync("n1 lists every incident", async () =>
            await cluster[1].IncidentsAsync() is { } all && !acked.Except(all.Select(one => one.Id)).Any()
        );
    }

    [Fact]
    public async Task DamageThatAQueryFinds_IsRepairedFromAPeer_AndABackupWithAGapReplacesNoWholeOne()
    {
        await cluster.StartAsync();

        // The second round's snapshots take out of the ledger what the archive has of the first.
        for (var round = 0; round < 2; round++)
        {
            await FloodAsync(cluster[1], 400);
            await SameAsync("incidents", "events", "list");
        }

        var backup = Path.Combine(cluster.Folder, "ras.db");
        await RasctlAsync("ledger", "backup", backup, "--node=n3");
        (await RasctlAsync("events", "close", $"{acked.Min()}")).ShouldContain("closed");

        await cluster[3].StopAsync();
        await cluster.StartAsync(cluster[3]);
        await using (
            var file = new FileStream(
                Path.Combine(cluster[3].Data, "archive.db"),
                FileMode.Open,
                FileAccess.Write,
                FileShare.ReadWrite
            )
        )
        {
            file.Position = file.Length / 2;
            await file.WriteAsync(new byte[file.Length - file.Position], TestContext.Current.CancellationToken);
        }

        (await SameAsync("incidents", "events", "list")).Count.ShouldBeGreaterThanOrEqualTo(400);
        Directory.GetFiles(cluster[3].Data, "archive.db.damaged-*").ShouldNotBeEmpty();

        cluster[1].Kill();
        cluster[2].Kill();
        await cluster[3].StopAsync();
        Array.ForEach(Directory.GetFiles(cluster[3].Data, "archive.db*"), File.Delete);
        cluster[3].Start();
        await cluster.UntilAsync("n3 answers", cluster[3].StatusAsync);
        var again = await Rasctl.RunAsync(cluster.TopologyPath, "ledger", "backup", backup, "--force", "--node=n3");
        again.Error.ShouldContain("a period that the new backup lacks");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task DamagedRow_FailsABackupAndShowsInHealth_UntilAPeerRepairsIt()
    {
        await cluster.StartAsync();
        await SameAsync("incidents", "events", "list");
        await cluster.UntilAsync("n3 has archived its boots", async () =>
            (await Rasctl.RunAsync(cluster.TopologyPath, "ledger", "verify", "--node=n3")).Status == 0
        );
        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        ArchivedLedger.Execute(Path.Combine(cluster[3].Data, "archive.db"), "UPDATE boots SET boot = 'not hex'");

        cluster[3].Start();
        await cluster.UntilAsync("n3 shows the damage", IsDamagedAsync);
        var backup = await Rasctl.RunAsync(
            cluster.TopologyPath,
            "ledger",
            "backup",
            cluster.Folder,
            "--keep=1",
            "--node=n3"
        );
        (backup.Status, backup.Error.Contains("damaged record", StringComparison.Ordinal)).ShouldBe(
            (1, true),
            backup.Error
        );

        cluster[1].Start();
        await cluster.UntilAsync("n3 is repaired", async () => !await IsDamagedAsync());
        await RasctlAsync("ledger", "verify", cluster[3].Data);

        async Task<bool> IsDamagedAsync() =>
            (await cluster[3].StatusAsync())?.Health.Problems.Any(one => one.Code == "archive_damaged") == true;
    }

    [Theory(Explicit = true)]
    [InlineData("0.2.0")]
    [InlineData("0.4.0")]
    public async Task Upgrade_ListsTheIncidentsThatTheReleaseHadDropped(string version)
    {
        var old = await Release.GetAsync(version);
        cluster.Nodes.ToList().ForEach(node => node.Around = old.Rasd);
        await cluster.StartAsync();
        await FloodAsync(cluster[1], 400);
        await cluster.SameOnAllAsync("the last one", all => all.Any(one => one.Id == acked.Max()));
        (await cluster[1].IncidentsAsync())!.Count.ShouldBeLessThan(400);

        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
            node.Around = [];
        }

        await cluster.StartAsync();
        await FloodAsync(cluster[1], 400);

        foreach (var node in cluster.Nodes)
        {
            await cluster.UntilAsync($"{node.Name} lists every incident", async () =>
                await node.IncidentsAsync() is { } all && !acked.Except(all.Select(one => one.Id)).Any()
            );
            (await node.IncidentAsync(acked.Min()))!.Message.ShouldBe("simulated");
            File.Exists(Path.Combine(node.Data, "history.db")).ShouldBeFalse();
        }
    }

    private Task FloodAsync(RealNode witness, int count) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, _) =>
            await ReportAsync(witness)
        );

    private async Task<ulong> ReportAsync(RealNode witness)
    {
        var request = new ReportRequest { Kind = EventKind.MemoryFault, Text = "simulated" };
        var reply = await witness.Programs.ReportAsync(
            request,
            new CallOptions(deadline: DateTime.UtcNow + RealCluster.Patience)
        );
        acked.Add(reply.Incident);
        return reply.Incident;
    }

    /// <summary>Waits until every server gives the same list without a warning.</summary>
    private Task<JsonArray> SameAsync(string member, params string[] command) =>
        cluster.UntilAsync($"all servers have the same {member}", async () =>
        {
            var lists = new List<JsonNode>();
            foreach (var node in cluster.Nodes)
            {
                lists.Add(
                    JsonNode.Parse(await RasctlAsync([.. command, "--count=5000", "--json", $"--node={node.Name}"]))!
                );
            }

            var agree = lists.TrueForAll(list =>
                list["warnings"]!.AsArray().Count == 0 && JsonNode.DeepEquals(list[member], lists[0][member])
            );
            return agree ? lists[0][member]!.AsArray() : null;
        });

    private async Task<string> RasctlAsync(params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. arguments, "--timeout=30000"]);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }
}
