using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace ClusterRas.Daemon.Tests;

public sealed class Release030FixtureTests() : SiteFixtureTests("0.3.0", "127.4.254.101");

/// <summary>The fixture of a release that has agents and conditions; see tests/fixtures/README.md.</summary>
public abstract class SiteFixtureTests(string release, string agentHost) : BackupFixtureTests(release)
{
    // These come from heartbeats, and mutes expire.
    private static readonly string[] NotStored =
    [
        "state",
        "facts",
        "problems",
        "panic_reporting",
        "capture",
        "capture_gives",
        "capture_impaired",
        "mutes",
    ];

    [Fact]
    public async Task ConditionsAndLabels_AreThoseThatTheReleaseShowed()
    {
        await StartAndCompareAsync();

        await CompareNodesAsync("conditions.json", "nodes conditions");
        await CompareNodesAsync("labels.json", "nodes --label rack=r9");
    }

    [Fact]
    public async Task Agent_ResumesFromItsFiles_WithoutTokenOrServers()
    {
        await Command.OutputOfAsync(["cp", "-r", Path.Combine(Fixture, "written/."), At("")]);
        await File.WriteAllTextAsync(At("c1/kmsg"), "");

        // The cursor has the report too, and would hide the loss of the spool.
        File.Delete(At("c1/data/kmsg-cursor.json"));
        var lines = new ConcurrentQueue<string>();

        using var agent = Rasd.Start(["agent", "--config", At("agent.json")], new() { OnLine = lines.Enqueue });

        await new Wait(RealCluster.Patience).TryAsync(() => Task.FromResult(agent.HasExited || lines.Any(IsResumed)));
        lines.Any(IsResumed).ShouldBeTrue(string.Join('\n', lines));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var metrics = await http.GetStringAsync($"http://{agentHost}:17400/metrics");
        metrics.ShouldContain("\nclusterras_agent_joined 1\n");
        metrics.ShouldContain("\nclusterras_agent_servers 3\n");
        metrics.ShouldContain("\nclusterras_agent_spooled_reports 1\n");

        static bool IsResumed(string line) => line.Contains("agent.resumed", StringComparison.Ordinal);
    }

    protected Task CompareNodesAsync(string file, string command)
    {
        var shown = JsonNode.Parse(File.ReadAllText(At(file)))!;
        foreach (var node in shown["nodes"]!.AsArray())
        {
            Array.ForEach(NotStored, member => node!.AsObject().Remove(member));
        }

        File.WriteAllText(At(file), shown.ToJsonString());
        return CompareAsync(file, command, "nodes");
    }
}
