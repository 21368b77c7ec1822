using System.Runtime.Versioning;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>A real <c>rasd agent</c> with real servers.</summary>
[SupportedOSPlatform("linux")]
public sealed class AgentModeTests
{
    [Fact]
    public async Task AnAgent_JoinsAndReportsOnce_AndIsTheSameNodeWithoutItsDisk()
    {
        using var cluster = NewCluster(servers: 2, rails: 2);
        var files = await TlsFiles.StartAsync(cluster);
        using var logind = await StartLogindAsync(cluster);
        using var agent = new RealAgent(cluster, files);
        var token = await files.TokenAsync("site", "join");

        // A new token needs no restart.
        await File.WriteAllTextAsync(agent.TokenPath, token[..^8]);
        agent.LogOom(0);
        agent.Start(logind);
        await agent.SaidAsync("agent.join_refused");
        await agent.MeasuredAsync("joined 0");
        await ProbedAsync($"http://{agent.Addresses[0]}/livez", "200 ok");
        await ProbedAsync($"http://{agent.Addresses[0]}/readyz", "503 not ok");
        await File.WriteAllTextAsync(agent.TokenPath, token);
        await agent.SaidAsync("agent.joined");
        await agent.SaidAsync("boot.recorded");
        await agent.MeasuredAsync("servers_heard 2");
        await ProbedAsync($"http://{agent.Addresses[0]}/readyz", "200 ok");
        await ProbedAsync($"http://{cluster[1].Node.Dies[0].Grpc}/readyz", "200 ok");
        agent.Log.Count(line => line.Contains("agent.join_refused", StringComparison.Ordinal)).ShouldBe(1);
        var oom = (await cluster.SameOnAllAsync("the OOM", list => list.Count > 0)).ShouldHaveSingleItem();
        (oom.Kind, oom.VictimNodeName).ShouldBe((EventKind.OutOfMemory, "c1"));

        await agent.StopAsync();
        File.GetUnixFileMode(Path.Combine(agent.Data, "agent-join.json"))
            .ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await cluster.UntilAsync("the agent is down", async () =>
            (await files.RunAsync("nodes", "c1", "--json", "--credentials", files.Admin)).Contains(
                "agent_down",
                StringComparison.Ordinal
            )
        );
        (await cluster[1].IncidentsAsync()).ShouldHaveSingleItem();

        // Without its data directory it reads the same kernel log again.
        Directory.Delete(agent.Data, recursive: true);
        agent.Start(logind);
        await agent.SaidAsync("agent.joined");
        await cluster.UntilAsync("logind is locked", () => Task.FromResult(logind.Locks.Count == 2));
        await agent.MeasuredAsync("spooled_reports 0");
        logind.Announce("reboot");
        await agent.SaidAsync("acknowledged by the cluster");
        await agent.StopAsync();

        Directory.Delete(agent.Data, recursive: true);
        logind.Announce("reboot", starting: false);
        agent.NewBoot();
        agent.Start(logind);
        var all = await cluster.SameOnAllAsync("the reboot is over", list =>
            list.Any(one => one.CloseReason == CloseReason.Rebooted)
        );
        all.Select(one => one.Kind).ShouldBe([EventKind.OutOfMemory, EventKind.KernelReboot], ignoreOrder: true);
        var reboot = all.Single(one => one.Kind == EventKind.KernelReboot);
        reboot.Victim.ShouldBe(oom.Victim);
        await cluster.UntilAsync("the new boot is attached", async () =>
            await cluster[1].IncidentAsync(reboot.Id) is { Attachments.Count: > 0 }
        );

        // As a kubelet does it, without credentials.
        Task ProbedAsync(string url, string expected) => cluster.UntilAsync($"{url} answers {expected}", async () =>
            {
                using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
                using var answer = await http.GetAsync(url);
                return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}" == $"{expected}\n";
            });
    }

    [Fact]
    public async Task WithoutServers_AShutdownDoesNotWait_AndReportsAreDeliveredOnceAfterTheReboot()
    {
        using var cluster = NewCluster(servers: 1, rails: 1);
        var files = await TlsFiles.StartAsync(cluster);
        using var logind = await StartLogindAsync(cluster);
        using var agent = new RealAgent(cluster, files);
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        agent.Start(logind);
        await agent.SaidAsync("agent.joined");
        await cluster.UntilAsync("logind is locked", () => Task.FromResult(logind.Locks.Count == 1));
        cluster[1].Kill();
        agent.LogOom(0);
        await agent.MeasuredAsync("spooled_reports 1");
        await agent.StopAsync();

        // From here on the credential is enough.
        File.Delete(agent.TokenPath);
        agent.Start(logind);
        await agent.SaidAsync("agent.resumed");
        await cluster.UntilAsync("logind is locked again", () => Task.FromResult(logind.Locks.Count == 2));
        logind.Announce("reboot");
        await agent.SaidAsync("too many peers have shut down");
        await agent.MeasuredAsync("spooled_reports 2");
        await agent.StopAsync();

        logind.Announce("reboot", starting: false);
        agent.NewBoot();
        await cluster.StartAsync();
        agent.Start(logind);
        await agent.SaidAsync("agent.joined");
        await agent.MeasuredAsync("spooled_reports 0");
        var all = await cluster.SameOnAllAsync("both are recorded and over", list =>
            list.Count >= 2 && list.All(one => one.CloseReason != CloseReason.Unspecified)
        );
        all.Select(one => one.Kind).ShouldBe([EventKind.OutOfMemory, EventKind.KernelReboot], ignoreOrder: true);
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task TheDoctor_ChecksAnAgentThroughAnyServer_AndAStoppedOneIsUnknown()
    {
        using var cluster = NewCluster(servers: 2, rails: 1);
        foreach (var server in cluster.Nodes)
        {
            server.Options.AddRange(["--doctor-root", cluster.Folder]);
        }

        var files = await TlsFiles.StartAsync(cluster);
        using var logind = await StartLogindAsync(cluster);
        using var agent = new RealAgent(cluster, files);
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        var commandLine = $"{Directory.CreateDirectory($"{agent.Root}/proc").FullName}/cmdline";
        await File.WriteAllTextAsync(commandLine, "ro");
        agent.Start(logind);
        await agent.SaidAsync("agent.joined");
        await ShowsAsync("n1", @"c1: NOT READY[\s\S]*fail +KD01 .*\(c1\): no crashkernel=", "--cluster");

        await File.WriteAllTextAsync(commandLine, "crashkernel=256M");
        await ShowsAsync("n2", @"running as c1[\s\S]*ok +KD01 .*: crashkernel=256M", "--node", "c1", "--all");
        await ShowsAsync("n2", "c2: UNKNOWN.*has no node", "--node", "c2");

        await agent.StopAsync();
        await cluster.UntilAsync("n1 misses the agent", async () =>
            (await Rasctl.RunAsync(files.In("n1/topology.json"), "nodes", "c1", "--json")).Out.Contains(
                "agent_down",
                StringComparison.Ordinal
            )
        );
        await ShowsAsync(
            "n1",
            "does not hear its rasd\",\"agents\":{\"count\":1,\"hosts\":\"c1\"",
            "--cluster",
            "--json"
        );

        Task ShowsAsync(string server, string pattern, params string[] flags) =>
            new Wait(TimeSpan.FromMinutes(3), 500).EventuallyAsync(
                async () =>
                    (await Rasctl.RunAsync(files.In($"{server}/topology.json"), ["doctor", .. flags])).Out.ShouldMatch(
                        pattern
                    ),
                error => error is ShouldAssertException
            );
    }

    [Fact]
    public async Task BadOptions_AreAllNamed()
    {
        var (status, text) = await Rasd.RunAsync(
            "agent",
            "--check",
            "--server",
            "s1:99999",
            "--listen",
            "0.0.0.0",
            "--name",
            "a_b",
            "--ca",
            "/dev/null"
        );
        status.ShouldBe(2);
        text.Select(line => line.Split(' ')[1].TrimEnd(':'))
            .ShouldBe(["--server", "--token-file", "--name", "--listen", "--ca"]);
        (await Rasd.RunAsync("--verbose", "agent", "--check"))
            .Said.ShouldHaveSingleItem()
            .ShouldContain("--verbose comes before");
    }

    [Fact]
    public async Task Help_ListsTheAgent_AndItsOptions()
    {
        (await Rasd.RunAsync("--help")).Said.ShouldContain(line => line.Contains("rasd agent [options]"));
        (await Rasd.RunAsync("agent", "--help")).Said.ShouldContain(line => line.Contains("--token-file"));
    }

    [Fact]
    public async Task RasdWithoutTheAgentsProgram_SaysWhereItBelongs()
    {
        var folder = Directory.CreateTempSubdirectory();
        var bin = folder.CreateSubdirectory("bin").FullName;
        var files = File.Exists(Programs.Rasd + ".dll")
            ? Directory.GetFiles(Path.GetDirectoryName(Programs.Rasd)!)
            : [Programs.Rasd];

        // The shell copies: a child of this process could inherit a file that is open for writing.
        var result = await Processes.ProcessRunner.RunAsync(
            new("/bin/sh", ["-c", "cp \"$@\" \"$0\" && exec \"$0/rasd\" agent --check", bin, .. files]),
            TimeSpan.FromMinutes(1),
            TestContext.Current.CancellationToken
        );
        folder.Delete(recursive: true);

        result.ExitCode.ShouldBe(2);
        result.Error.ShouldContain(
            $"{folder.FullName}/libexec/clusterras/agent/rasd: No such file or directory; install"
        );
    }

    private static RealCluster NewCluster(int servers, int rails) =>
        new(servers, rails, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));

    private static async Task<FakeLogind> StartLogindAsync(RealCluster cluster)
    {
        var logind = new FakeLogind(cluster.Folder);
        await logind.StartBusAsync();
        await logind.StartServiceAsync();
        return logind;
    }
}
