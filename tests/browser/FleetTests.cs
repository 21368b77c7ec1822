using System.Text.Json.Nodes;
using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>Two real clusters on one etcd, seen through the console and rasctl.</summary>
public sealed class FleetTests(Browser browser) : PageFixture(browser)
{
    [Fact(Explicit = IsLong)]
    public async Task TheFleet_ShowsSharedCrashes_AnInvalidSummary_AStoppedCluster_AndAnEtcdOutage()
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "etcd and etcdctl are not installed");
        var east = Create(2);
        using var west = new RealCluster(2);
        using var etcd = new EtcdCluster(east.Folder, size: 1);
        await etcd.StartAsync();
        await Task.WhenAll(StartAndCrashAsync(east, "east", etcd), StartAndCrashAsync(west, "west", etcd));
        await east[1]
            .Operator.DrillAsync(
                new()
                {
                    VictimNodeName = "n1",
                    Kind = EventKind.MemoryFault,
                    Text = SampleCrash.Markup + "\e[2J",
                }
            );
        await etcd.CtlAsync("put", "/clusterras/fleet/north/summary", "{\"version\":");

        await using var tab = await OpenAsync(Address(east[1]));
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Fleet" }).ClickAsync();
        await tab.ShowsAsync("3 clusters: 2 warning, 1 invalid");
        await tab.ShowsAsync("east, west");
        await tab.ShowsAsync(SampleCrash.Markup);
        (await FleetAsync(1, "forget", "west")).ShouldContain("still publishing");
        west.Nodes.ToList().ForEach(node => node.Kill());

        var signature = (await east[1].IncidentsAsync())!.Single(one => one.Kind == EventKind.Panic).Signature;
        var status = await FleetAsync(0, "status");
        status.ShouldMatch(@"east +warning +1/2 +1 .* panic: n\d");
        status.ShouldMatch($"{signature} +2 +2 +east,west .*NULL pointer");
        ((string?)JsonNode.Parse(await FleetAsync(0, "status", "--json"))!["crashes"]![0]!["signature"]).ShouldBe(
            signature
        );
        (await FleetAsync(0, "events")).ShouldContain(SampleCrash.Markup + @"\u001b[2J");
        (await EventsAsync("--signature", signature[..6], "--since", "1h")).ShouldBe(["east panic", "west panic"]);
        (await EventsAsync("--cluster", "east", "--open")).ShouldBe(["east panic"]);
        (await EventsAsync("--kind", "memory")).ShouldBe(["east memory"]);
        (await EventsAsync("--since", $"{DateTime.UtcNow.AddSeconds(30):s}")).ShouldBeEmpty();
        (await FleetAsync(1, "events", "--cluster", "south")).ShouldContain("no cluster \"south\"");
        (await FleetAsync(2, "events", "--node=n1")).ShouldContain("reads etcd");
        (await EventsAsync("--etcd-prefix", "/other")).ShouldBeEmpty();

        // Saves waiting for the lease; PublisherTests covers its expiry.
        await etcd.CtlAsync("del", "/clusterras/fleet/west/live");
        await tab.ShowsAsync("3 clusters: 1 warning, 1 stale, 1 invalid");
        await tab.ShowsAsync("open (stale)");
        await CheckLayoutAsync(tab);
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = signature }).ClickAsync();
        await tab.ShowsAsync($"Incidents with signature {signature}");
        (await tab.Page.Locator("[aria-label=Incidents] tbody tr").CountAsync()).ShouldBe(2);
        await FleetAsync(0, "forget", "west");
        tab.Errors.ShouldBeEmpty();

        etcd.KillAll();
        await tab.ShowsAsync("Cannot update the data: etcd at");
        (await FleetAsync(1, "status")).ShouldContain("etcd at");
        await etcd.StartAsync();
        await etcd.CtlAsync("del", "--prefix", "/clusterras/fleet/");
        await tab.ShowsAsync("1 cluster: 1 warning");

        async Task<string> FleetAsync(int exitCode, params string[] arguments)
        {
            var run = await Rasctl.RunAsync(
                east.TopologyPath,
                ["fleet", .. arguments, "--etcd", etcd.Endpoints, "--timeout", "30000"]
            );
            run.Status.ShouldBe(exitCode, run.Error);
            return exitCode == 0 ? run.Out : run.Error;
        }

        async Task<IEnumerable<string>> EventsAsync(params string[] filter) =>
            JsonNode.Parse(await FleetAsync(0, ["events", "--json", .. filter]))!["events"]!
                .AsArray()
                .Select(one => $"{one!["cluster"]} {one["incident"]!["kind"]}")
                .Order();
    }

    [Fact]
    public async Task WithoutEtcd_ThePageIsNotInTheMenu()
    {
        var nodes = await StartAsync(2);
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/fleet");

        await tab.ShowsAsync("needs the etcd back end");

        (await tab.Page.Locator("nav").InnerTextAsync()).ShouldNotContain("Fleet");
        tab.Errors.ShouldBeEmpty();
    }

    private static async Task StartAndCrashAsync(RealCluster cluster, string name, EtcdCluster etcd)
    {
        var topology = JsonNode.Parse(await File.ReadAllTextAsync(cluster.TopologyPath))!;
        topology["cluster"] = name;
        topology["timing"] = new JsonObject { ["profile"] = "calm" };
        await File.WriteAllTextAsync(cluster.TopologyPath, topology.ToJsonString());
        cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        var master = await cluster.StartAsync();
        var id = await SampleCrash.PanicAsync(cluster, cluster.Nodes.First(node => node != master));
        var run = await Rasctl.RunAsync(
            cluster.TopologyPath,
            "events",
            "attach",
            id,
            SampleCrash.Save(cluster, master.ProcessId),
            "--timeout",
            "30000"
        );
        run.Status.ShouldBe(0, run.Error);
    }

    private static async Task CheckLayoutAsync(Tab tab)
    {
        await tab.Page.EvaluateAsync(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "axe.js")));
        foreach (var width in new[] { 390, 1280 })
        {
            await tab.Page.SetViewportSizeAsync(width, 800);
            if (Environment.GetEnvironmentVariable("CLUSTERRAS_SHOTS") is { Length: > 0 } folder)
            {
                await tab.Page.ScreenshotAsync(
                    new() { Path = Path.Combine(folder, $"fleet-{width}.png"), FullPage = true }
                );
            }

            (await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(
                width
            );
        }

        (
            await tab.Page.EvaluateAsync<string[]>(
                "async () => (await axe.run(document)).violations.map((rule) => rule.id)"
            )
        ).ShouldBeEmpty();
    }
}
