using System.Text.Json;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>The sources of conditions in a real agent, with a synthetic kernel log. <c>./x e2e health</c> covers members.</summary>
public sealed class ConditionSourceTests
{
    [Fact]
    public async Task AnAgentsConditions_SurviveARestart_AndEndByOperatorRemovedCheckAndReboot()
    {
        using var cluster = new RealCluster(1, 1, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
        var files = await TlsFiles.StartAsync(cluster);
        using var logind = new FakeLogind(cluster.Folder);
        using var agent = new RealAgent(cluster, files);
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        agent.LogKernel(0, "kernel BUG at mm/slub.c:408!");
        agent.LogKernel(1, "EXT4-fs (sda1): Remounting filesystem read-only");
        agent.Start(logind, "--health-check", "site=/bin/false");
        await agent.SaidAsync("agent.joined");
        await ExpectAsync("check", "fs-failed", "oops");

        await files.RunAsync("nodes", "clear", "c1", "--type", "fs-failed", "--credentials", files.Admin);
        await agent.StopAsync();
        agent.LogKernel(2, "I/O error, dev sdb, sector 8");
        agent.Start(logind);
        await ExpectAsync("disk-error", "oops");

        // As a diskless node returns.
        await agent.StopAsync();
        Directory.Delete(agent.Data, recursive: true);
        agent.NewBoot();
        agent.Start(logind);
        await ExpectAsync("disk-error");
        (await cluster[1].IncidentsAsync())!.Count(one => one.Kind == EventKind.Condition).ShouldBe(4);

        Task ExpectAsync(params string[] types) =>
            cluster.UntilAsync(
                $"the conditions are {string.Join(", ", types)}",
                async () =>
                {
                    using var json = JsonDocument.Parse(
                        await files.RunAsync("nodes", "c1", "--json", "--credentials", files.Admin)
                    );
                    var conditions = json.RootElement.GetProperty("nodes")[0].GetProperty("conditions");
                    return conditions
                        .EnumerateArray()
                        .Select(one => one.GetProperty("type").GetString())
                        .Order()
                        .SequenceEqual(types);
                }
            );
    }
}
