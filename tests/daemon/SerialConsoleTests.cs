using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Daemon.Tests;

[Collection<Serial>]
public sealed class SerialConsoleTests
{
    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task WithTls_AnyNodeRelays_AndOnlyAConfirmedAdminCrashesANode()
    {
        using var conmand = new SimulatedConmand("n3");
        using var cluster = new RealCluster(3);
        cluster[2].Options.Add(conmand.Option);
        var files = await TlsFiles.StartAsync(cluster);
        await cluster.UntilAsync("n1 relays the output", async () =>
            (await RunAsync("console tail n3")).Out == "output of n3\n"
        );

        using var channel = GrpcChannel.ForAddress(
            $"https://{cluster[1].Node.Dies[0].Grpc}",
            new() { HttpHandler = files.Handler(null) }
        );
        var client = new SerialConsoles.SerialConsolesClient(channel);
        var asOperator = new Metadata { { "authorization", $"Bearer {await files.TokenAsync("olga", "operator")}" } };
        var crash = new SysRqRequest { NodeName = "n3", Key = "c" };
        Should
            .Throw<RpcException>(() => client.SendSysRq(crash, asOperator))
            .StatusCode.ShouldBe(StatusCode.InvalidArgument);
        Should
            .Throw<RpcException>(() => client.SendDestructiveSysRq(crash, asOperator))
            .StatusCode.ShouldBe(StatusCode.PermissionDenied);
        (await RunAsync("sysrq n3 C")).Error.ShouldContain("not a supported SysRq key");
        (await RunAsync("sysrq n2 h")).Error.ShouldContain("set conman or sol_consoles");
        (await RunAsync("kdump test n1 --yes")).Error.ShouldContain("cannot watch its own crash");
        conmand.KeysOf("n3").ShouldBeEmpty();

        (await client.SendSysRqAsync(new() { NodeName = "n3", Key = "7" }, asOperator)).Status.ShouldBe(
            SysRqStatus.Confirmed
        );
        (await RunAsync("sysrq n3 c --yes --by mallory")).Out.ShouldContain("Trigger a crash");
        conmand.KeysOf("n3").ShouldBe("7hc");
        var entry = (await cluster[1].Operator.ListActsAsync(new())).Acts.Single(one => one.Action == "sysrq");
        (entry.NodeName, entry.Detail, entry.By).ShouldBe(("n3", "c", "admin (mallory)"));

        Task<Rasctl> RunAsync(string command) =>
            Rasctl.RunAsync(
                cluster.TopologyPath,
                [.. command.Split(' '), "--node", "n1", "--credentials", files.Admin]
            );
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task HangPolicy_TakesOneNodeAtATimeAndOnlyOnce_ThroughAFailoverAndARestart()
    {
        using var first = new SimulatedConmand("n4");
        using var second = new SimulatedConmand("n5");
        using var cluster = new RealCluster(5, control: 3, tuning: new([new(Fabric.ClusterOption.SilentNodesMax, 2)]));
        (SimulatedConmand Conmand, RealNode Host, string Victim)[] racks =
        [
            (first, cluster[2], "n4"),
            (second, cluster[3], "n5"),
        ];
        Array.ForEach(racks, rack =>
            rack.Host.Options.AddRange([rack.Conmand.Option, "--hang-policy=crash", "--hang-delay=1s"])
        );
        await cluster.StartAsync();
        await cluster.UntilAsync("n1 is master, and attachments are enabled", async () =>
        {
            await Rasctl.RunAsync(cluster.TopologyPath, "transfer", "--to", "n1");
            return await cluster.MasterAsync() == cluster[1]
                && await cluster[1].StatusAsync() is { FeatureLevel.Level: >= 4 };
        });

        foreach (var rack in racks)
        {
            // As voters, they and the master would take the quorum with them.
            await cluster[1].Operator.DrainAsync(new() { NodeName = rack.Victim }, RealNode.Soon);
        }

        foreach (var rack in racks)
        {
            await cluster.UntilAsync($"the console of {rack.Victim} is vouched for", async () =>
                (await Rasctl.RunAsync(cluster.TopologyPath, "power", "vouch", rack.Victim, "console")).Status == 0
            );
        }

        cluster[4].Freeze();
        cluster[5].Freeze();
        await cluster.UntilAsync("the policy starts", () =>
            Task.FromResult(first.KeysOf("n4") + second.KeysOf("n5") != "")
        );
        var (winner, loser) = first.KeysOf("n4") != "" ? (racks[0], racks[1]) : (racks[1], racks[0]);
        cluster[1].Kill();
        await cluster.SaidAsync(winner.Host, "(crash the kernel) confirmed");
        var mark = winner.Host.LogMark;
        winner.Host.Kill();
        winner.Host.Start();
        await cluster.SaidAsync(winner.Host, "master.changed", mark);
        var master = await cluster.MasterAsync();
        loser.Conmand.KeysOf(loser.Victim).ShouldBeEmpty("the crashed node has not come back");

        var crashed = (
            await master.Operator.ListIncidentsAsync(
                new() { VictimNodeName = winner.Victim, State = IncidentState.Open }
            )
        ).Incidents.Single();
        await master.Operator.CloseIncidentAsync(new() { Id = crashed.Id });
        await cluster.UntilAsync("the next node's turn", () =>
            Task.FromResult(loser.Conmand.KeysOf(loser.Victim) != "")
        );
        loser.Host.Kill();
        loser.Host.Start();
        await cluster.SaidAsync(loser.Host, "interrupted by a restart");
        loser.Conmand.KeysOf(loser.Victim).ShouldBe(",,,");
        winner.Conmand.KeysOf(winner.Victim).ShouldBe(",,,7tm,,,hc");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task HangPolicy_ExaminesAnUnverifiedConsole_ButMarksItsOutputAndCrashesNothing()
    {
        using var conmand = new SimulatedConmand("n2");
        using var cluster = new RealCluster(3);
        cluster[1].Options.AddRange([conmand.Option, "--hang-policy=crash", "--hang-delay=1s"]);
        await cluster.StartAsync();
        await cluster.SaidAsync(cluster[1], "The console of n2 is unverified");

        cluster[2].Freeze();
        await cluster.SaidAsync(cluster[1], "no crash: the console is not verified");

        conmand.KeysOf("n2").ShouldBe(",,,7tm");
        var open = new ListIncidentsRequest { VictimNodeName = "n2", State = IncidentState.Open };
        var id = (await cluster[1].Operator.ListIncidentsAsync(open)).Incidents.Single().Id;
        conmand.Print("a line of some machine");
        await cluster.SaidAsync(cluster[1], "Last line (unverified console)");
        var shown = await Rasctl.RunAsync(cluster.TopologyPath, "events", "show", $"{id}", "--json", "--node", "n1");
        shown.Out.ShouldContain("confirmed (unverified console)");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task HangPolicy_LeavesMaintenanceAndAKilledAgentAlone()
    {
        using var conmand = new SimulatedConmand("n2");
        using var cluster = new RealCluster(3);
        cluster[1].Options.AddRange([conmand.Option, "--hang-policy=crash", "--hang-delay=1s"]);
        await cluster.StartAsync();
        (await Rasctl.RunAsync(cluster.TopologyPath, "maintenance", "n2", "--for", "1h")).Status.ShouldBe(0);

        cluster[2].Freeze();
        await cluster.SaidAsync(cluster[1], "not started: the node is in maintenance");
        cluster[2].Kill();
        await cluster.SaidAsync(cluster[1], "only rasd is down");
        conmand.KeysOf("n2").ShouldBeEmpty();
    }
}
