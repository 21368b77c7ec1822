using System.Runtime.Versioning;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>A site loses all three servers, and is restored at other addresses with the commands of the manual.</summary>
[SupportedOSPlatform("linux")]
public sealed class SiteRestoreTests
{
    // Slurm with the one node c1. It records every update, and removes the quotes around a reason as scontrol does.
    private const string Scontrol = """
        #!/bin/sh
        cd "$(dirname "$0")"
        if [ "$1" = update ]; then
            echo "$3" >>updates
            if [ "$3" = State=DRAIN ]; then printf '   State=IDLE+DRAIN\n   %s [root@1]\n' "$(printf %s "$4" | tr -d '"')"; else echo '   State=IDLE'; fi >next
            mv next state
        else
            echo NodeName=c1
            cat state
        fi
        """;

    private static readonly string[] Scheduler = ["--scheduler", "slurm"];

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AllServersAreLost_TheManualRestoresEverything_AndNoNodeIsReleased()
    {
        var port = Ports.Next();
        using var lost = new RealCluster(3, tuning: new([new(ClusterOption.AgentPort, port)]));
        using var next = new RealCluster(
            3,
            tuning: new([new(ClusterOption.AgentPort, port), new(ClusterOption.ClosedIncidentsMax, 500)])
        );
        var slurm = await CreateSlurmAsync(lost);
        var files = await TlsFiles.InitAsync(lost);
        await StartAsync(lost);
        using var logind = new FakeLogind(lost.Folder);
        await logind.StartBusAsync();
        await logind.StartServiceAsync();
        using var agent = new RealAgent(lost, files);
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        agent.LogOom(0);
        agent.Start(logind);
        var oom = (await lost.SameOnAllAsync("the OOM", list => list.Count > 0)).ShouldHaveSingleItem();
        var log = Path.Combine(Programs.Root, "tests/evidence/Data/KernelLogs/oops-6.1.txt");
        await AdminAsync(lost, "events", "attach", $"{oom.Id}", log);
        await AdminAsync(lost, "nodes", "quarantine", "c1", "--why", "bad DIMM");
        await lost.UntilAsync("c1 is drained", () => Task.FromResult(Updates().Length > 0));
        var before = await lost.SameOnAllAsync("the quarantine", list => list.Count > 1);
        await AdminAsync(lost, "ledger", "backup", Path.Combine(next.Folder, "n1.db"), "--node", "n2");
        agent.LogKernel(1, "INFO: task fio:4242 blocked for more than 120 seconds.");
        await lost.SameOnAllAsync("a condition that the backup lacks", list => list.Count > before.Count);
        lost.Nodes.ToList().ForEach(node => node.Kill());
        await agent.StopAsync();

        // The new servers bootstrap a cluster. The agent joins it, and its log passes the number in Slurm's reason.
        (await Rasctl.RunAsync(next.TopologyPath, "pki", "rotate", "--ca", files.In("ca"))).Status.ShouldBe(0);
        await StartAsync(next);
        agent.ClearKernelLog();
        agent.Start(logind, "--server", next[1].Node.Dies[0].Grpc.ToString());
        await agent.SaidAsync("agent.joined");
        while ((await next[1].StatusAsync())!.CommitIndex <= before.Max(incident => incident.Id))
        {
            await next[1]
                .Operator.DrillAsync(new() { VictimNodeName = "n1", Kind = EventKind.MemoryFault }, RealNode.Soon);
        }

        await UntilShownAsync("which is not in this server's log", "scheduler", "status");
        var processes = next.Nodes.Select(node => node.ProcessId).ToList();

        var output = await RunManualAsync(next, files);

        output.ShouldContain("quarantined: c1");
        output.ShouldContain("The backup is restored on every server");
        output.ShouldMatch(@"(?m)^c1 +critical +quarantine .*bad DIMM");
        next.Nodes.Select(node => node.ProcessId).ShouldBe(processes);
        foreach (var node in next.Nodes)
        {
            var incidents = (await node.IncidentsAsync()).ShouldNotBeNull();
            before.Select(Identity).ShouldBeSubsetOf(incidents.Select(Identity).ToList());
            (await AdminAsync(next, "events", "cat", $"{oom.Id}", "kernel-log", "--node", node.Name)).ShouldContain(
                "Call Trace"
            );
        }

        var audit = await AdminAsync(next, "audit");
        audit.ShouldContain("bad DIMM");
        audit.ShouldContain("restored a backup");

        // The running agent changes clusters by itself, and the controller acts again once an operator lets it.
        agent.LogOom(2);
        await next.SameOnAllAsync("the next OOM", list =>
            list.Count(one => one.Kind == oom.Kind && one.Victim == oom.Victim) == 2
        );
        await UntilShownAsync("hung-task", "nodes", "conditions");
        await UntilShownAsync("run by", "scheduler", "status");
        Updates().ShouldBe(["State=DRAIN"]);
        await AdminAsync(next, "nodes", "release", "c1", "--why", "repaired");
        await next.UntilAsync("c1 is released", () => Task.FromResult(Updates() is [_, "State=UNDRAIN"]));

        string[] Updates() => File.ReadAllLines(Path.Combine(slurm, "updates"));

        static (ulong, EventKind, string) Identity(Incident incident) =>
            (incident.Id, incident.Kind, incident.VictimNodeName);

        Task StartAsync(RealCluster cluster)
        {
            foreach (var node in cluster.Nodes)
            {
                files.Enable(node);
                node.Options.AddRange(Scheduler);
                node.Around = ["/usr/bin/env", $"PATH={slurm}:{Environment.GetEnvironmentVariable("PATH")}"];
            }

            return cluster.StartAsync();
        }

        async Task<string> AdminAsync(RealCluster cluster, params string[] arguments)
        {
            var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. arguments, "--credentials", files.Admin]);
            run.Status.ShouldBe(0, run.Error);
            return run.Out;
        }

        Task UntilShownAsync(string text, params string[] arguments) =>
            next.UntilAsync($"rasctl shows \"{text}\"", async () =>
                (await Rasctl.RunAsync(next.TopologyPath, [.. arguments, "--credentials", files.Admin])).Out.Contains(
                    text,
                    StringComparison.Ordinal
                )
            );
    }

    /// <returns>The directory that has its programs.</returns>
    private static async Task<string> CreateSlurmAsync(RealCluster cluster)
    {
        var folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, "slurm")).FullName;

        // The shell writes it: a child of this process could inherit a file that is open for writing.
        const string Install =
            """cd "$0" && install /dev/stdin scontrol && ln -s /bin/true squeue && echo '   State=IDLE' >state && touch updates""";
        var run = await Command.RunAsync(["/bin/sh", "-c", Install, folder], input: Scontrol);
        run.ExitCode.ShouldBe(0, run.Summary);
        return folder;
    }

    private static async Task<string> RunManualAsync(RealCluster cluster, TlsFiles files)
    {
        var page = TutorialTests.Page("guides/operating.md");
        var section = page[page.IndexOf("### Restore", StringComparison.Ordinal)..].Split("\n## ")[0];
        const string Prelude = """
            cd "$1"
            program=$2 credentials=$3
            rasctl() { "$program" "$@" --topology topology.json --credentials "$credentials"; }

            """;
        var script = Prelude + string.Concat(TutorialTests.Blocks(section, "sh"));
        var run = await Command.RunAsync(
            ["bash", "-euc", script, "manual", cluster.Folder, Path.GetFullPath(Programs.Rasctl), files.Admin],
            limit: 2 * RealCluster.Patience
        );
        run.ExitCode.ShouldBe(0, run.Output + run.Error);
        TestContext.Current.TestOutputHelper?.WriteLine(run.Output);
        return run.Output;
    }
}
