using System.Diagnostics;
using System.Net;
using ClusterRas.Console;
using ClusterRas.Tests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The real console server over the ledger of a synthetic site. The routes of /api/v1 are simulated, with the real views.</summary>
public sealed class HeatMapTests(Browser browser, ITestOutputHelper output) : IClassFixture<Browser>
{
    [Fact]
    public async Task Coverage_CountsTheNodesThatAreOffOrHaveNeverJoined()
    {
        Assert.SkipWhen(browser.Absence is not null, browser.Absence ?? "");
        var (site, anna) = (new KnownSite(80), new Protocol.AuditDetails("anna", "", 1));
        var declared = Enumerable
            .Range(81, 40)
            .Select(at => new Protocol.DeclaredNode($"cn{at}", [], [new("rack", "r3")]));
        site.Known.Log(new Protocol.EntryPayload.NodesDeclared(KnownSite.Agent(81), [.. declared], anna));
        site.Known.Log(new Protocol.EntryPayload.Muted(KnownSite.Agent(1), [], long.MaxValue, true, anna));
        var (number, kind) = (KnownSite.Agent(1).Value + 1, Protocol.EventKind.KernelReboot);
        site.Known.Open(
            number,
            kind,
            Known.Report(1, number, kind, detail: new Protocol.EventDetail.Text("kernel: poweroff"))
        );
        site.Missed[1] = Protocol.AgentState.Unreachable;
        await using var console = ConsoleOf(site);
        await using var server = await ListenAsync(console);
        await using var tab = await browser.OpenAsync(server.Urls.Single());

        await tab.ShowsAsync(
            "123 expected, 83 joined, 79 covered (79 module), 1 off, 40 never joined, 0 refused",
            withinMs: 120_000
        );
        await tab.ShowsAsync("cn1 announced a power-off");
        await tab.Page.GetByRole(AriaRole.Img, new() { Name = "r3: 40 never joined" }).WaitForAsync();
        await tab.ShootAsync("coverage");
    }

    [Fact]
    public async Task TenThousandNodes_ProblemsComeFirst_AndEachNodeIsFound()
    {
        Assert.SkipWhen(browser.Absence is not null, browser.Absence ?? "");
        var sick = new SickSite(racks: 250);
        await using var console = ConsoleOf(sick.Site);
        await using var server = await ListenAsync(console);
        await using var tab = await browser.OpenAsync(server.Urls.Single());
        var (page, search) = (tab.Page, tab.Page.GetByLabel("Search"));
        await tab.ShowsAsync("9,997 healthy", withinMs: 120_000);
        var start = Stopwatch.GetTimestamp();
        await page.ReloadAsync();
        await tab.ShowsAsync("9,997 healthy");
        output.WriteLine($"overview of 10,003 nodes: {Stopwatch.GetElapsedTime(start).TotalMilliseconds:F0} ms");

        (await page.Locator(".tile button").AllInnerTextsAsync()).Take(2).ShouldBe(["r3", "r2"]);
        (await page.Locator("main *").CountAsync()).ShouldBeLessThan(2000);
        (await page.Locator(".sick").InnerTextAsync()).ShouldContain(SickSite.Markup);
        await tab.ShootAsync("site");

        // cn100 is the 20th node of its rack, which has 12 in a row.
        var rack = page.GetByRole(AriaRole.Img, new() { Name = "r3: 1 down, 39 healthy" });
        var cell = (await rack.BoundingBoxAsync())!.Width / 12;
        await rack.ClickAsync(
            new()
            {
                Position = new() { X = cell * 7.5f, Y = cell * 1.5f },
            }
        );
        await page.WaitForFunctionAsync("() => location.hash === '#/nodes/cn100'");
        await page.GoBackAsync();

        await page.GetByRole(AriaRole.Button, new() { Name = "r2", Exact = true }).ClickAsync();
        await tab.ShowsAsync("40 of 10003 nodes match.");
        (await page.Locator(".site .node.bad .name").AllInnerTextsAsync()).ShouldBe(["cn42", "cn43"]);
        (await page.Locator(".site .node.weak .name").AllInnerTextsAsync()).ShouldBe(["cn41", "cn47"]);
        await tab.ShootAsync("rack");
        await search.FillAsync("cn[1-400]");
        await page.GetByLabel("Group by").SelectOptionAsync("hall");
        await page.GetByRole(AriaRole.Img, new() { Name = "a: 1 down, 199 healthy" }).WaitForAsync();
        await tab.ShouldBeAccessibleAsync("halls");
        page.Url.ShouldEndWith("#/?search=cn%5B1-400%5D&by=hall");
        await tab.ShowsAsync("Muted: cn45 (maintenance) until");

        await page.GetByRole(AriaRole.Link, new() { Name = "Nodes", Exact = true }).ClickAsync();
        await page.GetByLabel("Condition, at least").SelectOptionAsync("critical");
        await page.GetByText("2 up", new() { Exact = true }).WaitForAsync();
        (await page.Locator("tbody").InnerTextAsync()).ShouldMatch("(?s)cn42.*oops.*cn43.*quarantined");
        await page.ReloadAsync();
        await page.GetByText("2 up", new() { Exact = true }).WaitForAsync();
        await tab.ShouldBeAccessibleAsync("critical nodes");
        await tab.ShootAsync("critical-nodes");
        tab.Errors.ShouldBeEmpty();
    }

    private static ConsoleHost ConsoleOf(KnownSite site)
    {
        var (status, unchanged) = (site.Status(), new TaskCompletionSource());
        return new(
            new(() => Task.FromResult(status), () => unchanged.Task, "1")
            {
                Routes = [new(new SimulatedApi(status).Map)],
            },
            new(TimeProvider.System),
            () => new HashSet<string>(),
            TimeProvider.System,
            NullLoggerFactory.Instance
        );
    }

    private static async Task<WebApplication> ListenAsync(ConsoleHost console)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
                kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Run(console.Connections.ServeAsync))
            );
        var server = builder.Build();
        await server.StartAsync();
        return server;
    }
}
