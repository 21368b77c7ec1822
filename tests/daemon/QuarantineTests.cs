using ClusterRas.Fabric;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

/// <summary>Conditions and quarantine as operators, handlers and channels see them.</summary>
public sealed class QuarantineTests : IDisposable
{
    private readonly RealCluster cluster = new(1, tuning: new([new(ClusterOption.AgentPort, Ports.Next())]));
    private readonly Receiver receiver = new();
    private TlsFiles files = null!;

    public void Dispose()
    {
        cluster.Dispose();
        receiver.Dispose();
    }

    [Fact]
    public async Task ConditionsAndQuarantine_AreShown_AndNotified()
    {
        var (channels, script) = (Path.Combine(cluster.Folder, "channels.json"), Path.Combine(cluster.Folder, "note"));
        await File.WriteAllTextAsync(
            script,
            """echo "$CLUSTERRAS_VICTIM $CLUSTERRAS_SEVERITY $CLUSTERRAS_CONDITION $CLUSTERRAS_SUBJECT" >>"$0.log" """
        );
        await File.WriteAllTextAsync($"{script}.log", "");
        await File.WriteAllTextAsync(
            channels,
            $$"""
            { "version": 1, "channels": [
              { "name": "default", "webhook": "{{receiver.Address}}/default" },
              { "name": "asked", "webhook": "{{receiver.Address}}/asked", "events": ["condition"], "group": false },
              { "name": "alerts", "webhook": "{{receiver.Address}}/alerts", "events": ["condition"], "format": "alertmanager" }] }
            """
        );
        cluster[1]
            .Options.AddRange(["--notifications", channels, "--handler", $"note:condition:30000=/bin/sh {script}"]);
        files = await TlsFiles.StartAsync(cluster);
        await cluster.UntilAsync("the handler is declared", async () =>
            await cluster[1].StatusAsync() is { Handlers.Count: 1 }
        );
        var agent = new AgentCaller(
            cluster,
            files,
            "cn1",
            $"127.{cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1]}.9.1"
        );
        await agent.JoinAsync(await files.TokenAsync("site", "join"));
        var oops = new Condition
        {
            Type = "oops",
            Subject = "nic_poll",
            Severity = ConditionSeverity.Critical,
            Reason = "NULL\u001bpointer",
            Clearing = ConditionClearing.Reboot,
            Count = 2,
        };

        await agent.CallAsync(client => client.SyncConditionsAsync(new() { Condition = oops, Trace = "Call Trace:" }));

        var incident = (await cluster[1].IncidentsAsync())!.ShouldHaveSingleItem();
        await SaysAsync($"events cat {incident.Id} stack-trace", "Call Trace:");
        await SaysAsync("nodes conditions", "cn1 +critical +oops +nic_poll +2 .* reboot .* NULL pointer");
        await SaysAsync("incidents", "cn1 +condition +active ");
        (await RunAsync($"events close {incident.Id}")).Error.ShouldContain("rasctl nodes clear cn1 --type oops");
        await SaysAsync("status", "critical oops on cn1: NULL pointer");
        await cluster.UntilAsync("health names it", async () =>
            (await RunAsync("health")).Out.Contains("cn1 has the condition critical oops", StringComparison.Ordinal)
        );
        await cluster.UntilAsync("the handler has run", async () =>
            await File.ReadAllTextAsync($"{script}.log") == "cn1 critical oops nic_poll\n"
        );
        var readiness = (await RunAsync("doctor --node n1 --all")).Out;
        readiness.ShouldContain("CR06");
        readiness.ShouldNotContain("critical oops");
        await NotifiedAsync("cn1 of real: critical condition oops");
        await cluster.UntilAsync("the alert fires", () => Task.FromResult(receiver.At("/alerts").Any()));
        var alert = receiver.At("/alerts").First().Body[0];
        alert.GetProperty("labels").GetProperty("severity").GetString().ShouldBe("critical");
        alert.GetProperty("endsAt").GetDateTime().ShouldBeGreaterThan(DateTime.UtcNow.AddDays(1));

        (await RunAsync("nodes quarantine cn[1-2]")).Error.ShouldContain("cn2");
        await SaysAsync("nodes quarantine cn1,n1 --why fans", "quarantined 2 nodes: cn1,n1");
        var quarantine = (await cluster[1].IncidentsAsync())!.Single(one => one.VictimNodeName == "n1");
        (await RunAsync($"events close {quarantine.Id}")).Error.ShouldContain($"release n1 --order {quarantine.Id}");
        var own = new AgentConditionsRequest
        {
            Condition = new() { Type = "quarantine" },
            Cleared = true,
        };
        var refused = await Should.ThrowAsync<RpcException>(agent.CallAsync(client => client.SyncConditionsAsync(own)));
        refused.Status.Detail.ShouldContain("its own quarantine");
        await SaysAsync("nodes clear cn1,n1", "cleared conditions of 1 node: cn1");
        await NotifiedAsync("cn1 of real: resolved, critical condition oops cleared");
        await SaysAsync("incidents", "cn1 +condition +cleared ");
        await SaysAsync("nodes quarantine n1 --why DIMM", "quarantined 1 node: n1");
        await SaysAsync($"events show {quarantine.Id}", $"release n1 --order {quarantine.Id}");
        await SaysAsync(
            "nodes show n1",
            @"way back +rasctl nodes release n1 --order \d+; rasctl nodes release n1 --order \d+\n"
        );
        await SaysAsync(
            $"nodes release n1 --order {quarantine.Id}",
            @"ended a hold of 1 node: n1\n  ended: n1, order \d+, by .*: fans\n  still held: n1, order \d+, by .*: DIMM"
        );
        await SaysAsync("nodes release n1", @"released 1 node: n1\n  ended: n1, order \d+, by .*: DIMM");
        await SaysAsync("nodes --type quarantine --hostlist", "^cn1$");
        await SaysAsync("audit", "quarantined cn1,n1 .*fans");
        receiver.All.ShouldNotContain(one => one.Body.GetRawText().Contains("quarantin", StringComparison.Ordinal));
        await NotifiedAsync("cn1 of real: critical condition oops", "/default");
    }

    private Task NotifiedAsync(string summary, string path = "/asked") =>
        cluster.UntilAsync(summary, () =>
            Task.FromResult(
                receiver
                    .At(path)
                    .Any(one =>
                        one.Body.GetProperty("summary").GetString()!.StartsWith(summary, StringComparison.Ordinal)
                    )
            )
        );

    private Task<Rasctl> RunAsync(string line) =>
        Rasctl.RunAsync(cluster.TopologyPath, [.. line.Split(' '), "--credentials", files.Admin, "--timeout=60000"]);

    private async Task SaysAsync(string line, string pattern)
    {
        var run = await RunAsync(line);
        run.Out.ShouldMatch(pattern, run.Error);
    }
}
