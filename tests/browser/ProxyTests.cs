using System.Collections.Concurrent;
using ClusterRas.Daemon.Tests;

namespace ClusterRas.Browser.Tests;

public sealed class ProxyTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task DocumentedNginxSite_StreamsAndFailsOver_WithoutLeavingItsPath()
    {
        var nodes = await StartAsync(3);
        var page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "console.md"));
        var site = nodes.Nodes.Aggregate(page.Split("```nginx")[1].Split("```")[0], (text, node) =>
            text.Replace($"{node.Name}.example.com:7400", $"{node.Node.Dies[0].Grpc}", StringComparison.Ordinal)
        );
        site.ShouldNotContain(":7400;");
        using var nginx = await Nginx.StartAsync(nodes, site);
        await using var tab = await OpenAsync("about:blank");
        var requests = new ConcurrentQueue<string>();
        tab.Page.Request += (_, request) => requests.Enqueue(request.Url);

        await tab.Page.GotoAsync($"{nginx.Address}/ras");
        await tab.ShowsAsync("from n1;");
        nodes[1].Kill();
        await nodes.AckedAsync(nodes[2].Kernel.Tell(RealCluster.Panic(1)));
        await tab.Page.GetByText("n1 panicked, 1 witness, 1 acked").ClickAsync();

        await tab.ShowsAsync("n2 read \"panic\" from the sysSentry device");
        requests.Skip(1).ShouldAllBe(url => url.StartsWith($"{nginx.Address}/ras/", StringComparison.Ordinal));
        (await tab.Page.Locator(".session").CountAsync()).ShouldBe(0);
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task BareProxyPass_ServesMetrics_AndDoesNotBufferTheStream()
    {
        var nodes = await StartAsync(1);
        using var nginx = await Nginx.StartAsync(
            nodes,
            $"server {{ listen 80; location / {{ proxy_pass {Address(nodes[1])}; }} }}"
        );
        await using var tab = await OpenAsync(nginx.Address);

        // Without peers the stream is so thin that a buffering proxy stalls it, and the page reconnects.
        await tab.ShowsAsync("from n1;");
        await nodes[1].Inventory.QuarantineNodesAsync(new() { Hosts = "n1" }, RealNode.Soon);
        await tab.ShowsAsync("n1 is quarantined");

        (await tab.Page.EvaluateAsync<string>("async () => (await fetch('metrics')).text()")).ShouldContain(
            "clusterras_is_master"
        );
        tab.Errors.ShouldBeEmpty();
    }
}
