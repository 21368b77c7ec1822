using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.EtcdE2e;

/// <summary>Nodes fail or are operated on while etcd is healthy.</summary>
internal static class MasterScenarios
{
    public static async Task KilledAsync(Lab lab)
    {
        await lab.StartAsync(4);
        await lab.Followers[2].DieAsync();
        lab.Master.Kill();
        var took = await lab.ReportAsync(lab.Followers[2], lab.Followers[1]);
        Console.WriteLine($"     acked {took.TotalMilliseconds:0} ms after the master was killed");
    }

    public static async Task PausedAsync(Lab lab)
    {
        await lab.StartAsync(4);
        var (old, others) = (lab.Master, lab.Followers);
        var term = (await lab.StatusAsync(old)).Master.Term;
        old.SetPaused(true);

        // It wakes with a report that only it has, and can write to etcd, but hears nothing of its successor.
        await lab.DropAsync("forward", $"oifname \"{old.Name}.*\"");
        await lab.DropAsync("output", $"oifname \"{old.Name}.0\" meta l4proto tcp");
        await lab.PanicAsync(others[1], others[0]);
        await others[2].DieAsync();
        var before = await lab.EntriesAsync();
        before[^1].Term.ShouldBeGreaterThan(term);
        var ack = lab.ReportAsync(others[2], old);
        old.SetPaused(false);
        await lab.ProblemAsync(old, "etcd at");
        ack.IsCompleted.ShouldBeFalse();

        await lab.HealAsync();
        await ack;
        var after = await lab.EntriesAsync();
        after.Take(before.Count).ShouldBe(before);
        after.Skip(before.Count).ShouldAllBe(entry => entry.Term > term);
    }

    public static async Task TwoNodesAsync(Lab lab)
    {
        await lab.StartAsync(2);
        for (var round = 0; round < 2; round++)
        {
            var took = await lab.PanicAsync(lab.Master, lab.Followers[0]);
            Console.WriteLine(
                $"     the panic of master {lab.Master.Name} was acked after {took.TotalMilliseconds:0} ms"
            );
            await lab.BootAllAsync();
        }

        (await File.ReadAllLinesAsync(lab.PathOf("handled.log"))).Length.ShouldBe(2);
    }

    public static async Task FifteenAsync(Lab lab)
    {
        await lab.StartAsync(16);
        var survivor = lab.Followers[^1];
        var victims = lab.Nodes.Where(node => node != survivor).ToList();
        victims.ForEach(victim => victim.SetPaused(true));
        var acks = await Task.WhenAll(victims.Select(victim => lab.ReportAsync(victim, survivor)));
        Console.WriteLine($"     {acks.Length} panics acked, the last after {acks.Max().TotalMilliseconds:0} ms");
        victims.ForEach(victim => victim.Kill());
    }

    public static async Task PartitionAsync(Lab lab)
    {
        await lab.StartAsync(4, TimingProfile.Calm.Tuning);
        var (isolated, others) = (lab.Master, lab.Followers);
        await lab.DropAsync("forward", $"iifname \"{isolated.Name}.*\"", $"oifname \"{isolated.Name}.*\"");
        await lab.PanicAsync(others[2], others[1]);

        // The dead node went quiet later than the isolated one, so by now the master has judged both.
        await Lab.EventuallyAsync(async () =>
            (await lab.Client(others[0]).ListIncidentsAsync(new()))
                .Incidents.ShouldHaveSingleItem()
                .Silent.ShouldBeTrue()
        );
        var key = $"alive/{isolated.Node.Id.Value}";
        var answers = (await lab.KeysAsync(key))[0].Version;
        await Lab.EventuallyAsync(async () => (await lab.KeysAsync(key))[0].Version.ShouldBeGreaterThan(answers + 4));
        Lab.Incidents(others[0]).ShouldHaveSingleItem();

        await isolated.DieAsync();
        await Lab.UntilAsync(() =>
            Lab.Incidents(others[0])
                .ShouldContain(row => row.Kind == EventKind.Silent && row.Victim == isolated.Node.Id)
        );
        await lab.HealAsync();
    }

    public static async Task CommandsAsync(Lab lab)
    {
        await lab.StartAsync(3, TimingProfile.Calm.Tuning);
        (await lab.RasctlAsync(0, "status")).ShouldContain("the log is in etcd");
        await Lab.EventuallyAsync(async () =>
            (await lab.RasctlAsync(1, "health"))
                .Split('\n')
                .Where(line => line.StartsWith("WARNING", StringComparison.Ordinal))
                .ShouldHaveSingleItem()
                .ShouldContain("insecure")
        );
        (await lab.RasctlAsync(1, "recover", "--lost", "n03")).ShouldContain("runs on etcd");
        (await lab.RasctlAsync(1, "cluster", "init", "--without", "n03")).ShouldContain("runs on etcd");

        await lab.RasctlAsync(0, "nodes", "quarantine", "n01", "--why", "GPU", "--ticket", "RMA-1", "--by", "ana");
        await lab.RasctlAsync(0, "maintenance", "n02", "--for", "1h", "--drain", "--why", "BIOS", "--by", "bob");
        var target = lab.Followers[^1];
        await lab.RasctlAsync(0, "transfer", "--to", target.Name);
        await lab.SettleAsync();
        lab.Master.ShouldBe(target);
        await lab.RasctlAsync(0, "drain", target.Name);
        await lab.SettleAsync();
        (await lab.RasctlAsync(1, "transfer", "--to", target.Name)).ShouldContain("being drained");
        await lab.RasctlAsync(0, "drain", target.Name, "--off");

        await lab.StopAsync(lab.Master);
        (await File.ReadAllTextAsync(lab.Master.LogPath)).ShouldContain("Handed over before stopping");
        await lab.BootAllAsync();

        (await lab.RasctlAsync(0, "nodes", "out")).ShouldMatch(@"n01 .* ana +RMA-1 .*\nn02 .* bob");
        await lab.RasctlAsync(0, "nodes", "release", "n01");
        await lab.RasctlAsync(0, "maintenance", "n02", "--end", "--by", "bob");
        await Lab.EventuallyAsync(async () =>
            (await lab.RasctlAsync(0, "nodes", "out")).ShouldContain("no node is out")
        );

        // Remove the master from the topology.
        var last = lab.Nodes[2];
        if (lab.Master != last)
        {
            await lab.RasctlAsync(0, "transfer", "--to", last.Name);
        }

        await ApplyAsync(lab, 2, TimingProfile.Calm.Tuning);
        await Lab.EventuallyAsync(async () => (await lab.StatusAsync(last)).Role.ShouldBe(Wire.V1.Role.Follower));
        await lab.StopAsync(last);
        await lab.SettleAsync();

        // Add it back, empty and with the first topology file. The new timing restarts every core.
        await ApplyAsync(lab, 3, null);
        Directory.Delete(last.DataPath, recursive: true);
        await lab.BootAllAsync();
        await lab.PanicAsync(lab.Followers[0], lab.Followers[1]);
    }

    private static async Task ApplyAsync(Lab lab, int nodeCount, Tuning? tuning)
    {
        var path = lab.PathOf("next.json");
        await lab.RasctlAsync(0, "topology", "get", "-o", path, "--force");
        await File.WriteAllTextAsync(
            path,
            TopologyFile.Write(FixtureTopology.Create("lab", nodeCount, lab.Fixture.GrpcOf, tuning))
        );
        await lab.RasctlAsync(0, "topology", "apply", path);
    }
}
