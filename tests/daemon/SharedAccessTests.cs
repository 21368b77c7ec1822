using System.Text.Json.Nodes;
using ClusterRas.Security;

namespace ClusterRas.Daemon.Tests;

/// <summary>Sessions, online revocation and the audit channel, with a sign-on provider that is down throughout.</summary>
public sealed class SharedAccessTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);
    private readonly Receiver receiver = new();
    private TlsFiles files = null!;

    public void Dispose()
    {
        cluster.Dispose();
        receiver.Dispose();
    }

    [Fact]
    public async Task SignOutAndRevocation_HoldOnEveryServer_AndTheAuditChannelMissesNothingInAFailover()
    {
        var channels = Path.Combine(cluster.Folder, "notifications.json");
        await File.WriteAllTextAsync(
            channels,
            $$"""{"version":1,"channels":[{"name":"siem","webhook":"{{receiver.Address}}/siem","events":["audit"]}]}"""
        );
        string[] provider =
        [
            "--oidc-issuer",
            $"http://{Ports.NextLoopback()}",
            "--oidc-audience",
            "ras",
            "--oidc-role",
            "ops=admin",
        ];
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--notifications", channels, .. provider, "--session-lifetime", "10m"]);
        }

        files = await TlsFiles.StartAsync(cluster);
        await cluster.UntilAsync("all are at the newest level", async () =>
            (await Task.WhenAll(cluster.Nodes.Select(node => node.StatusAsync()))).All(status =>
                status?.FeatureLevel.Level >= Protocol.FeatureLevels.Supported
            )
        );
        var first = await cluster.MasterAsync();
        var (second, third) = (cluster[(first.Number % 3) + 1], cluster[((first.Number + 1) % 3) + 1]);
        await cluster.SaidAsync(first, "auth.provider_failed");

        var token = Token(AccessRole.Operator);
        var (session, other) = (await SignInAsync(first, token), await SignInAsync(first, token));
        var ticket = session.Split(' ')[1];
        (await SendAsync(third, "GET /api/v1/session", session)).ShouldStartWith("200 {\"name\":\"ana\"");
        (await SendAsync(third, $"GET /api/v1/status?ticket={ticket}")).ShouldStartWith("401");
        (await SendAsync(third, "GET /api/v1/status", $"Bearer {ticket}")).ShouldStartWith("401");
        (await SendAsync(third, "POST /api/v1/session", session)).ShouldStartWith("403");
        (await SendAsync(third, "POST /api/v1/incidents/1/close", session, shownName: "bob")).ShouldContain(
            "now signed in as ana"
        );

        var prometheus =
            $"Bearer {(await File.ReadAllTextAsync(files.In("monitoring.bundle/clusterras/token.key"))).Trim()}";
        (await SendAsync(third, "GET /metrics", prometheus)).ShouldStartWith("200");
        (await SendAsync(third, "GET /api/v1/incidents", prometheus)).ShouldContain("has the role metrics");

        // The master that issued the sessions dies with an audit entry that it could not deliver.
        receiver.Answer = _ => 503;
        await MuteAsync(first, "before");
        await cluster.UntilAsync("the channel is tried", () => Task.FromResult(receiver.All.Count > 0));
        await MuteAsync(second, "also before");
        first.Kill();
        receiver.Answer = _ => 200;
        await cluster.MasterAsync();

        (await SendAsync(second, "DELETE /api/session", session)).ShouldMatch("^20[24]");
        (await SendAsync(second, "GET /api/v1/status", session)).ShouldContain("ended by signing out");
        await RefusedAsync(third, session, "ended by signing out");
        (await SendAsync(third, "GET /api/v1/status", other)).ShouldStartWith("200");

        (await AdminAsync(third, "token", "revoke", "ana", "--why", "left")).ShouldStartWith(
            "revoked the tokens of ana"
        );
        await RefusedAsync(second, other, "the token of ana is revoked");
        (await SendAsync(third, "GET /api/v1/status", $"Bearer {token}")).ShouldContain("the token of ana is revoked");
        var renewed = $"Bearer {Token(AccessRole.Viewer)}";
        (await SendAsync(third, "GET /api/v1/status", renewed)).ShouldStartWith("200");

        await files.PkiAsync("rotate", second.Name);
        await files.PkiAsync("revoke", "prometheus");
        string[] expected =
        [
            $"mute {first.Name} until .* by admin",
            $"mute {second.Name} until .* by admin",
            "revoke the tokens of ana by admin",
            "revoke serial 4.* by rasd@n",
            $"rotate {second.Name} certificate 4",
        ];
        await cluster.UntilAsync("the channel has every entry", () =>
            Task.FromResult(
                expected.All(pattern =>
                    Summaries().Any(text => System.Text.RegularExpressions.Regex.IsMatch(text, pattern))
                )
            )
        );
        var mutes = receiver.All.Where(one => one.Body.GetProperty("why").GetString() == "before").ToList();
        mutes.Count.ShouldBeGreaterThan(1);
        mutes.Select(one => one.Key).Distinct().ShouldHaveSingleItem();

        await AdminAsync(third, "notify", "test", "siem");
        Summaries().ShouldContain("audit of real: test by admin (entry 0)");

        IEnumerable<string> Summaries() => receiver.All.Select(one => one.Body.GetProperty("summary").GetString()!);
    }

    private static async Task MuteAsync(RealNode node, string why)
    {
        var until = (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        var mute = new Mute
        {
            NodeName = node.Name,
            Why = why,
            UntilUnixMs = until,
        };
        await node.Operator.MuteAsync(new() { Mute = mute }, deadline: DateTime.UtcNow + RealCluster.Patience);
    }

    private string Token(AccessRole role)
    {
        var authority = new CertificateAuthority(files.KeyPair("ca/ca"), cluster.Topology.Cluster);
        return authority.SignToken(authority.NewCredential(role, "ana", TimeSpan.FromDays(1)));
    }

    private Task<string> AdminAsync(RealNode node, params string[] words) =>
        files.RunAsync([.. words, "--credentials", files.Admin, "--node", node.Name, "--timeout", "60s"]);

    private Task RefusedAsync(RealNode node, string authorization, string reason) =>
        cluster.UntilAsync($"{node.Name} says: {reason}", async () =>
            (await SendAsync(node, "GET /api/v1/status", authorization)).Contains(reason, StringComparison.Ordinal)
        );

    private async Task<string> SignInAsync(RealNode node, string token) =>
        $"Session {JsonNode.Parse((await SendAsync(node, "POST /api/session", $"Bearer {token}"))[4..])!["ticket"]}";

    /// <returns>The status and the body.</returns>
    private async Task<string> SendAsync(
        RealNode node,
        string line,
        string? authorization = null,
        string? shownName = null
    )
    {
        using var http = new HttpClient(files.Handler(null));
        using var request = new HttpRequestMessage(
            new(line.Split(' ')[0]),
            $"https://{node.Node.Dies[0].Grpc}{line.Split(' ')[1]}"
        );
        foreach (var (name, value) in new[] { ("Authorization", authorization), ("Clusterras-As", shownName) })
        {
            if (value is not null)
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }
        }

        try
        {
            using var answer = await http.SendAsync(request);
            return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
        }
        catch (HttpRequestException error)
        {
            // A revocation also closes the requests that are under way.
            return error.Message;
        }
    }
}
