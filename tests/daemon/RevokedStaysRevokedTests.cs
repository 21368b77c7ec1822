using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using ClusterRas.Security;
using Grpc.Core;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterRas.Daemon.Tests;

public sealed class RevokedStaysRevokedTests
{
    [Fact]
    public async Task Restore_KeepsRevocations_AndEndsEarlierTokensAndSessions()
    {
        using var cluster = new RealCluster(1);
        var files = await TlsFiles.StartAsync(cluster);
        var (node, backup) = (cluster[1], Path.Combine(cluster.Folder, "ras.db"));
        var ana = Token(cluster, files, "ana", AccessRole.Admin);
        var stolen = Token(cluster, files, "scraper", AccessRole.Metrics);
        var prometheus = Token(cluster, files, "prometheus", AccessRole.Metrics);
        var ticket = JsonNode.Parse((await SendAsync(files, node, "POST /api/session", $"Bearer {ana}"))[4..])![
            "ticket"
        ];
        await files.RunAsync("--credentials", files.Admin, "ledger", "backup", backup);
        await files.RunAsync("--credentials", files.Admin, "token", "revoke", "scraper");
        await node.StopAsync();
        Array.ForEach(Directory.GetFiles(node.Data, "ledger.*"), File.Delete);
        node.Start();
        await cluster.UntilAsync("n1 answers", node.StatusAsync);

        (await SendAsync(files, node, "GET /metrics", $"Bearer {stolen}")).ShouldContain("is revoked");
        var byToken = await Rasctl.RunAsync(
            cluster.TopologyPath,
            "--credentials",
            Laptop(files, ana),
            "ledger",
            "restore",
            backup
        );
        (byToken.Status, byToken.Error.Contains("needs an admin's certificate", StringComparison.Ordinal)).ShouldBe(
            (1, true),
            byToken.Error
        );
        await files.RunAsync("--credentials", files.Admin, "ledger", "restore", backup);

        (await SendAsync(files, node, "GET /metrics", $"Bearer {stolen}")).ShouldContain("is revoked");
        (await SendAsync(files, node, "GET /metrics", $"Bearer {prometheus}")).ShouldStartWith("200");
        (await SendAsync(files, node, "GET /api/v1/audit", $"Bearer {ana}")).ShouldMatch("^401.*ledger was restored");
        (await SendAsync(files, node, "GET /api/v1/mutes", $"Session {ticket}")).ShouldMatch(
            "^401.*ledger was restored"
        );
        var renewed = $"Bearer {Token(cluster, files, "ana", AccessRole.Viewer)}";
        (await SendAsync(files, node, "GET /api/v1/stream?once=true", renewed)).ShouldStartWith("200");
        await cluster.UntilAsync("the revocation is in the log again", async () =>
            (await SendAsync(files, node, "GET /api/v1/audit", renewed)).Contains(
                "the tokens of scraper",
                StringComparison.Ordinal
            )
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ServerWithoutAnyData_RefusesPeoplesTokensFromOverADayBefore_AlsoAfterARestart(bool onEtcd)
    {
        Assert.SkipWhen(onEtcd && !EtcdCluster.IsInstalled, "etcd is not installed");
        using var cluster = new RealCluster(1);
        using var etcd = new EtcdCluster(cluster.Folder, 1);
        if (onEtcd)
        {
            await etcd.StartAsync();
            cluster[1].Options.AddRange(["--etcd", etcd.Endpoints]);
        }

        var files = await TlsFiles.StartAsync(cluster);
        await CheckAsync();
        await cluster[1].StopAsync();
        File.Delete(Path.Combine(cluster[1].Data, "revocations"));
        await cluster.StartAsync();
        await CheckAsync();

        async Task CheckAsync()
        {
            (await SendWithAsync(AccessRole.Admin, ageHours: 25)).ShouldMatch("^401.*has ended.*rasctl token create");
            (await SendWithAsync(AccessRole.Admin, ageHours: 23)).ShouldStartWith("200");
            (await SendWithAsync(AccessRole.Metrics, ageHours: 25)).ShouldStartWith("200");
        }

        Task<string> SendWithAsync(AccessRole role, int ageHours)
        {
            var claims = JsonNode.Parse(Base64Url.DecodeFromChars(Token(cluster, files, "ana", role).Split('.')[1]))!;
            claims["issued_ms"] = DateTimeOffset.UtcNow.AddHours(-ageHours).ToUnixTimeMilliseconds();
            var key = new ECDsaSecurityKey(files.KeyPair("ca/ca").GetECDsaPrivateKey());
            var token = new JsonWebTokenHandler().CreateToken(
                claims.ToJsonString(),
                new SigningCredentials(key, "ES256")
            );
            return SendAsync(files, cluster[1], "GET /metrics", $"Bearer {token}");
        }
    }

    [Theory]
    [Trait(LongRun.Trait, LongRun.Only)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ServerThatHasNotCaughtUp_GivesATokenOnlyHealthStatusAndMetrics(bool onEtcd)
    {
        Assert.SkipWhen(onEtcd && !EtcdCluster.IsInstalled, "etcd is not installed");
        using var cluster = new RealCluster(3);
        using var etcd = new EtcdCluster(cluster.Folder, 1);
        if (onEtcd)
        {
            await etcd.StartAsync();
            cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        }

        var files = await TlsFiles.StartAsync(cluster);
        var (late, bob) = (cluster[3], Token(cluster, files, "bob", AccessRole.Admin));
        await late.StopAsync();
        await cluster.MasterAsync();
        await files.RunAsync("--credentials", files.Admin, "--timeout", "60s", "token", "revoke", "bob");
        cluster[1].Kill();
        cluster[2].Kill();
        etcd.KillAll();
        late.Start();
        await cluster.UntilAsync("n3 answers", late.StatusAsync);

        foreach (var path in (string[])["/api/v1/health", "/api/v1/status", "/metrics"])
        {
            (await SendAsync(files, late, $"GET {path}", $"Bearer {bob}")).ShouldStartWith("200");
        }

        var ticket = JsonNode.Parse((await SendAsync(files, late, "POST /api/session", $"Bearer {bob}"))[4..])![
            "ticket"
        ];
        (await SendAsync(files, late, "GET /api/v1/stream", $"Session {ticket}")).ShouldMatch(
            "^503.*n3 has not caught up"
        );
        (await SendAsync(files, late, "GET /api/v1/incidents", $"Bearer {bob}")).ShouldMatch("^503.*not caught up");
        (await SendAsync(files, late, "POST /api/v1/incidents/1/close", $"Bearer {bob}")).ShouldMatch(
            "^503.*nothing was changed"
        );
        var refused = await Should.ThrowAsync<RpcException>(
            late.Operator.ListActsAsync(new(), new Metadata { { "authorization", $"Bearer {bob}" } }).ResponseAsync
        );
        refused.StatusCode.ShouldBe(StatusCode.Unavailable);
        await Should.NotThrowAsync(() => late.Operator.ListActsAsync(new()).ResponseAsync);
        var laptop = Laptop(files, bob);
        (await files.RunAsync("--credentials", laptop, "status")).ShouldContain("n3");
        (await Rasctl.RunAsync(cluster.TopologyPath, "--credentials", laptop, "audit")).Error.ShouldContain(
            "no server can tell whether the token is revoked"
        );

        if (onEtcd)
        {
            await etcd.StartAsync();
        }

        cluster[1].Start();
        await cluster.UntilAsync("n3 has caught up", async () =>
        {
            var reply = await SendAsync(files, late, "GET /api/v1/mutes", $"Bearer {bob}");
            reply.ShouldNotStartWith("200");
            return reply.Contains("is revoked", StringComparison.Ordinal);
        });
        var ana = $"Bearer {Token(cluster, files, "ana", AccessRole.Viewer)}";
        await cluster.UntilAsync("n3 takes other tokens", async () =>
            (await SendAsync(files, late, "GET /api/v1/mutes", ana)).StartsWith("200", StringComparison.Ordinal)
        );
    }

    private static string Token(RealCluster cluster, TlsFiles files, string name, AccessRole role)
    {
        var authority = new CertificateAuthority(files.KeyPair("ca/ca"), cluster.Topology.Cluster);
        return authority.SignToken(authority.NewCredential(role, name, TimeSpan.FromDays(1)));
    }

    /// <summary>A credentials directory with a token.</summary>
    private static string Laptop(TlsFiles files, string token)
    {
        var folder = Directory.CreateDirectory(files.In("laptop")).FullName;
        File.Copy(files.In("ca/ca.crt"), Path.Combine(folder, "ca.crt"));
        File.WriteAllText(Path.Combine(folder, "token"), token);
        return folder;
    }

    /// <returns>The status and the body.</returns>
    private static async Task<string> SendAsync(TlsFiles files, RealNode node, string line, string authorization)
    {
        using var http = new HttpClient(files.Handler(null));
        using var request = new HttpRequestMessage(
            new(line.Split(' ')[0]),
            $"https://{node.Node.Dies[0].Grpc}{line.Split(' ')[1]}"
        );
        request.Headers.TryAddWithoutValidation("Authorization", authorization);
        using var reply = await http.SendAsync(request);
        return $"{(int)reply.StatusCode} {await reply.Content.ReadAsStringAsync()}";
    }
}
