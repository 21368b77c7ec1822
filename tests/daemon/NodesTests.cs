using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

public sealed class NodesTests : IDisposable
{
    private readonly RealCluster cluster = new(1, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
    private TlsFiles files = null!;

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Agents_AreListed_Labelled_Muted_Drilled_AndRemoved_ByRange()
    {
        files = await TlsFiles.StartAsync(cluster);
        var (token, network) = (
            await files.TokenAsync("site", "join"),
            cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1]
        );
        foreach (var number in (int[])[10, 8, 9])
        {
            await new AgentCaller(cluster, files, $"cn{number}", $"127.{network}.9.{number}").JoinAsync(token);
        }

        await SaysAsync("nodes label cn[8-9],n1 rack=r1", 0, "changed the labels of 3 nodes: cn[8-9],n1");
        await SaysAsync("nodes --label rack=r1 --role agent --hostlist", 0, "cn[8-9]");
        await SaysAsync("maintenance cn[8-10] --for 1h --why fans", 0, "muted cn[8-10] (maintenance)");
        await SaysAsync("nodes cm8", 1, "no server or agent \"cm8\"", "did you mean \"cn8\"?");
        await SaysAsync("nodes --label rack=r9 --hostlist", 1, "no node has the label \"rack=r9\"");
        await SaysAsync("nodes conditions --type gpu-faild", 1, "did you mean \"gpu-failed\"?");

        // A colleague ends only his own window, and then the administrator ends part of hers.
        var bob = Directory.CreateDirectory(files.In("bob")).FullName;
        File.Copy(files.In("ca/ca.crt"), Path.Combine(bob, "ca.crt"));
        await File.WriteAllTextAsync(Path.Combine(bob, "token"), await files.TokenAsync("bob", "operator"));
        await SaysAsync($"maintenance cn10 --for 10m --credentials {bob}", 0, "this overlaps cn[8-10] (maintenance)");
        await SaysAsync($"maintenance cn10 --for 10m --credentials {bob}", 0, "it is still one window");
        await SaysAsync($"maintenance cn10 --end --credentials {bob}", 0, "by bob\nnot ended: cn[8-10] (maintenance)");
        await SaysAsync($"maintenance cn10 --end --credentials {bob}", 1, "bob has no maintenance there");
        await SaysAsync("maintenance cn10 --end", 0, "by admin: fans\nstill muted: cn[8-9] (");
        await SaysAsync("maintenance cn10 --end", 1, "no maintenance covers cn10");
        await SaysAsync("nodes show cn9", 0, "agent cn9", "cn[8-9] (maintenance) until", "rack=r1");
        await SaysAsync("drill panic cn[9-10]", 0, "panic of cn9 (drill)", "panic of cn10 (drill)");
        await SaysAsync("drain cn8", 1, "cn8 is an agent");
        var server = cluster[1].Operator;

        // What an older rasctl sends for an empty host list.
        var everything = new MuteRequest { Mute = new() { Maintenance = true } };
        var refused = await Should.ThrowAsync<Grpc.Core.RpcException>(
            server.MuteAsync(everything, RealNode.Soon).ResponseAsync
        );
        refused.Status.Detail.ShouldContain("the host list is empty");
        var rest = (await server.ListMutesAsync(new(), RealNode.Soon)).Mutes.ShouldHaveSingleItem();
        (rest.By, rest.Why).ShouldBe(("admin", "fans"));
        var incidents = await server.ListIncidentsAsync(new() { VictimNodeName = "cn[1-9]" }, RealNode.Soon);
        incidents.Incidents.ShouldHaveSingleItem().VictimNodeName.ShouldBe("cn9");

        // They send no heartbeats, and their hosts refuse the server's probe.
        await cluster.UntilAsync("all agents are down", async () =>
            (await cluster[1].StatusAsync())?.Agents.States is [{ State: NodeState.AgentDown, Count: 3 }]
        );
        await SaysAsync(
            "health",
            1,
            "WARNING: 3 agents stopped or unable to connect: cn[8-10]",
            "muted: cn[8-9] (maintenance)"
        );
        await SaysAsync("nodes remove cn[9-10]", 0, "removed 2 nodes: cn[9-10]");
        await SaysAsync("nodes remove cn9", 1, "it has been removed");
        await SaysAsync("nodes", 0, "cn8   agent   agent_down", " maintenance\n", "2 nodes: 1 up, 1 agent_down");
        await SaysAsync("audit", 0, "cn[9-10]", "maintenance of cn[8-10] for", "cn[8-9],n1: set rack=r1");
        await cluster.SaidAsync(cluster[1], "Agent cn8 is registered");
        await cluster.SaidAsync(cluster[1], "removed the agents cn[9-10]");
    }

    [Fact]
    public async Task MaintenanceEnd_ForTwoNodesOfOneWindowAtOnce_EndsBoth_AndStartsNoWindow()
    {
        files = await TlsFiles.StartAsync(cluster);
        await SaysAsync("nodes add cn[1-4]", 0);
        await SaysAsync("maintenance cn[1-4] --for 1h", 0);
        var server = cluster[1].Operator;
        var window = (await server.ListMutesAsync(new(), RealNode.Soon)).Mutes.ShouldHaveSingleItem();

        await Task.WhenAll(
            SaysAsync("maintenance cn1 --end", 0, "ended the maintenance of cn1,"),
            SaysAsync("maintenance cn2 --end", 0, "ended the maintenance of cn2,")
        );

        var rest = (await server.ListMutesAsync(new(), RealNode.Soon)).Mutes.ShouldHaveSingleItem();
        (rest.Id, rest.NodeName).ShouldBe((window.Id, "cn[3-4]"));
        var entries = (await server.ListActsAsync(new(), RealNode.Soon)).Acts.Where(entry =>
            entry.LogIndex > window.Id
        );
        entries.Select(entry => $"{entry.Kind} {entry.NodeName}").Order().ShouldBe(["Unmute cn1", "Unmute cn2"]);
        await SaysAsync("audit --search cn1", 0, $"maintenance {window.Id} for cn1", "maintenance of cn[1-4]");
    }

    private async Task SaysAsync(string line, int exitCode, params string[] texts)
    {
        string[] login = line.Contains("--credentials", StringComparison.Ordinal) ? [] : ["--credentials", files.Admin];
        var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. line.Split(' '), .. login, "--timeout=60s"]);
        var output = run.Out + run.Error;
        run.Status.ShouldBe(exitCode, output);
        Array.ForEach(texts, text => output.ShouldContain(text, customMessage: output));
    }
}
