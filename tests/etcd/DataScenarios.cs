using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.EtcdE2e;

/// <summary>What is stored in etcd, and how it gets there.</summary>
internal static class DataScenarios
{
    public static async Task CompactionAsync(Lab lab)
    {
        const int entriesMax = 256;
        const int drills = 400;
        await lab.StartAsync(
            4,
            new([new(ClusterOption.LogEntriesMax, entriesMax)]),
            "--max-txn-ops=8",
            "--max-request-bytes=65536"
        );
        var (witness, lagging, wiped) = (lab.Followers[0], lab.Followers[1], lab.Followers[2]);
        await lab.PanicAsync(wiped, witness);
        await lab.DropAsync("output", $"oifname \"{lagging.Name}.0\" meta l4proto tcp");

        // A node without etcd still gets its reports acked by the master.
        lab.HasDrills = true;
        var request = new V1.DrillRequest
        {
            VictimNodeName = witness.Name,
            Kind = (V1.EventKind)Protocol.EventKind.MemoryFault,
            WindowMs = 60_000,
            Text = new string('x', 200),
        };
        var ids = new List<long>();
        while (ids.Count < drills)
        {
            var replies = await Task.WhenAll(
                Enumerable
                    .Range(0, 20)
                    .Select(at => lab.Client(at % 2 == 0 ? witness : lagging).DrillAsync(request).ResponseAsync)
            );
            ids.AddRange(replies.Select(reply => (long)reply.Incident));
        }

        await lab.ProblemAsync(lagging, "etcd at");
        await Lab.EventuallyAsync(async () =>
        {
            (await lab.StatusAsync(witness)).CommitIndex.ShouldBeGreaterThan(2UL * entriesMax);
            (await lab.KeysAsync("log/")).Count.ShouldBeLessThanOrEqualTo(entriesMax);
            (await lab.KeysAsync("snapshot/"))
                .CountBy(pair => Path.GetDirectoryName(pair.Key)!)
                .ShouldHaveSingleItem()
                .Value.ShouldBeGreaterThan(1);
        });
        await lab.CompactEtcdAsync();
        await lab.HealAsync();
        Directory.Delete(wiped.DataPath, recursive: true);
        await lab.BootAllAsync();
        foreach (var node in lab.Nodes)
        {
            await Lab.UntilAsync(() =>
                Lab.Incidents(node)
                    .Where(row => row.Kind == Protocol.EventKind.MemoryFault)
                    .Select(row => row.Id.Index.Value)
                    .ShouldBe(ids.Order())
            );
        }
    }

    public static async Task MigrationAsync(Lab lab)
    {
        await lab.CreateAsync(3);
        (var etcd, lab.EtcdOptions) = (lab.EtcdOptions, []);
        await Task.WhenAll(lab.Etcd.StartAsync(), lab.BootAllAsync());
        var (witness, stale) = (lab.Followers[0], lab.Followers[1]);
        await lab.PanicAsync(stale, witness);
        var before = await PanicSeenByAsync(lab, witness);
        string[] migrate = ["ledger", "migrate", stale.DataPath, witness.DataPath, .. etcd];
        (await lab.RasctlAsync(2, migrate)).ShouldContain("stop rasd");
        await lab.StopAsync();

        // Too early: this must not bootstrap a new cluster.
        lab.Boot(witness, etcd);
        await lab.ProblemAsync(witness, "rasctl ledger migrate");
        await lab.StopAsync();

        var files = Hashes(lab);
        (await lab.RasctlAsync(0, migrate)).ShouldContain($"Copied {witness.DataPath}");
        await lab.RasctlAsync(0, migrate);
        (await lab.RasctlAsync(1, ["ledger", "migrate", stale.DataPath, .. etcd])).ShouldContain("already has a log");
        Hashes(lab).ShouldBe(files);

        lab.EtcdOptions = etcd;
        await lab.BootAllAsync();
        (await PanicSeenByAsync(lab, stale)).ShouldBe(before);
        await lab.PanicAsync(witness, stale);

        await Lab.UntilAsync(() => witness.ProcessId.ShouldBeNull());
        lab.Boot(witness, []);
        await Lab.UntilAsync(() =>
            witness.LogTail().ShouldContain(line => line.Contains("belongs to a cluster on etcd"))
        );
        witness.Kill();
    }

