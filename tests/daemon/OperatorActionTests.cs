using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Tests;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

public sealed class OperatorActionTests
{
    [Fact]
    public async Task ConsoleAndHttpApi_DoingTheSameAtOnce_GiveOneAuditEntry_AndTheSecondIsTold()
    {
        using var cluster = new RealCluster(3);
        var tls = await TlsFiles.StartAsync(cluster);
        var token = await tls.TokenAsync("otto", "operator");
        using var console = Client(cluster[1], tls, token);
        using var api = Client(cluster[2], tls, token);
        console.DefaultRequestHeaders.Add("X-Requested-With", "console");
        var incident = await SampleCrash.PanicAsync(cluster, cluster[3]);

        await OneChangesAsync("quarantine", "node=n2", "nodes/quarantine", """ "hosts": "n2", """);
        await OneChangesAsync("release", "node=n2", "nodes/release", """ "hosts": "n2", """);
        await OneChangesAsync("close", $"id={incident}", $"incidents/{incident}/close", "");
        var started = await BothAsync(
            "maintenance",
            "node=n[2-3]&minutes=600",
            "maintenance",
            """ "hosts": "n[2-3]", "for": "10h", """
        );
        started.Console.ShouldBe(HttpStatusCode.NoContent);
        var window = started.Api["id"];
        await OneChangesAsync("end-maintenance", $"id={window}&node=n3", $"mutes/{window}/end", """ "hosts": "n3", """);
        await OneChangesAsync("end-maintenance", $"id={window}", $"mutes/{window}/end", "");
        var unknown = await BothAsync("close", "id=999999", "incidents/999999/close", "");

        unknown.Console.ShouldBe(HttpStatusCode.NotFound);
        ((string)unknown.Api["message"]!).ShouldContain("no incident 999999");
        var acts = (await cluster[1].Operator.ListActsAsync(new(), RealNode.Soon)).Acts.Reverse();
        acts.Select(act => $"{act.Kind} {act.Detail}".Trim())
            .ShouldBe(["NodeAction start", "NodeAction release", "Close", "Maintenance", "Unmute", "Unmute"]);

        async Task OneChangesAsync(string action, string form, string path, string members)
        {
            var (status, reply) = await BothAsync(action, form, path, members, consoleReason: "noise");
            var hasApiChanged = reply["error"] is null && (bool?)reply["changed"] != false && (int?)reply["count"] != 0;
            var unchanged = action == "end-maintenance" ? HttpStatusCode.NotFound : HttpStatusCode.OK;
            status.ShouldBe(hasApiChanged ? unchanged : HttpStatusCode.NoContent, $"{action}: {reply}");
        }

        async Task<(HttpStatusCode Console, JsonNode Api)> BothAsync(
            string action,
            string form,
            string path,
            string members,
            string consoleReason = "fans"
        )
        {
            using var fields = new StringContent(
                $"{form}&why={consoleReason}",
                Encoding.UTF8,
                "application/x-www-form-urlencoded"
            );
            using var body = new StringContent($$"""{{{members}} "why": "fans"}""", Encoding.UTF8, "application/json");
            var replies = await Task.WhenAll(
                console.PostAsync($"/api/actions/{action}", fields),
                api.PostAsync($"/api/v1/{path}", body)
            );
            using HttpResponseMessage first = replies[0],
                second = replies[1];
            return (first.StatusCode, JsonNode.Parse(await second.Content.ReadAsStringAsync())!);
        }
    }

    [Fact]
    public async Task ServerThatWasFrozen_ActsOnWhatItHasMissed_AndAloneConfirmsNothing()
    {
        using var cluster = new RealCluster(3);
        var master = await cluster.StartAsync(cluster.Nodes);
        var behind = cluster.Nodes.First(node => node != master);
        await cluster.UntilAsync(
            "it is in sync",
            async () => !(await behind.Operator.ListMutesAsync(new(), RealNode.Soon)).Unconfirmed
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
