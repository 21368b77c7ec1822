using ClusterRas.Daemon.Tests;
using ClusterRas.Fabric;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class ArchivePageTests(Browser browser) : PageBed(browser)
{
    [Fact]
    public async Task IncidentsAndActionsThatTheCoreHasDropped_AreReached()
    {
        var small = new Tuning([new(ClusterOption.ClosedIncidentsMax, 10), new(ClusterOption.LogEntriesMax, 256)]);
        var node = (await StartAsync(1, small))[1];
        var first = await node.Programs.ReportAsync(new() { Kind = EventKind.MemoryFault, Text = "the first fault" });
        await node.Inventory.QuarantineNodesAsync(new() { Hosts = "n1", Why = "smells of smoke" });
        for (var round = 0; round < 510; round++)
        {
            await node.Inventory.LabelNodesAsync(
                new()
                {
                    Hosts = "n1",
                    Set =
                    {
                        new NodeLabel { Key = "build", Value = $"b{round}" },
                    },
                }
            );
            if (round < 100)
            {
                await node.Programs.ReportAsync(new() { Kind = EventKind.MemoryFault });
            }
        }

        await using var tab = await OpenAsync(Address(node) + "#/incidents");
        await tab.ShowsAsync("the archive holds");
        await tab.Page.GetByLabel("Search").FillAsync("the first fault");
        await tab.ShowsAsync("1 of 102");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = $"{first.Incident}", Exact = true }).ClickAsync();
        await tab.ShowsAsync("Have the memory of n1 checked");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Audit" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Load older ones" }).ClickAsync();
        await tab.ShowsAsync("smells of smoke");
        (await tab.Page.Locator("tbody tr").CountAsync()).ShouldBe(511);
        tab.Errors.ShouldBeEmpty();
    }
}
