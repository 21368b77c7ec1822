using System.Text.Json.Nodes;
using ClusterRas.Tests;

namespace ClusterRas.Daemon.Tests;

/// <summary>Outages through rasctl, with three servers and a pager.</summary>
public sealed class OutageRecordTests : IDisposable
{
    private readonly RealCluster cluster = new(3);
    private readonly Receiver receiver = new();

    public void Dispose()
    {
        cluster.Dispose();
        receiver.Dispose();
    }

    [Fact]
    public async Task Repair_WithAFailoverAndARestart_IsOneOutageAndOnePage()
    {
        var channels = Path.Combine(cluster.Folder, "channels.json");
        await File.WriteAllTextAsync(
            channels,
            $$"""{ "version": 1, "channels": [{ "name": "pager", "webhook": "{{receiver.Address}}/pager", "min_severity": "critical" }] }"""
        );
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--notifications", channels]);
        }

        await cluster.StartAsync();
        await cluster.UntilAsync("outages are enabled", async () =>
            await cluster[1].StatusAsync() is { FeatureLevel.Level: >= 10 }
        );
        (await DoneAsync("nodes", "out")).ShouldContain("no node is out of service");
        await RefusedAsync("no node of n3 is out", "nodes", "take", "n3");

        cluster[3].Kill();
        await cluster.AckedAsync(cluster[1].Kernel.Tell(RealCluster.Panic(3)));
        await cluster.UntilAsync("it has paged", () => Task.FromResult(Pages().Any()));
        await DoneAsync(
            "nodes",
            "quarantine",
            "n3",
            "--why",
            "GPU",
            "--ticket",
            "=RMA\u001b[2J",
            "--due",
            "14d",
            "--by",
            "ana"
        );
        await RefusedAsync("ana", "nodes", "take", "n3", "--by", "bob");
        await RefusedAsync("1 to 200 characters", "nodes", "note", "n3", "--ticket", new string('x', 201));
        await RefusedAsync("in the past", "nodes", "note", "n3", "lost", "--due", "2020-01-01");
        await DoneAsync("nodes", "label", "n3", "rack=r7");
        await RefusedAsync("is a host list", "nodes", "note", "--label", "rack=r7", "n3", "--ticket", "other");
        await DoneAsync("nodes", "note", "--label", "rack=r7", "part ordered");

        cluster[3].NewBoot();
        var master = await cluster.StartAsync(cluster[3]);
        await DoneAsync("transfer");
        await master.StopAsync();
        await cluster.StartAsync(master);
        cluster[3].Kill();
        await cluster.AckedAsync(cluster[1].Kernel.Tell(RealCluster.Panic(3)));
        cluster[3].NewBoot();
        await cluster.StartAsync(cluster[3]);

        var outage = (await JsonAsync("nodes", "out"))["outages"]!.AsArray().ShouldHaveSingleItem()!;
        ($"{outage["node"]}", $"{outage["cause"]}", $"{outage["owner"]}", $"{outage["waits_for"]}").ShouldBe(
            ("n3", "panic", "ana", "person")
        );
        outage["notes"]!.AsArray().Select(note => $"{note!["kind"]}").ShouldBe(["ticket", "due", "note"]);
        (await DoneAsync("nodes", "out")).ShouldNotContain('\u001b');
        await cluster.UntilAsync("health counts it", async () =>
            (int?)(await JsonAsync("health"))["out_of_service"] == 1
        );

        await DoneAsync("nodes", "note", "n3", "--due", "2s");
        await cluster.UntilAsync("it reminds", () => Task.FromResult(Pages().Contains("reminder")));
        await cluster.UntilAsync("health warns", async () =>
            (await RunAsync("health")).Out.Contains("after the due date", StringComparison.Ordinal)
        );

        await DoneAsync("nodes", "release", "n3");
        (await DoneAsync("nodes", "out")).ShouldContain("no node is out of service");
        (await DoneAsync("nodes", "show", "n3")).ShouldMatch("panic.* ana +=RMA");
        await cluster.UntilAsync("the report has it", async () =>
            (await JsonAsync("stats", "--by", "rack"))["outages"]![0]!["repair_median_ms"] is not null
        );
        (await DoneAsync("stats", "--by", "rack")).ShouldMatch(@"\nr7 +1 ");
        Pages().ShouldBe(["", "reminder"]);
    }

    private IEnumerable<string> Pages() =>
        receiver
            .At("/pager")
            .Select(one => JsonNode.Parse(one.Body.GetRawText())!)
            .Where(body =>
                $"{body["node"]}" == "n3"
                && ($"{body["moment"]}", $"{body["update"]}") is ("opened", "" or "fault") or (_, "reminder")
            )
            .DistinctBy(body => $"{body["id"]}")
            .Select(body => $"{body["update"]}");

    private Task<Rasctl> RunAsync(params string[] words) =>
        Rasctl.RunAsync(cluster.TopologyPath, [.. words, "--timeout=60000"]);

    private async Task<JsonNode> JsonAsync(params string[] words) =>
        JsonNode.Parse((await RunAsync([.. words, "--json"])).Out)!;

    private async Task<string> DoneAsync(params string[] words)
    {
        var run = await RunAsync(words);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }

    private async Task RefusedAsync(string reason, params string[] words)
    {
        var run = await RunAsync(words);
        run.Error.ShouldContain(reason);
        run.Status.ShouldNotBe(0);
    }
}
