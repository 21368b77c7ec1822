using ClusterRas.Fabric;

namespace ClusterRas.EtcdE2e;

/// <summary>etcd fails.</summary>
internal static class OutageScenarios
{
    public static async Task LeaderAsync(Lab lab)
    {
        await lab.StartAsync(4);
        var others = lab.Followers;
        lab.Etcd.Kill((await lab.Etcd.LeaderAsync()).Member);
        var took = await lab.PanicAsync(others[1], others[0]);
        Console.WriteLine($"     acked {took.TotalMilliseconds:0} ms after etcd's leader was killed");

        await lab.Etcd.StartAsync();
        var hung = lab.Etcd[(await lab.Etcd.LeaderAsync()).Member];
        hung.Signal(Posix.Freeze);
        await lab.PanicAsync(others[2], others[0]);
        hung.Signal(Posix.Continue);
    }

    public static async Task AwayAsync(Lab lab)
    {
        await lab.StartAsync(3);
        var witness = lab.Followers[0];
        lab.Etcd.KillAll();
        var ack = lab.PanicAsync(lab.Followers[1], witness);
        await Lab.EventuallyAsync(async () => (await lab.StatusAsync(lab.Master)).Master.HasNode.ShouldBeFalse());
        await Lab.EventuallyAsync(async () =>
        {
            var status = await lab.RasctlAsync(0, "status", "--node", witness.Name);
            status.ShouldContain($"{witness.Name} cannot use etcd");
            status.ShouldContain("Connection refused");
            status.ShouldContain("reports waiting for the master: 1");
        });
        (await lab.RasctlAsync(2, "health", "--json", "--node", witness.Name)).ShouldContain("etcd_unavailable");
        ack.IsCompleted.ShouldBeFalse();

        await lab.Etcd.StartAsync();
        await ack;
    }

    public static async Task UnknownOutcomeAsync(Lab lab)
    {
        // Long timeouts keep the master in place, so that it has to find out by itself.
        await lab.CreateAsync(3, TimingProfile.Calm.Tuning);
        await lab.Etcd.StartAsync();
        await lab.BootAllAsync();
        var (master, victim) = (lab.Master, lab.Followers[0]);
        var before = (await lab.StatusAsync(master)).Master;
        victim.Kill();
        await lab.DropAsync("output", $"oifname \"{master.Name}.0\" meta l4proto tcp");
        var ack = lab.ReportAsync(victim, master);
        await Lab.UntilAsync(() =>
            Lab.Incidents(lab.Followers[1]).ShouldContain(row => row.Kind == Protocol.EventKind.Panic)
        );
        ack.IsCompleted.ShouldBeFalse();

        // The connections that hold the answer and the watch event stay dead; new ones work.
        var sockets = await Lab.RunAsync(
            0,
            "ss",
            "-Htn",
            "state",
            "established",
            "dst",
            $"[{master.Node.Dies[0].Eid}]"
        );
        var ports = sockets
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(':')[^1].Trim());
        await lab.Fixture.RunToolAsync(
            $"flush chain bridge lab output\nadd rule bridge lab output oifname \"{master.Name}.0\" tcp dport {{ {string.Join(',', ports)} }} drop\n",
            "nft",
            "-f",
            "-"
        );
        await ack;
        (await lab.StatusAsync(master)).Master.ShouldBe(before);
        (await File.ReadAllLinesAsync(lab.PathOf("handled.log"))).ShouldHaveSingleItem();
        await lab.HealAsync();
    }

    public static async Task QuotaAsync(Lab lab)
    {
        await lab.StartAsync(3, null, "--quota-backend-bytes=1000000");
        var full = await Should.ThrowAsync<IOException>(async () =>
        {
            for (var count = 0; count < 200; count++)
            {
                await lab.Etcd.CtlAsync("put", "/other", new string('x', 120_000));
            }
        });
        full.Message.ShouldContain("space exceeded");
        await Lab.EventuallyAsync(async () =>
        {
            (await lab.RasctlAsync(2, "health", "--node", lab.Master.Name)).ShouldContain("quota is full");
            (await lab.RasctlAsync(2, "health", "--node", lab.Followers[0].Name)).ShouldContain("etcd_unavailable");
        });
        var ack = lab.PanicAsync(lab.Followers[1], lab.Followers[0]);
        await lab.ProblemAsync(lab.Master, "quota is full");
        await lab.ProblemAsync(lab.Followers[0], "quota is full");
        ack.IsCompleted.ShouldBeFalse();

        await lab.CompactEtcdAsync();
        await lab.Etcd.CtlAsync("defrag");
        await lab.Etcd.CtlAsync("alarm", "disarm");
        await ack;
    }
}
