using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>Real daemons, ipmitool and fence_ipmilan against ipmi_sim. A stopped process stands in for a dead machine.</summary>
[SupportedOSPlatform("linux")]
public sealed class PowerTests : IDisposable
{
    private readonly List<ChildProcess> processes = [];
    private readonly RealCluster cluster = new(3, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
    private string[] credentials = [];

    public void Dispose()
    {
        processes.ForEach(process => process.Dispose());
        cluster.Dispose();
    }

    [Fact]
    public async Task AnAgentsPowerLoss_GetsItsCause_AndOnlyACurrentReadingConfirmsIt()
    {
        var bmc = await StartBmcAsync("c1");
        await bmc.LogAsync(SimulatedBmc.DimmError);
        StorePassword("mistyped");
        var files = await TlsFiles.StartAsync(cluster);
        credentials = ["--credentials", files.Admin];
        var address = IPEndPoint.Parse($"127.{cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1]}.1.200:{Ports.Next()}");
        var agent = await StartAgentAsync(files, address);
        await ShowsAsync("health --node n2", "Unable to establish");
        StorePassword(SimulatedBmc.Password);
        await cluster.SaidAsync(cluster[2], "Working BMCs: 1");
        (await RunAsync("power status c1")).ShouldBe("c1: power on\nexit 0");
        (await RunAsync("power is-off n3")).ShouldEndWith("set sol_consoles on a node that reaches it\nexit 1");

        await bmc.RunAsync("chassis power off");
        await ShowsAsync("power is-off c1", "sending heartbeats\nexit 1");

        // The BMC's clock jumps to 2012.
        await bmc.RunAsync("raw 0x0a 0x49 0 0 0 0x50");
        await bmc.LogAsync(SimulatedBmc.AcLost);
        agent.Signal(Posix.Kill);
        await agent.Exited;
        await ShowsAsync("power is-off c1", "a kernel answers at the node's address\nexit 1");

        // The first probe fills this backlog, and the later ones get no answer.
        using var dead = new TcpListener(address);
        dead.Start(backlog: 0);
        await ShowsAsync($"events show {await OpenIncidentAsync("c1")} --json", "\"cause\":\"Power loss: Power Supply");
        await ShowsAsync("power is-off c1 --node n1", "c1: power off\nexit 0");
        await bmc.RunAsync("chassis power on");
        (await RunAsync("power is-off c1")).ShouldEndWith("the power is on\nexit 1");
    }

    [Fact]
    public async Task APanickedNode_IsCycledOnce_ButNotInMaintenanceQuarantineOrADryRun()
    {
        using var conmand = new SimulatedConmand("n3");
        var (bmc, host) = (await StartBmcAsync("n3"), cluster[2]);

        // Records the command lines that ipmitool gets.
        await Command.OutputOfAsync(
            "sh",
            "-c",
            """echo "$1" >"$0"; chmod +x "$0" """,
            In("ipmitool"),
            "#!/bin/sh\necho \"$*\" >>\"$0.log\"\nexec /usr/bin/ipmitool \"$@\""
        );
        host.Around = ["env", $"PATH={cluster.Folder}:/usr/sbin:/usr/bin:/bin"];
        host.Options.AddRange([
            conmand.Option,
            "--hang-policy=collect",
            "--power-delay=1s",
            "--power-agent-options=power_wait=0",
            "--power-recovery=dry-run",
        ]);
        await cluster.StartAsync();
        var mute = JsonNode.Parse(
            (await Rasctl.RunAsync(cluster.TopologyPath, "maintenance", "n3", "--for", "1h", "--json")).Out
        )!["id"];
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(3)));
        cluster[3].Freeze();
        await cluster.SaidAsync(host, "not started: the node is in maintenance");
        await ShowsAsync("nodes quarantine n3 --why test --node n1", "exit 0");
        await ShowsAsync($"mute end {mute} --node n1", "exit 0");
        await cluster.SaidAsync(host, "not started: the node is quarantined");
        await ShowsAsync("nodes release n3 --why test --node n1", "exit 0");
        await cluster.SaidAsync(host, "dry run: would power cycle");
        bmc.Switches.ShouldBeEmpty();

        host.Options[^1] = "--power-recovery=on";
        foreach (var decision in new[] { "power cycled the node", "has had its one power cycle" })
        {
            host.Kill();
            host.Start();
            await cluster.SaidAsync(host, decision);
            bmc.Switches.ShouldBe("01");
        }

        (await cluster[1].Operator.ListActsAsync(new()))
            .Acts.Single(act => act.Action == "power")
            .NodeName.ShouldBe("n3");
        var calls = await File.ReadAllTextAsync(In("ipmitool.log"));
        calls.ShouldContain("chassis power off");
        (calls + string.Concat(host.Log())).ShouldNotContain(SimulatedBmc.Password);
    }

    private string In(string name) => Path.Combine(cluster.Folder, name);

    private void StorePassword(string password) => File.WriteAllText(In("pswd"), $"\uFEFF.* : ops : {password}\r\n");

    /// <summary>Only n2 knows the BMC.</summary>
    private async Task<SimulatedBmc> StartBmcAsync(string node)
    {
        string[] tools = ["/usr/bin/ipmitool", "/usr/bin/ipmi_sim", "/usr/sbin/fence_ipmilan"];
        Assert.SkipUnless(tools.All(File.Exists), "apt-get install ipmitool openipmi fence-agents");
        var bmc = new SimulatedBmc(In("bmc"), "127.0.0.1", Ports.Next());
        processes.Add(new(bmc.Prepare()));
        await new Wait(RealCluster.Patience).EventuallyAsync(() => bmc.RunAsync("chassis power status"), _ => true);
        await File.WriteAllTextAsync(In("sol.conf"), bmc.ConsoleLine(node));
        StorePassword(SimulatedBmc.Password);
        cluster[2].Options.AddRange([$"--sol-consoles={In("sol.conf")}", $"--sol-passwords={In("pswd")}"]);
        return bmc;
    }

    private async Task<ChildProcess> StartAgentAsync(TlsFiles files, IPEndPoint address)
    {
        await File.WriteAllTextAsync(In("token"), await files.TokenAsync("site", "join"));
        Rasd.NewBootId(In("boot"));
        var server = cluster[1].Node.Dies[0].Grpc;
        processes.Add(
            Rasd.Start(
                [
                    "agent",
                    "--name=c1",
                    $"--server={server}",
                    $"--ca={files.In("ca/ca.crt")}",
                    $"--token-file={In("token")}",
                    $"--data={In("c1")}",
                    $"--boot-id-file={In("boot")}",
                    $"--listen={address}",
                    "--sources",
                    "",
                ],
                new()
            )
        );
        return processes[^1];
    }

    private async Task<ulong> OpenIncidentAsync(string node) =>
        (
            await cluster.UntilAsync(
                $"{node} has an open incident",
                async () =>
                    (
                        await cluster[1]
                            .Operator.ListIncidentsAsync(new() { VictimNodeName = node, State = IncidentState.Open })
                    ).Incidents.FirstOrDefault()
            )
        ).Id;

    private async Task<string> RunAsync(string command)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. command.Split(' '), .. credentials]);
        return $"{run.Out}{run.Error}exit {run.Status}";
    }

    private Task ShowsAsync(string command, string text) =>
        new Wait(RealCluster.Patience, IntervalMs: 500).EventuallyAsync(
            async () =>
            {
                var output = await RunAsync(command);
                output.Contains(text, StringComparison.Ordinal).ShouldBeTrue($"{command}: {output}");
            },
            error => error is ShouldAssertException
        );
}
