using System.Text.Json.Nodes;

namespace ClusterRas.Daemon.Tests;

/// <summary>Ids, deadlines, results and authors of commands, through the HTTP API and rasctl.</summary>
public sealed class CommandTests : IDisposable
{
    private readonly RealCluster cluster = new(3, tuning: new([new(Fabric.ClusterOption.AgentPort, Ports.Next())]));
    private TlsFiles tls = null!;
    private HttpClient http = null!;

    public void Dispose()
    {
        http?.Dispose();
        cluster.Dispose();
    }

    [Fact]
    public async Task Command_IsDoneOnce_OnAnyServer_AndKeepsItsResultThroughARestart()
    {
        tls = await TlsFiles.StartAsync(cluster);
        http = new HttpClient(tls.Handler(null));
        http.DefaultRequestHeaders.Authorization = new("Bearer", await tls.TokenAsync("otto", "operator"));

        await RetriesGetTheFirstReplyAsync();
        await LateAndRefusedCommandsStaySoAsync();
        await OneOfThreeOperatorsAddsANodeAsync();
        await AuthorsAndReasonsAreKeptWholeAsync();

        cluster.Nodes.ToList().ForEach(node => node.Kill());
        await cluster.StartAsync();
        (await RasctlAsync("command", "lost")).Out.ShouldStartWith("never: ");
        (await RasctlAsync("command", "o/ne")).Out.ShouldStartWith("done: ");
        (await RasctlAsync("nodes", "conditions")).Out.ShouldNotContain("quarantine");
    }

    private async Task RetriesGetTheFirstReplyAsync()
    {
        const string Body = """{"hosts": "n2", "why": "fans"}""";
        var first = await PostAsync(1, "nodes/quarantine", Body, "o/ne");
        (await PostAsync(2, "nodes/release", Body, "two")).Result.ShouldBe("done");

        (await PostAsync(3, "nodes/quarantine", Body, "o/ne")).ShouldBe(first);
        (await PostAsync(3, "nodes/release", Body, "three")).Result.ShouldBe("unchanged");
        (await PostAsync(3, "nodes/release", Body, "o/ne")).Text.ShouldContain("another request has used");
        http.DefaultRequestHeaders.Add("On-Behalf-Of", "bob");
        (await PostAsync(3, "nodes/quarantine", Body, "o/ne")).Text.ShouldContain("another request has used");
        http.DefaultRequestHeaders.Remove("On-Behalf-Of");
        var window = await PostAsync(1, "maintenance", """{"hosts": "n2", "for": "1s"}""", "window");
        (await PostAsync(2, "maintenance", """{"hosts": "n2", "for": "1s"}""", "window")).ShouldBe(window);

        var found = JsonNode.Parse(await http.GetStringAsync(Url(2, "commands/o%2Fne")))!;
        ((string?)found["result"], (long?)found["log_index"]).ShouldBe(
            ("done", (long?)JsonNode.Parse(first.Text)!["order"])
        );
    }

    private async Task LateAndRefusedCommandsStaySoAsync()
    {
        const string Body = """{"hosts": "n2"}""";
        var past = $"{DateTime.UtcNow.AddSeconds(-1):s}Z";
        (await PostAsync(1, "nodes/quarantine", Body, "late", past)).Result.ShouldBe("never");
        (await PostAsync(2, "nodes/quarantine", Body, "late")).Result.ShouldBe("never");

        (await RasctlAsync("command", "lost", "--deadline", "30s")).Status.ShouldBe(2);
        (await http.GetStringAsync(Url(3, "commands/lost"))).ShouldContain("\"pending\"");
        (await http.GetStringAsync(Url(3, $"commands/lost?deadline={past}"))).ShouldContain("\"never\"");
        (await PostAsync(1, "nodes/quarantine", Body, "lost")).Result.ShouldBe("never");

        (await PostAsync(1, "nodes/quarantine", """{"hosts": "n9"}""", "typo")).Status.ShouldBe(404);
        (await RasctlAsync("command", "typo")).Out.ShouldMatch("^refused: .*n9");
        var precise = $"{DateTime.UtcNow.AddMinutes(1):s}.123456789+00:00";
        (await PostAsync(1, "mutes/999/end", "{}", "no mute", precise)).Result.ShouldBe("refused");
        foreach (var deadline in (string[])["soon", "2027-01-09T12:00:00", $"{DateTime.UtcNow.AddHours(1):s}Z"])
        {
            (await PostAsync(1, "nodes/quarantine", Body, "slip", deadline)).Text.ShouldContain("Command-Deadline");
        }
    }

    private async Task OneOfThreeOperatorsAddsANodeAsync()
    {
        var runs = await Task.WhenAll(
            cluster.Nodes.Select(node => RasctlAsync("nodes", "add", "cn6", "--by", node.Name))
        );

        runs.Count(run => run.Out.Contains("added 1 node", StringComparison.Ordinal)).ShouldBe(1, runs[0].Error);
    }

    private async Task AuthorsAndReasonsAreKeptWholeAsync()
    {
        await RasctlAsync("maintenance", "n1", "--for", "8h", "--by", "Zoë");
        (await RasctlAsync("maintenance", "n1", "--end", "--by", "bob")).Error.ShouldContain("admin (bob) has no");
        (await RasctlAsync("nodes", "quarantine", "n1", "--why", new string('x', 513))).Error.ShouldContain(
            "limit is 512"
        );
        await RasctlAsync("drill", "reboot", "n3", "--by", "bob");

        var audit = (await RasctlAsync("audit")).Out;

        audit.ShouldMatch(@"admin \(Zoë\) +started maintenance of n1");
        audit.ShouldMatch(@"admin \(bob\) +started a drill \(reboot\) for n3");
    }

    private string Url(int server, string path) => $"https://{cluster[server].Node.Dies[0].Grpc}/api/v1/{path}";

    private Task<Rasctl> RasctlAsync(params string[] arguments) =>
        Rasctl.RunAsync(cluster.TopologyPath, [.. arguments, "--credentials", tls.Admin, "--node=n1", "--timeout=60s"]);

    private async Task<(int Status, string? Result, string Text)> PostAsync(
        int server,
        string path,
        string body,
        string id,
        string? deadline = null
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Url(server, path))
        {
            Content = new StringContent(body, null, "application/json"),
            Headers =
            {
                { "Idempotency-Key", id },
                { "Command-Deadline", deadline ?? $"{DateTime.UtcNow.AddMinutes(1):s}Z" },
            },
        };
        using var reply = await http.SendAsync(request);
        var result = reply.Headers.TryGetValues("Command-Result", out var values) ? values.Single() : null;
        return ((int)reply.StatusCode, result, await reply.Content.ReadAsStringAsync());
    }
}
