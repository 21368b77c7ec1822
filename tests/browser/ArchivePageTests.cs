using ClusterRas.Daemon.Tests;
using ClusterRas.Fabric;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class ArchivePageTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task IncidentsAndActionsThatTheCoreHasDropped_AreReached()
    {
        var small = new Tuning([new(ClusterOption.ClosedIncidentsMax, 10), new(ClusterOption.LogEntriesMax, 256)]);
        var node = (await StartAsync(1, small))[1];
        var first = await node.Programs.ReportAsync(new() { Kind = EventKind.MemoryFault, Text = "the first fault" });
        var window = await node.Operator.MuteAsync(
            new()
            {
                Mute = new()
                {
                    NodeName = "n1",
                    UntilUnixMs = (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds(),
                },
            }
        );
        await node.Inventory.QuarantineNodesAsync(new() { Hosts = "n1", Why = "smells of smoke" });
        for (var round = 0; round < 210; round++)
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

        await node.Operator.UnmuteAsync(new() { Id = window.Mute.Id });
        await using var tab = await OpenAsync(Address(node) + "#/incidents");
        var oldest = Link($"{first.Incident}");
        await Link("Older").ClickAsync();
        await Link("Newest").WaitForAsync();
        await tab.Page.GetByLabel("Search").FillAsync("the first fault");
        await oldest.ClickAsync();
        await tab.ShowsAsync("Have the memory of n1 checked");

        await Link("Audit").ClickAsync();
        await tab.ShowsAsync($"ended mute {window.Mute.Id} of n1");
        await Link("Older").ClickAsync();
        await tab.ShowsAsync("set build=b50");
        await Link("Older").ClickAsync();
        await tab.ShowsAsync("smells of smoke");
        (await tab.Page.Locator("tbody tr").CountAsync()).ShouldBe(13);
        tab.Errors.ShouldBeEmpty();

        ILocator Link(string name) => tab.Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });
    }
}
