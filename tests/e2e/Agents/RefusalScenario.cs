using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>Synthetic agents present tokens that are not valid, and one uses its own keys for another's node.</summary>
internal static class RefusalScenario
{
    private static readonly IPAddress Stranger = IPAddress.Parse("127.83.0.1");

    public static async Task<string> RunAsync(Site site)
    {
        await site.StartAsync();
        await site.Synthetic.GrowAsync(2);
        var (cluster, victim, other) = (site.Cluster, site.Synthetic.All[0], site.Synthetic.All[1]);
        var own = new JoinCall(cluster, other.Name, other.Address) { Boot = other.Boot };
        var tokens = await BadTokensAsync(own);
        foreach (var (what, token, reason) in tokens)
        {
            await RefusedAsync(what, new(cluster, "stranger", Stranger) { Bearer = token }, reason);
            await RefusedAsync(what, new(cluster, victim.Name, victim.Address) { Bearer = token }, reason);
        }

        await RefusedAsync("another's name", new(cluster, victim.Name, Stranger), "bound to other addresses");
        await RefusedAsync(
            "another's credential",
            new(cluster, victim.Name, other.Address) { Bearer = other.Credential },
            ""
        );

        var master = await cluster.MasterAsync();
        var forged = victim with
        {
            HeartbeatKey = other.HeartbeatKey,
            KernelKey = other.KernelKey,
            PanicWindowMs = 2000,
        };
        var acks = await new PanicStorm([forged], master, logKib: 1).RunAsync();
        Check.Equal(0, acks.Count, "acks of a panic with another's key");

        // The victim's silence shows that the heartbeats count for nothing, and that it has no panic.
        await site.Synthetic.PowerOffAsync([victim]);
        site.Synthetic.Heartbeats.Start(forged);
        await site.ExpectAsync([victim.Name], "Silent");
        await RefusedAsync("a dead node's name", new(cluster, victim.Name, Stranger), "bound to other addresses");

        // Its own keys still work, so no join has ended its boot.
        site.Synthetic.Heartbeats.Start(victim);
        await site.ExpectAsync([victim.Name], "Silent", "HeardAgain");

        // Node ids are never reused, so no refused join has got one.
        var next = await new JoinCall(cluster, "stranger", Stranger).SendAsync();
        Check.Equal(Math.Max(victim.Node, other.Node) + 1, next.Node, "the id of the next agent");
        return $"refused {string.Join(", ", tokens.Select(token => token.What))}; "
            + "a synthetic agent cannot join, panic or send heartbeats for another";
    }

    /// <param name="own">A join that changes nothing if it is accepted.</param>
    private static async Task<(string What, string Token, string Reason)[]> BadTokensAsync(JoinCall own)
    {
        var cluster = own.Cluster;
        using var caKey = ECDsa.Create();
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        caKey.ImportFromPem(await File.ReadAllTextAsync(Path.Combine(cluster.CaDirectory, "ca.key")));
        var revoked = await cluster.CreateTokenAsync("old-image", "join");

        // Both are accepted, so the refusals below have no other cause.
        await (own with { Bearer = revoked }).SendAsync();
        await (own with { Bearer = Reissue(cluster.JoinToken, caKey, TimeSpan.FromHours(1)) }).SendAsync();

        await Child.RunAsync(Programs.Rasctl, "pki", "revoke", "old-image", "--ca", cluster.CaDirectory);
        await Check.EventuallyAsync(() => RefusedAsync("a revoked token", own with { Bearer = revoked }, "revoked"));
        return
        [
            ("a malformed token", "no-token", "Unauthenticated"),
            ("another CA's", Reissue(cluster.JoinToken, otherKey, TimeSpan.FromHours(1)), "Unauthenticated"),
            ("an expired one", Reissue(cluster.JoinToken, caKey, TimeSpan.FromHours(-1)), "expired"),
            ("a revoked one", revoked, "revoked"),
            ("a viewer's", await cluster.CreateTokenAsync("alice", "viewer"), "PermissionDenied"),
            ("other names", await cluster.CreateTokenAsync("gpus", "join", "--names=gpu*"), "PermissionDenied"),
            (
                "other networks",
                await cluster.CreateTokenAsync("hall", "join", "--networks=127.84.0.0/16"),
                "PermissionDenied"
            ),
        ];
    }

    /// <summary>The same claims with another expiry and signature, since rasctl issues no expired token.</summary>
    private static string Reissue(string token, ECDsa key, TimeSpan expiresIn)
    {
        var parts = token.Split('.');
        var claims = JsonNode.Parse(Base64Url.DecodeFromChars(parts[1]))!;
        claims["exp"] = (DateTimeOffset.UtcNow + expiresIn).ToUnixTimeSeconds();
        var signed = $"{parts[0]}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims.ToJsonString()))}";
        var signature = key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }

    private static async Task RefusedAsync(string what, JoinCall call, string reason)
    {
        foreach (var server in SiteCluster.Servers)
        {
            try
            {
                await (call with { Server = server }).SendAsync();
                throw new CheckFailedException($"{SiteCluster.NameOf(server)} let {call.Name} join with {what}");
            }
            catch (JoinRefusedException refusal)
            {
                Check.Contains(reason, refusal.Message, $"the refusal of {what}");
            }
        }
    }
}