    public static async Task DataLossAsync(Lab lab)
    {
        await lab.StartAsync(3);
        var (master, witness, victim) = (lab.Master, lab.Followers[0], lab.Followers[1]);
        var oldHead = Encoding.UTF8.GetString((await lab.KeysAsync("head"))[0].Value);
        await lab.PanicAsync(victim, witness);
        await PanicSeenByAsync(lab, witness);

        // Another cluster with the same name.
        var topology = await File.ReadAllTextAsync(lab.PathOf("topology.json"));
        await File.WriteAllTextAsync(
            lab.PathOf("topology.json"),
            TopologyFile.Write(FixtureTopology.Create("lab", 4, lab.Fixture.GrpcOf))
        );
        Directory.Delete(victim.DataPath, recursive: true);
        await victim.SetRailsAsync(isUp: true);
        lab.Boot(victim);
        await lab.ProblemAsync(victim, "another topology");
        await lab.StopAsync(victim);
        await File.WriteAllTextAsync(lab.PathOf("topology.json"), topology);

        (string[] Command, string Problem)[] faults =
        [
            (["put", Lab.Keys + "head", oldHead], "lacks changes"),
            (["put", Lab.Keys + "head", "nonsense"], "damaged"),
            (["del", "--prefix", Lab.Keys], "has no log"),
        ];
        foreach (var (command, problem) in faults)
        {
            await lab.Etcd.CtlAsync(command);
            await Task.WhenAll(lab.ProblemAsync(master, problem), lab.ProblemAsync(witness, problem));
            (await lab.StatusAsync(master)).Master.HasNode.ShouldBeFalse();
        }

        await lab.RasctlAsync(1, "ledger", "backup", lab.PathOf("backup.db"), "--node", master.Name);
        await lab.StopAsync();
        await lab.RasctlAsync(0, ["ledger", "migrate", lab.PathOf("backup.db"), witness.DataPath, .. lab.EtcdOptions]);
    }

    public static async Task LedgerLostAsync(Lab lab)
    {
        await lab.StartAsync(3);
        var cluster = (await lab.StatusAsync(lab.Master)).Cluster;
        await LoseLedgersAsync();
        await lab.BootAllAsync();
        (await lab.StatusAsync(lab.Master)).Cluster.ShouldBe(cluster);

        await LoseLedgersAsync();
        await lab.Etcd.CtlAsync(["del", "--prefix", Lab.Keys]);
        foreach (var node in lab.Nodes)
        {
            lab.Boot(node);
        }

        foreach (var node in lab.Nodes)
        {
            await Lab.UntilAsync(() => node.LogTail().ShouldContain(line => line.Contains("the ledger was lost")));
        }

        (await lab.RasctlAsync(2, "health")).ShouldContain("is not in etcd, and no server has a copy");
        (await lab.KeysAsync("head")).ShouldBeEmpty();
        await lab.RasctlAsync(0, "cluster", "init", "--start-empty");
        await lab.SettleAsync();
        (await lab.StatusAsync(lab.Master)).Cluster.ShouldNotBe(cluster);
        (await lab.StatusAsync(lab.Master)).CommitIndex.ShouldBeGreaterThan(1_000_000UL);

        // A server that starts without a ledger reads across the skipped indexes.
        await lab.StopAsync();
        Directory.Delete(lab.Nodes[0].DataPath, recursive: true);
        await lab.BootAllAsync();
        await lab.PanicAsync(lab.Followers[0], lab.Followers[1]);

        async Task LoseLedgersAsync()
        {
            await lab.StopAsync();
            foreach (var node in lab.Nodes)
            {
                File.Delete(Path.Combine(node.DataPath, "ledger.db"));
            }
        }
    }

    private static async Task<(ulong Id, ulong Term, string Victim)> PanicSeenByAsync(Lab lab, Machine node)
    {
        V1.Incident found = new();
        await Lab.EventuallyAsync(async () =>
            found = (
                await lab.Client(node).ListIncidentsAsync(new() { Kinds = { V1.EventKind.Panic } })
            ).Incidents.ShouldHaveSingleItem()
        );
        return (found.Id, found.OpenedTerm, found.VictimNodeName);
    }

    private static List<string> Hashes(Lab lab) =>
        [
            .. lab
                .Nodes.SelectMany(node => Directory.EnumerateFiles(node.DataPath, "*", SearchOption.AllDirectories))
                .Select(path => $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}")
                .Order(StringComparer.Ordinal),
        ];
}
