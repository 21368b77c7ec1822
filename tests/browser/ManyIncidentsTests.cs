using System.Diagnostics;
using ClusterRas.Daemon.Tests;
using ClusterRas.Fabric;
using ClusterRas.Sentry;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>A tab that is open while more happens than anybody can read.</summary>
public sealed class ManyIncidentsTests(Browser browser, ITestOutputHelper output) : PageFixture(browser)
{
    private const int RowsAtOnce = 50;
    private const int Updates = 1000;
    private const int Count = 10_000;
    private const int AtOnceMax = 500;

    [Fact(Explicit = IsLong)]
    public async Task TabOpenThroughAllOfThem_StaysUsable_ReachesTheOldest_AndItsHeapDoesNotGrow()
    {
        var nodes = await StartAsync(3, new Tuning([KeyValuePair.Create(ClusterOption.ClosedIncidentsMax, 20_000)]));
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/incidents");
        await tab.ShowsAsync("No incidents.");

        // The page holds only the newest, so what comes takes the place of what is there.
        await RaiseAsync(nodes, tab, 0, Count - Updates);
        var before = await tab.HeapBytesAsync();
        await RaiseAsync(nodes, tab, Count - Updates, Count);
        var after = await tab.HeapBytesAsync();
        output.WriteLine($"heap: {before} bytes, after {Updates} more incidents {after}");
        after.ShouldBeLessThan(before + (before / 20), $"{before} bytes before {Updates} updates, {after} after them");

        (await tab.Page.Locator("tbody tr").CountAsync()).ShouldBe(RowsAtOnce);

        // Each request searches for a limited time, and the page offers the rest.
        var start = Stopwatch.GetTimestamp();
        await tab.Page.GetByLabel("Search").FillAsync("nobody");
        var older = tab.Page.GetByRole(AriaRole.Link, new() { Name = "Search older ones" });
        var end = tab.Page.GetByText("matching incidents.");
        var steps = 1;
        for (; await older.Or(end).GetAttributeAsync("href") is { } next; steps++)
        {
            // Not a click: a refresh can finish the search meanwhile, and remove the link.
            await tab.Page.EvaluateAsync("next => location.hash = next", next);
            await tab.Page.Locator($".pager a:text('Search older'):not([href='{next}'])").Or(end).WaitForAsync();
        }

        output.WriteLine(
            $"search of {Count}: {steps} requests, {Stopwatch.GetElapsedTime(start).TotalMilliseconds:F0} ms"
        );
        tab.Errors.ShouldBeEmpty();
    }

    private static async Task RaiseAsync(RealCluster nodes, Tab tab, int from, int to)
    {
        Incident? newest = null;
        for (var raised = from; raised < to; raised += AtOnceMax)
        {
            // In pieces that a node's outbox holds whatever the master does meanwhile: none is shed.
            for (var at = raised; at < Math.Min(raised + AtOnceMax, to); at++)
            {
                var port = (ushort)at;
                nodes[1]
                    .Kernel.Tell(
                        (msgid, start) => new DeviceRecord.LinkChange(msgid, start, null, port, new(7), IsUp: false)
                    );
            }

            var wanted = Math.Min(raised + AtOnceMax, to);
            await nodes.UntilAsync($"the cluster has recorded {wanted}", async () =>
            {
                var reply = await nodes[1].Operator.ListIncidentsAsync(new() { Count = 1 }, RealNode.Soon);
                newest = reply.Incidents.FirstOrDefault();
                return newest?.Reports[0].LinkChange.PortId == wanted - 1;
            });
        }

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = $"{newest!.Id}", Exact = true }).WaitForAsync();
    }
}
