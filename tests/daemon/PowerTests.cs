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
    private readonly List<IDisposable> parts = [];
    private readonly RealCluster cluster = new(3, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
    private string[] credentials = [];

    public void Dispose()
    {
        parts.ForEach(part => part.Dispose());
        cluster.Dispose();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AnAgentsPowerLoss_GetsItsCause_AndOnlyACurrentReadingConfirmsIt()
    {
        // The agent has no SMBIOS UUID of its own, so only its marker can verify the BMC.
        var bmc = await StartBmcAsync("c1");
        UseBmcs(("c1", bmc));
        await bmc.LogAsync(SimulatedBmc.DimmError);
        StorePassword("mistyped");
        var files = await TlsFiles.StartAsync(cluster);
        credentials = ["--credentials", files.Admin];
        var address = IPEndPoint.Parse($"127.{cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1]}.1.200:{Ports.Next()}");
        var agent = await StartAgentAsync(files, address);
        await ShowsAsync("health --node n2", "Unable to establish");
        StorePassword(SimulatedBmc.Password);
        await cluster.SaidAsync(cluster[2], "The BMC of c1 is verified: a line that the node's kernel printed");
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
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task APanickedNode_IsCycledOnce_ButNotInMaintenanceQuarantineOrADryRun()
    {
        var (bmc, host) = (await StartBmcAsync("n3"), cluster[2]);
        UseBmcs(("n3", bmc));
        SetUuid(cluster[3], bmc);
        cluster[3].Options.AddRange(KernelLogOptions("n3"));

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
            "--hang-policy=collect",
            "--power-delay=1s",
            "--power-agent-options=power_wait=0",
            "--power-recovery=dry-run",
        ]);
        await cluster.StartAsync();
        await cluster.SaidAsync(host, "The BMC of n3 is verified: its system GUID is the node's SMBIOS UUID");
        await cluster.SaidAsync(host, "The console of n3 is verified: it carries the kernel's text and echoes typing");
        var mute = JsonNode.Parse(
            (await Rasctl.RunAsync(cluster.TopologyPath, "maintenance", "n3", "--for", "1h", "--json")).Out
        )!["id"];
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(3)));
        cluster[3].Freeze();
        parts.OfType<SimulatedSerialPort>().Single().Echoes = false;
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
            .Acts.Single(entry => entry.Action == "power")
            .NodeName.ShouldBe("n3");
        var calls = await File.ReadAllTextAsync(In("ipmitool.log"));
        calls.ShouldContain("chassis power off");
        (calls + string.Concat(host.Log())).ShouldNotContain(SimulatedBmc.Password);
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ACycle_WaitsForProofAndForAManualBoot_AndAnotherServerEndsItWithThePowerOn()
    {
        var (bmc, first, second) = (await StartBmcAsync("n3"), cluster[2], cluster[1]);
        parts.OfType<SimulatedSerialPort>().Single().Echoes = false;
        UseBmcs(("n3", bmc));
        first.Options.AddRange([
            "--hang-policy=collect",
            "--power-delay=1s",
            "--power-agent-options=power_wait=0",
            "--power-agent-options=power_timeout=1",
            "--power-recovery=on",
        ]);
        await cluster.StartAsync();
        await cluster.SaidAsync(first, "The BMC of n3 is unverified");
        await ShowsAsync("health --node n2", "rasctl power vouch n3 console");
        (await RunAsync("power status n3")).ShouldBe("n3: power on (unverified BMC)\nexit 0");
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(3)));
        cluster[3].Freeze();
        await ShowsAsync($"events show {await OpenIncidentAsync("n3")} --json --node n1", "on (unverified BMC)");
        await cluster.SaidAsync(first, $"not started: BMC 127.0.0.1:{bmc.Port} is not verified");
        await ShowsAsync("power vouch n3 bmc --why label --node n1", "exit 0");
        await cluster.SaidAsync(first, "not started: the console is not verified");

        // The BMC's clock is set back, so that this record is recent however slow the test is.
        await bmc.RunAsync("raw 0x0a 0x49 0 0 0 0x50");
        await bmc.LogAsync(SimulatedBmc.Boot);
        await bmc.RunAsync("raw 0x0a 0x49 0 0 0 0x40");
        await cluster.SaidAsync(first, "the delay starts again, because the BMC has logged a restart");
        bmc.Switches.ShouldBeEmpty();

        await File.WriteAllTextAsync(In($"bmc-n3/{SimulatedBmc.StuckFile}"), "");
        await ShowsAsync("power vouch n3 console --node n1", "exit 0");
        await cluster.SaidAsync(first, "the node may be left off");
        await ShowsAsync("health --node n1", "CRITICAL: a power cycle of n3 has not ended with the power on");
        first.Kill();
        second.Kill();
        second.Options.AddRange(first.Options);
        first.Options.Clear();
        File.Delete(In($"bmc-n3/{SimulatedBmc.StuckFile}"));
        await cluster.StartAsync(first, second);

        await cluster.SaidAsync(second, "switching it on took another attempt");
        bmc.Switches.ShouldBe("01");
        var entries = (await second.Operator.ListActsAsync(new())).Acts;
        entries.Count(entry => entry.Action == "vouch").ShouldBe(2);
        entries.ShouldContain(entry => entry.Action == "vouch" && entry.NodeName == "n3" && entry.Why == "label");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task SwappedBmcs_AreNamedAndUnused_UntilTheyProveRight()
    {
        var (one, three) = (await StartBmcAsync("n1"), await StartBmcAsync("n3", logSize: 2));
        SetUuid(cluster[1], one);
        SetUuid(cluster[3], three);
        UseBmcs(("n1", three), ("n3", one));
        cluster[2].Options.AddRange(["--doctor-root", Directory.CreateDirectory(In("root")).FullName]);
        await cluster.StartAsync();
        await ShowsAsync("health --node n2", "n2 has the wrong BMC for n[1,3]");

        // The finding outlasts the process that made it, and the node's boot.
        cluster[2].Kill();
        cluster[3].Kill();
        cluster[3].NewBoot();
        await cluster.StartAsync(cluster[2], cluster[3]);
        await ShowsAsync("doctor --node n2 --json", "n2 has the wrong BMC for n[1,3]");
        await one.RunAsync("chassis power off");
        (await RunAsync("power is-off n3")).ShouldEndWith("so it belongs to another machine\nexit 1");
        await one.RunAsync("chassis power on");
        (await RunAsync("sysrq n3 h")).ShouldContain("nothing was sent");
        (await RunAsync("power vouch n3 bmc")).ShouldContain("another machine; correct sol_consoles");

        UseBmcs(("n1", one), ("n3", three));
        await cluster.SaidAsync(cluster[2], "The BMC of n3 is verified");
        (await RunAsync("power status n3")).ShouldBe("n3: power on\nexit 0");

        // The node survives a fatal record, and a second one fills its log.
        await three.LogAsync(SimulatedBmc.DimmError);
        await three.LogAsync(SimulatedBmc.AcLost);
        UseBmcs(("n3", three), ("n1", one));
        await ShowsAsync("health --node n2", "n2 found the BMC's event log full on n3");
        await ShowsAsync("nodes conditions --json", "Uncorrectable ECC");
    }

    /// <summary>Gives the node the BMC's GUID as its SMBIOS UUID.</summary>
    private static void SetUuid(RealNode node, SimulatedBmc bmc) =>
        node.Around = [
            "unshare",
            "-Urm",
            "sh",
            "-ec",
            "mount -t tmpfs none /sys/class; mkdir -p /sys/class/dmi/id; echo $0 >/sys/class/dmi/id/product_uuid; exec \"$@\"",
            bmc.Uuid,
        ];

    private string[] KernelLogOptions(string node) => ["--sources=kmsg", $"--kmsg-file={In($"{node}.kmsg")}"];

    private string In(string name) => Path.Combine(cluster.Folder, name);

    private void StorePassword(string password) => File.WriteAllText(In("pswd"), $"\uFEFF.* : ops : {password}\r\n");

    /// <summary>Only n2 knows the BMCs.</summary>
    private void UseBmcs(params (string Node, SimulatedBmc Bmc)[] inventory)
    {
        if (!File.Exists(In("sol.conf")))
        {
            StorePassword(SimulatedBmc.Password);
            cluster[2].Options.AddRange([$"--sol-consoles={In("sol.conf")}", $"--sol-passwords={In("pswd")}"]);
        }

        File.WriteAllText(In("sol.new"), string.Concat(inventory.Select(one => one.Bmc.ConsoleLine(one.Node))));
        File.Move(In("sol.new"), In("sol.conf"), overwrite: true);
    }

    private async Task<SimulatedBmc> StartBmcAsync(string node, int logSize = 1000)
    {
        string[] tools = ["/usr/bin/ipmitool", "/usr/bin/ipmi_sim", "/usr/sbin/fence_ipmilan"];
        Assert.SkipUnless(tools.All(File.Exists), "apt-get install ipmitool openipmi fence-agents");
        var serial = new SimulatedSerialPort(In($"{node}.kmsg"));
        var bmc = new SimulatedBmc(In($"bmc-{node}"), "127.0.0.1", Ports.Next())
        {
            Uuid = $"{Guid.NewGuid()}",
            LogSize = logSize,
        };
        parts.AddRange(new ChildProcess(bmc.Prepare(serial.Port)), serial);
        await new Wait(RealCluster.Patience).EventuallyAsync(() => bmc.RunAsync("chassis power status"), _ => true);
        return bmc;
    }

    private async Task<ChildProcess> StartAgentAsync(TlsFiles files, IPEndPoint address)
    {
        await File.WriteAllTextAsync(In("token"), await files.TokenAsync("site", "join"));
        Rasd.NewBootId(In("boot"));
        var server = cluster[1].Node.Dies[0].Grpc;
        var agent = Rasd.Start(
            [
                "agent",
                "--name=c1",
                $"--server={server}",
                $"--ca={files.In("ca/ca.crt")}",
                $"--token-file={In("token")}",
                $"--data={In("c1")}",
                $"--boot-id-file={In("boot")}",
                $"--listen={address}",
                .. KernelLogOptions("c1"),
            ],
            new()
        );
        parts.Add(agent);
        return agent;
    }

    private async Task<ulong> OpenIncidentAsync(string node) =>
        (
            await cluster.UntilAsync($"{node} has an open incident", async () =>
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
