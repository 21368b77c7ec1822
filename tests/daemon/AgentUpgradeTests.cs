using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using Microsoft.Data.Sqlite;

namespace ClusterRas.Daemon.Tests;

/// <summary>A site of the last release is upgraded: first the servers, then the agent.</summary>
public sealed class AgentUpgradeTests : IDisposable
{
    private const string MarkedKernel = "only-in-the-old-archive";

    private readonly RealCluster cluster = new(3, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
    private readonly TlsFiles files;
    private Release old = null!;
    private int kernelRecords;
    private int ooms;

    public AgentUpgradeTests() => files = new(cluster, Path.Combine(cluster.Folder, "bundles"));

    public void Dispose() => cluster.Dispose();

    [Fact(Explicit = true)]
    public async Task Site_KeepsItsAgentConditionsSpoolAndArchive()
    {
        old = await Release.GetAsync(Release.Last);
        await OldRasctlAsync("init", "--out", files.In(""));
        foreach (var node in cluster.Nodes)
        {
            files.Enable(node);
            node.Around = old.Rasd;
        }

        using var logind = new FakeLogind(cluster.Folder);
        using var agent = new RealAgent(cluster, files) { Program = old.RasdPath };
        var token = await OldRasctlAsync("token", "create", "site", "--role", "join", "--ca", files.In("ca"));
        await File.WriteAllTextAsync(agent.TokenPath, token);
        await cluster.StartAsync();
        agent.Start(logind);
        await agent.SaidAsync("boot.recorded");

        // From here on only the credential that the old servers issued admits the agent.
        File.Delete(agent.TokenPath);
        agent.LogKernel(kernelRecords++, "kernel BUG at mm/slub.c:408!");
        await OldRasctlAsync("nodes", "quarantine", "c1", "--why", "memory test", "--credentials", files.Admin);
        await ConditionsAreAsync("oops", "quarantine");
        await cluster.UntilAsync("n1 has saved the agent's boot", () =>
            Task.FromResult(OnArchive("SELECT 1 FROM boots WHERE node > 2 AND kernel IS NOT NULL") is not null)
        );

        await UpgradeServersAsync(agent);
        await cluster.UntilAsync("the old agent's release is shown", async () =>
            (string?)(await AgentAsync())["version"] == Release.Last
        );

        // The upgraded agent records its boot again, with its version, and that replaces the mark.
        (await files.RunAsync("stats", "--json", "--node", "n1", "--credentials", files.Admin)).ShouldContain(
            MarkedKernel
        );
        await UpgradeAgentAsync(agent, logind);
        await cluster.UntilAsync("the upgraded agent's release is shown", async () =>
            (string?)(await AgentAsync())["version"] is not (null or Release.Last)
        );

        // The upgraded agent ends what the old one had set for its boot.
        await agent.StopAsync();
        agent.NewBoot();
        agent.Start(logind);
        await ConditionsAreAsync("disk-error", "nic-timeout", "quarantine");
        await OomsAreRecordedOnceAsync();
    }

    private async Task UpgradeServersAsync(RealAgent agent)
    {
        foreach (var node in cluster.Nodes)
        {
            (await node.StopAsync()).ShouldBe(0);
            if (node == cluster[1])
            {
                // An archive that was derived from the log again would not have this.
                OnArchive($"UPDATE boots SET kernel = '{MarkedKernel}' WHERE node > 2");
            }

            node.Around = [];
            await cluster.StartAsync(node);
            LogOom(agent);
            await OomsAreRecordedOnceAsync();
        }

        agent.LogKernel(kernelRecords++, "I/O error, dev sdb, sector 8");
        await ConditionsAreAsync("disk-error", "oops", "quarantine");
        await cluster.UntilAsync("the new servers accept the old agent's heartbeats", async () =>
            (string?)(await AgentAsync())["state"] == "up"
        );
    }

    /// <summary>While the servers are away, so that the old agent leaves a report and a condition unsent.</summary>
    private async Task UpgradeAgentAsync(RealAgent agent, FakeLogind logind)
    {
        await agent.MeasuredAsync("spooled_reports 0");
        cluster.Nodes.ToList().ForEach(node => node.Kill());
        agent.LogKernel(kernelRecords++, "NETDEV WATCHDOG: eth0 (e1000): transmit queue 0 timed out");
        LogOom(agent);
        await agent.MeasuredAsync("spooled_reports 1");
        await agent.StopAsync();

        // Both can now come only from the data directory.
        agent.ClearKernelLog();
        agent.Program = null;
        agent.Start(logind);
        await agent.SaidAsync("agent.resumed");
        await agent.MeasuredAsync("spooled_reports 1");
        await cluster.StartAsync();
        await OomsAreRecordedOnceAsync();
        await ConditionsAreAsync("disk-error", "nic-timeout", "oops", "quarantine");
    }

    private void LogOom(RealAgent agent)
    {
        agent.LogOom(kernelRecords++);
        ooms++;
    }

    private async Task OomsAreRecordedOnceAsync()
    {
        var all = await cluster.SameOnAllAsync($"{ooms} OOM kills", list => list.Count(IsOom) >= ooms);
        all.Where(IsOom).Select(one => one.VictimNodeName).ShouldBe(Enumerable.Repeat("c1", ooms));

        static bool IsOom(Incident incident) => incident.Kind == EventKind.OutOfMemory;
    }

    private Task ConditionsAreAsync(params string[] types) =>
        cluster.UntilAsync($"the conditions are {string.Join(", ", types)}", async () =>
            (await AgentAsync())["conditions"]!.AsArray().Select(one => $"{one!["type"]}").Order().SequenceEqual(types)
        );

    private async Task<JsonNode> AgentAsync() =>
        JsonNode.Parse(await files.RunAsync("nodes", "c1", "--json", "--credentials", files.Admin))!["nodes"]![0]!;

    private object? OnArchive(string sql)
    {
        var path = Path.Combine(cluster[1].Data, "archive.db");
        if (!File.Exists(path))
        {
            return null;
        }

        Storage.LedgerVerifier.Run(cluster[1].Data); // Also loads SQLite.
        using var connection = new SqliteConnection($"Data Source={path};Pooling=false");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        return command.ExecuteScalar();
    }

    private Task<string> OldRasctlAsync(params string[] arguments) =>
        old.RasctlAsync([.. arguments, "--timeout", "30000", "--topology", cluster.TopologyPath]);
}
