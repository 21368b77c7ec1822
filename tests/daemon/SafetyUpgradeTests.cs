using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.Protocol;

namespace ClusterRas.Daemon.Tests;

/// <summary>Quarantines and revocations during a rolling upgrade from the real programs of the last release.</summary>
public sealed class SafetyUpgradeTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);
    private readonly TlsFiles files;
    private readonly List<string> revoked = [];
    private Release old = null!;
    private string valid = "";

    public SafetyUpgradeTests() => files = new(cluster, Path.Combine(cluster.Folder, "bundles"));

    public void Dispose() => cluster.Dispose();

    [Fact(Explicit = true)]
    public async Task MixedWithTheLastRelease_QuarantinesAndRevokes_AtEveryStage()
    {
        old = await Release.GetAsync(Release.Last);
        await RunAsync(isOld: true, "init", "--out", files.In(""));
        valid = await CreateTokenAsync("stays");
        foreach (var node in cluster.Nodes)
        {
            files.Enable(node);
            node.Around = old.Rasd;
        }

        await cluster.StartAsync();
        var (n1, n2, n3) = (cluster[1], cluster[2], cluster[3]);
        await AskAsync(n3, isOld: true, "nodes", "quarantine", "n3", "--why", "before the upgrade");
        await CheckAsync(master: n3, asked: n2, isOldRasctl: false, FeatureLevels.LastRelease);

        await UpgradeAsync(n1);
        await CheckAsync(master: n3, asked: n1, isOldRasctl: true, FeatureLevels.LastRelease);
        await CheckAsync(master: n1, asked: n2, isOldRasctl: false, FeatureLevels.LastRelease);

        await UpgradeAsync(n2);
        await CheckAsync(master: n3, asked: n2, isOldRasctl: false, FeatureLevels.LastRelease);
        await CheckAsync(master: n1, asked: n3, isOldRasctl: true, FeatureLevels.LastRelease);

        // The last server is being upgraded, and learns of these orders only afterwards.
        (await n3.StopAsync()).ShouldBe(0);
        await CheckAsync(master: n1, asked: n2, isOldRasctl: false, FeatureLevels.LastRelease);

        n3.Around = [];
        await cluster.StartAsync(n3);
        await CheckAsync(master: n3, asked: n1, isOldRasctl: true, FeatureLevels.Supported);
    }

    private async Task UpgradeAsync(RealNode node)
    {
        (await node.StopAsync()).ShouldBe(0);
        node.Around = [];
        await cluster.StartAsync(node);
    }

    /// <summary>New orders take effect on every running server, and the earlier ones still hold.</summary>
    private async Task CheckAsync(RealNode master, RealNode asked, bool isOldRasctl, int level)
    {
        await cluster.UntilAsync($"{master.Name} is master at level {level}", async () =>
        {
            if (await cluster.MasterAsync() == master)
            {
                return (await asked.StatusAsync())?.FeatureLevel.Level == level;
            }

            await Rasctl.RunAsync(cluster.TopologyPath, "transfer", "--to", master.Name, "--credentials", files.Admin);
            return false;
        });

        await AskAsync(asked, isOldRasctl, "nodes", "quarantine", "n2", "--why", "memory test");
        await QuarantinedAsync("n2", "n3");
        foreach (
            var line in (string[])["nodes quarantine n2 --why test --ticket RMA-1", "maintenance n1 --for 1s --drain"]
        )
        {
            var run = await Rasctl.RunAsync(
                cluster.TopologyPath,
                [.. line.Split(' '), "--node", asked.Name, "--credentials", files.Admin, "--timeout", "60s"]
            );
            run.Error.Contains("needs every member to be upgraded", StringComparison.Ordinal)
                .ShouldBe(level < FeatureLevels.Outages, run.Error);
        }

        await AskAsync(asked, isOldRasctl, "nodes", "release", "n2");
        await QuarantinedAsync("n3");

        var holder = $"leaver{revoked.Count}";
        var token = await CreateTokenAsync(holder);
        await AnsweredAsync(token, HttpStatusCode.OK);
        await AskAsync(asked, isOldRasctl, "token", "revoke", holder);
        revoked.Add(token);
        foreach (var one in revoked)
        {
            await AnsweredAsync(one, HttpStatusCode.Unauthorized);
        }

        await AnsweredAsync(valid, HttpStatusCode.OK);
    }

    private async Task QuarantinedAsync(params string[] names)
    {
        foreach (var node in cluster.Live)
        {
            await cluster.UntilAsync($"{node.Name} shows the quarantine of {string.Join(", ", names)}", async () =>
                await GetAsync(node, valid, "api/v1/nodes?type=quarantine") is (HttpStatusCode.OK, var body)
                && JsonNode.Parse(body)!["nodes"]!.AsArray().Select(one => $"{one!["name"]}").SequenceEqual(names)
            );
        }
    }

    private async Task AnsweredAsync(string token, HttpStatusCode expected)
    {
        foreach (var node in cluster.Live)
        {
            await cluster.UntilAsync($"{node.Name} answers a token with {expected}", async () =>
                (await GetAsync(node, token, "api/v1/nodes"))?.Status == expected
            );
        }
    }

    /// <summary>Null: the connection was closed, as a revocation does.</summary>
    private async Task<(HttpStatusCode Status, string Body)?> GetAsync(RealNode node, string token, string path)
    {
        using var http = new HttpClient(files.Handler(certificate: null));
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        try
        {
            using var response = await http.GetAsync($"https://{node.Node.Dies[0].Grpc}/{path}");
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private async Task<string> CreateTokenAsync(string holder) =>
        (await RunAsync(isOld: true, "token", "create", holder, "--role", "viewer", "--ca", files.In("ca"))).Trim();

    private Task<string> AskAsync(RealNode node, bool isOld, params string[] arguments) =>
        RunAsync(isOld, [.. arguments, "--node", node.Name, "--credentials", files.Admin, "--timeout", "60s"]);

    private Task<string> RunAsync(bool isOld, params string[] arguments) =>
        isOld ? old.RasctlAsync([.. arguments, "--topology", cluster.TopologyPath]) : files.RunAsync(arguments);
}
