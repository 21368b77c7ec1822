using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Tests;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

public sealed class OperatorActionTests
{
    [Fact]
    public async Task TwoOperators_DoingTheSameAtOnce_GiveOneAuditEntry_AndTheSecondIsReported()
    {
        using var cluster = new RealCluster(3);
        var tls = await TlsFiles.StartAsync(cluster);
        var token = await tls.TokenAsync("otto", "operator");
        using var first = Client(cluster[1], tls, token);
        using var second = Client(cluster[2], tls, token);
        var incident = await SampleCrash.PanicAsync(cluster, cluster[3]);

        // Another reason would be another hold.
        await OneChangesAsync("nodes/quarantine", """ "hosts": "n2", """, firstReason: "fans");
        await OneChangesAsync("nodes/release", """ "hosts": "n2", """);
        await OneChangesAsync($"incidents/{incident}/close", "");
        var started = await BothAsync("maintenance", """ "hosts": "n[2-3]", "for": "10h", """);
        var window = started.Select(reply => (long)reply["id"]!).Distinct().ShouldHaveSingleItem();
        await OneChangesAsync($"mutes/{window}/end", """ "hosts": "n3", """);
        await OneChangesAsync($"mutes/{window}/end", "");
        var unknown = await BothAsync("incidents/999999/close", "");

        ((string)unknown[0]["message"]!).ShouldContain("no incident 999999");
        var entries = await cluster.UntilAsync("n1 has the last entry", async () =>
            (await cluster[1].Operator.ListActsAsync(new())).Acts is { Count: >= 6 } all ? all : null
        );
        entries
            .Reverse()
            .Select(entry => $"{entry.Kind} {entry.Detail}".Trim())
            .ShouldBe(["NodeAction start", "NodeAction release", "Close", "Maintenance", "Unmute", "Unmute"]);

        async Task OneChangesAsync(string path, string members, string firstReason = "noise")
        {
            var replies = await BothAsync(path, members, firstReason);
            var unchanged = replies.Count(reply =>
                (string?)reply["error"] == "not_found" || (bool?)reply["changed"] == false || (int?)reply["count"] == 0
            );
            unchanged.ShouldBe(1, $"{path}: {replies[0]} and {replies[1]}");
        }

        Task<JsonNode[]> BothAsync(string path, string members, string firstReason = "fans") =>
            Task.WhenAll(PostAsync(first, path, members, firstReason), PostAsync(second, path, members, "fans"));

        static async Task<JsonNode> PostAsync(HttpClient http, string path, string members, string why)
        {
            using var body = new StringContent(
                $$"""{{{members}} "why": "{{why}}"}""",
                Encoding.UTF8,
                "application/json"
            );
            using var reply = await http.PostAsync($"/api/v1/{path}", body);
            return JsonNode.Parse(await reply.Content.ReadAsStringAsync())!;
        }
    }

    [Fact]
    public async Task ServerThatWasFrozen_ActsOnWhatItHasMissed_AndAloneConfirmsNothing()
    {
        using var cluster = new RealCluster(3);
        var master = await cluster.StartAsync(cluster.Nodes);
        var behind = cluster.Nodes.First(node => node != master);
        await cluster.UntilAsync("it is in sync", async () =>
            !(await behind.Operator.ListMutesAsync(new(), RealNode.Soon)).Unconfirmed
        );
        behind.Freeze();
        var until = (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        var window = await master.Operator.MuteAsync(
            new()
            {
                Mute = new()
                {
                    NodeName = master.Name,
                    Maintenance = true,
                    UntilUnixMs = until,
                },
            },
            RealNode.Soon
        );
        var end = new UnmuteRequest { Id = window.Mute.Id };

        using var ending = behind.Operator.UnmuteAsync(
            end,
            new CallOptions(deadline: DateTime.UtcNow + RealCluster.Patience)
        );
        behind.Thaw();
        await ending;

        var again = await Should.ThrowAsync<RpcException>(
            master.Operator.UnmuteAsync(end, RealNode.Soon).ResponseAsync
        );
        again.Status.Detail.ShouldContain("already ended");
        foreach (var other in cluster.Nodes.Where(node => node != behind))
        {
            other.Kill();
        }

        (await behind.Operator.GetTopologyAsync(new(), RealNode.Soon)).Unconfirmed.ShouldBeTrue();
        (await behind.Operator.ListMutesAsync(new(), RealNode.Soon)).Unconfirmed.ShouldBeTrue();
    }

    private static HttpClient Client(RealNode node, TlsFiles tls, string token)
    {
        var http = new HttpClient(tls.Handler(null)) { BaseAddress = new($"https://{node.Node.Dies[0].Grpc}") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return http;
    }
}
