using System.Diagnostics;
using ClusterRas.Daemon.Tests;
using ClusterRas.Harness.History;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The Trends and node pages.</summary>
public sealed class TrendsTests(Browser browser, ITestOutputHelper output) : PageFixture(browser)
{
    [Fact]
    public async Task SyntheticHistory_LeadsToTheBadKernelInOneClick_AndToTheBadMachineInTwo()
    {
        var site = new SyntheticSite();
        await using var tab = await OpenAsync(await ServeAsync(site));

        await Link(tab, "Trends").ClickAsync();
        var outliers = tab.Page.GetByRole(AriaRole.List, new() { Name = "Outliers" });
        var failures = site.Boots.Count(boot => boot is { Kernel: SyntheticSite.BadKernel, HasFailed: true });
        await tab.ShowsAsync($"Kernel {SyntheticSite.BadKernel} failed {failures} times");
        (await outliers.Locator("li").CountAsync()).ShouldBe(2);
        await tab.Page.Locator(".plot canvas").WaitForAsync();
        (
            await tab
                .Page.Locator(".u-series", new() { HasText = SyntheticSite.BadKernel })
                .Locator(".u-value")
                .InnerTextAsync()
        ).ShouldBe($"{failures}");
        await tab.ShowsAsync(SyntheticSite.HostileCause);
        await tab.ShouldBeAccessibleAsync("trends");

        await outliers.GetByRole(AriaRole.Link, new() { Name = SyntheticSite.BadNode }).ClickAsync();
        await tab.ShowsAsync("Last 30 days");
        (await Rows(tab, "Kernel and firmware changes").InnerTextAsync()).ShouldEndWith("Firmware\t2.3.1\t2.4.0");
        await Rows(tab, "Incidents").GetByText("Fatal machine check").First.WaitForAsync();
        await tab.ShowsAsync("Median time to recover");
        await tab.ShowsAsync("Not checked");
        await tab.ShouldBeAccessibleAsync("node");
        var boots = site.Boots.Count(boot => boot.Node == SyntheticSite.BadNode);
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = $"Show the last {boots} boots" }).ClickAsync();
        await Rows(tab, "Boots").Nth(boots - 1).WaitForAsync();

        await Link(tab, "Trends").ClickAsync();
        await Link(tab, "All").ClickAsync();
        await tab.ShowsAsync("where the history of n1 begins");
        var download = await tab.Page.RunAndWaitForDownloadAsync(() => Link(tab, "Kernels: CSV").ClickAsync());
        (await File.ReadAllLinesAsync(await download.PathAsync()))[1]
            .ShouldStartWith($"\"{SyntheticSite.BadKernel}\",{failures},");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task MembersPage_FollowsAPanicAReboot_AndAQuarantine()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/nodes/n9");
        await tab.ShowsAsync("no server or agent \"n9\"");
        await Link(tab, "All nodes").ClickAsync();
        await Link(tab, "n3").ClickAsync();
        await Rows(tab, "Boots")
            .GetByText((await File.ReadAllTextAsync("/proc/sys/kernel/osrelease")).Trim())
            .WaitForAsync();
        await tab.Page.Locator(".readiness .lead .badge").WaitForAsync();

        nodes[3].Kill();
        await nodes.AckedAsync(nodes[1].Kernel.Tell(RealCluster.Panic(3)));
        await tab.Page.Locator(".node-state").GetByText("panicked").WaitForAsync();
        await tab.ShowsAsync("Not checked");

        nodes[3].NewBoot();
        await nodes.StartAsync(nodes[3]);
        await Rows(tab, "Boots").Nth(1).GetByText("panic").WaitForAsync();
        var run = await Rasctl.RunAsync(
            nodes.TopologyPath,
            "nodes",
            "quarantine",
            "n3",
            "--why",
            "suspect DIMM",
            "--timeout=60000"
        );
        run.Status.ShouldBe(0, run.Error);
        await Rows(tab, "Conditions").GetByText("suspect DIMM").WaitForAsync();
        await tab.ShowsAsync("1 of 1 recovered");
        await tab.ShouldBeAccessibleAsync("member");
        tab.Errors.ShouldBeEmpty();
    }

    /// <summary>A measurement: it prints the times and asserts none.</summary>
    [Fact(Explicit = IsLong)]
    public async Task LargeSyntheticSite_Loads()
    {
        var site = new SyntheticSite(10_000, daysBetweenFailures: 17);
        var incidents = site.Log.Entries.Count(entry => entry.Payload is Protocol.EntryPayload.Opened);
        output.WriteLine(
            $"synthetic: 10000 nodes, {incidents} incidents, {site.Boots.Count(boot => boot.HasFailed)} failures"
        );
        var address = await ServeAsync(site);
        await using var tab = await OpenAsync(address + "#/trends");
        await tab.ShowsAsync("10,001 nodes", 300_000);
        foreach (
            var (page, last) in new[]
            {
                ("#/trends", ".plot canvas"),
                ("#/trends/36500", ".plot canvas"),
                ("#/nodes/synth7", ".facts"),
            }
        )
        {
            var times = new List<int>();
            while (times.Count < 7)
            {
                await tab.Page.GotoAsync("about:blank");
                var watch = Stopwatch.StartNew();
                await tab.Page.GotoAsync(address + page);
                await UntilAsync(tab, $"() => document.querySelector('{last}')");
                times.Add((int)watch.ElapsedMilliseconds);
            }

            output.WriteLine($"{page}: {string.Join(' ', times.Order())} ms");
        }

        tab.Errors.ShouldBeEmpty();
    }

    private static ILocator Link(Tab tab, string name) =>
        tab.Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private static ILocator Rows(Tab tab, string table) =>
        tab.Page.GetByRole(AriaRole.Region, new() { Name = table, Exact = true }).Locator("tbody tr");

    private async Task<string> ServeAsync(SyntheticSite site)
    {
        var nodes = Create(1);
        await site.Log.StoreAsync(nodes[1].Data);
        nodes[1].Start();

        // A large site's log takes minutes to replay on a busy machine.
        await new Wait(TimeSpan.FromMinutes(10)).UntilAsync("n1 has replayed the log", () =>
            Task.FromResult(nodes[1].HasFailed || nodes[1].HasSaid("Recorded this boot"))
        );
        return Address(await nodes.MasterAsync());
    }
}
