using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.Tests.Consoles;

namespace ClusterRas.Evidence.Tests.Bmc;

public sealed class BmcAccessTests : IDisposable
{
    private const string Redfish = "/usr/sbin/fence_redfish";

    private readonly string folder = Directory.CreateTempSubdirectory("bmc").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Secrets_StayOffCommandLinesAndErrors()
    {
        var bmc = Target(Line("n1", "127.0.0.1", "P:0x68756e74,K:kgkey"));
        var command = SolSession.Command(bmc);

        string.Join(' ', command.Arguments)
            .ShouldEndWith("sh -I lanplus -E -H 127.0.0.1 -p 623 -U ops -K sol activate");
        command.Environment.ShouldBe([("IPMITOOL_PASSWORD", "hunt"), ("IPMI_KGKEY", "kgkey")]);
        bmc.Failure("agent", new() { ExitCode = 1, Error = "bad hunt or kgkey\n" })
            .Message.ShouldBe("BMC 127.0.0.1:623: agent: bad *** or ***");
    }

    [Fact]
    public async Task TheInventorysPrivilegeLevel_ReachesTheConsoleAndTheFenceAgent()
    {
        var (bmc, program) = (Target(Line("n1", "127.0.0.1", "P:x,L:op")), $"{folder}/fence_ipmilan");
        await Processes.ProcessRunner.RunAsync(
            new("/bin/sh", ["-c", "cat >$0; chmod +x $0", program]) { Input = "#!/bin/sh\ncat >$0.input\n" },
            TimeSpan.FromMinutes(1),
            Stop
        );

        await new PowerAgent(program, [], folder).SwitchOnAsync(bmc, Stop);

        (await File.ReadAllLinesAsync($"{program}.input", Stop)).ShouldContain("privlvl=operator");
        string.Join(' ', SolSession.Command(bmc).Arguments).ShouldEndWith("-L OPERATOR sol activate");
    }

    [Fact]
    public void ABmcOfTwoNodes_IsRefused() =>
        Should
            .Throw<IOException>(() => Target(Line("n1", "127.0.0.1") + Line("n2", "127.0.0.1:623")))
            .Message.ShouldContain("have the same BMC");

    [Fact]
    public async Task FenceRedfish_Cycles_AndALostOnIsAFailure()
    {
        Assert.SkipUnless(File.Exists(Redfish), "apt-get install fence-agents python3-requests");
        using var service = new RedfishStandIn();
        var bmc = Target(Line("n1", service.Address, "P:a=b $c"));
        var agent = new PowerAgent(Redfish, ["ssl_insecure=1", "power_timeout=1"], folder);

        (
            await Should.ThrowAsync<IOException>(() => new PowerAgent(Redfish, [], folder).IsOnAsync(bmc, Stop))
        ).Message.ShouldContain("CERTIFICATE_VERIFY_FAILED");
        await agent.CycleAsync(bmc, Stop);
        service.Resets.ShouldBe(["ForceOff", "On"]);
        service.Login.ShouldBe("ops:a=b $c");

        service.StaysOff = true;
        await Should.ThrowAsync<IOException>(() => agent.SwitchOnAsync(bmc, Stop));
        (await agent.StatusAsync(bmc, Stop)).ShouldBeFalse();
    }

    [Fact]
    public async Task AThousandSilentNodesWithHungBmcs_TakeSixteenProcesses()
    {
        // A stand-in for the agent, which contacts nothing.
        var (program, conf) = ($"{folder}/fence_redfish", $"{folder}/sol.conf");
        await Processes.ProcessRunner.RunAsync(
            new("/bin/sh", ["-c", "cat >$0; chmod +x $0", program])
            {
                Input = "#!/bin/sh\n: >$0.$$.started\nexec sleep 600\n",
            },
            TimeSpan.FromMinutes(1),
            Stop
        );
        var cluster = new FixedCluster([.. Enumerable.Range(1, 1000).Select(number => SysRqTests.Silent(number))]);
        await File.WriteAllLinesAsync(
            conf,
            cluster.Nodes.Select(node => Line(node.Name, $"{node.Name}.invalid")),
            Stop
        );
        var agent = new PowerAgent(program, [], folder);
        var monitor = new BmcMonitor(cluster, new([conf], ""), agent, readsLogs: false, testsAgent: false);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        end.CancelAfter(TimeSpan.FromMinutes(2));
        var loops = Task.WhenAny(
            monitor.RunAsync(_ => { }, end.Token),
            new BmcCollector(cluster, monitor, agent).RunAsync(end.Token)
        );

        await UntilAsync(() => Started() >= 16);
        var reads = cluster.Reads;
        await UntilAsync(() => cluster.Reads >= reads + 4);
        var seen = (Started(), loops.IsCompleted);
        await end.CancelAsync();
        seen.ShouldBe((16, false));

        int Started() => Directory.GetFiles(folder, "*.started").Length;

        async Task UntilAsync(Func<bool> condition)
        {
            while (!condition())
            {
                await Task.Delay(50, end.Token);
            }
        }
    }

    private static string Line(string node, string bmc, string secrets = "P:secret") =>
        $"CONSOLE name=\"{node}\" dev=\"ipmi:{bmc}\" ipmiopts=\"U:ops,{secrets}\"\n";

    private static BmcTarget Target(string conf) =>
        new BmcInventory(["sol.conf"], "", _ => conf).Get(new(new(1), "n1", null, []));
}
