using ClusterRas.Fabric;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>Topology, Elections and Links follow what happens to the servers.</summary>
public sealed class ServerPagesTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task Pages_SayOutdatedAndDrained_AndTheSelectedLinkFollowsItsState()
    {
        var nodes = await StartAsync(3);
        var master = await nodes.MasterAsync();
        var shown = nodes.Nodes.First(node => node != master);
        await using var tab = await OpenAsync(Address(shown) + "#/topology");
        await tab.ShowsAsync($"Topology file on {shown.Name}: up to date.");

        var old = nodes.Topology;
        var text = TopologyFile.Write(
            Topology.Create(
                old.Cluster,
                [.. old.Nodes.Select(node => node with { Rack = "r9" })],
                old.ControlGroup,
                old.Ub,
                old.Tuning
            )
        );
        await master.Operator.ApplyTopologyAsync(
            new()
            {
                Text = text,
                ParentDigest = old.Digest.ToString(),
                By = "ada",
            },
            Daemon.Tests.RealNode.Soon
        );
        await tab
            .Page.Locator(".headline.weak", new() { HasText = $"Topology file on {shown.Name}: outdated" })
            .WaitForAsync();
        await File.WriteAllTextAsync(nodes.TopologyPath, text);
        await tab.ShowsAsync($"version 1. Topology file on {shown.Name}: up to date.");

        await master.Operator.DrainAsync(
            new()
            {
                NodeName = master.Name,
                By = "ada",
                Why = "new disk",
            },
            Daemon.Tests.RealNode.Soon
        );
        await OpenPageAsync("Elections");
        await tab.ShowsAsync($"previous master {master.Name} was drained by ada: new disk");
        await OpenPageAsync("Overview");
        await tab.Page.Locator($"a.node[href$='/{master.Name}']", new() { HasText = "drained" }).WaitForAsync();

        await OpenPageAsync("Links");
        var link = $"{shown.Name} sees {master.Name} on rail 0: ";
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = link }).ClickAsync();
        await tab.Page.Locator("#picked", new() { HasText = $"{link}up" }).WaitForAsync();
        master.Kill();
        await tab.Page.Locator("#picked", new() { HasText = $"{link}connection refused" }).WaitForAsync();
        foreach (var page in (string[])["Topology", "Elections", "Overview"])
        {
            await OpenPageAsync(page);
            (await tab.Page.Locator("main").InnerTextAsync()).ShouldNotContain(link);
        }

        tab.Errors.ShouldBeEmpty();

        async Task OpenPageAsync(string title)
        {
            await tab.Page.Locator("header").GetByRole(AriaRole.Link, new() { Name = title }).ClickAsync();
            await tab.Page.GetByRole(AriaRole.Heading, new() { Name = title, Level = 1 }).WaitForAsync();
        }
    }
}
