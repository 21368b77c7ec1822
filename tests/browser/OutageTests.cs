using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>One tab, while its cluster loses one server after another.</summary>
public sealed class OutageTests(Browser browser) : PageFixture(browser)
{
    private static readonly string[] Titles =
    [
        "Overview",
        "Incidents",
        "Nodes",
        "Trends",
        "Readiness",
        "Links",
        "Serial",
        "Elections",
        "Topology",
        "Audit",
    ];

    [Fact(Explicit = IsLong)]
    public async Task Page_FollowsTheFailover_WarnsWithoutAQuorum_SaysUnknownWhenBlind_AndGivesEachOutcome()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        var master = await nodes.MasterAsync();
        var first = nodes.Nodes.First(node => node != master);
        var token = await files.TokenAsync("ada", "operator");
        await using var tab = await OpenAsync($"{Secure(first)}#/trends");
        var page = tab.Page;
        await tab.SignInAsync(token);
        await page.Locator("a[download]").First.WaitForAsync();

        var serving = await FailsOverAsync(tab, nodes, first);

        // No request for the quarantine reaches the cluster.
        await page.EvaluateAsync($"location.hash = '#/nodes/{serving.Name}'");
        await page.RouteAsync("**/api/v1/nodes/quarantine", route => route.AbortAsync());
        await page.BeginAsync("Quarantine", "bad fan");
        nodes.Nodes.Where(node => node != serving).ToList().ForEach(node => node.Kill());
        await page.Locator("#banner", new() { HasText = "No master" }).WaitForAsync();
        await page.Form().ChooseAsync("Quarantine");
        await page.Form().GetByText("it may still take effect").WaitForAsync();
        await page.Form().ChooseAsync("Quarantine");
        await page.Form().GetByText("The same action is still waiting").WaitForAsync();
        await page.Form().ChooseAsync("Hide");

        await EveryPageWarnsAsync(page, "No master");
        await OutcomeAsync(page, "Quarantine", "it may still take effect");
        await tab.ShootAsync("no-quorum");

        serving.Kill();
        await EveryPageWarnsAsync(page, "Unknown");
        await page.VisitAsync("Overview");
        (await page.Locator("main > .headline:not(.pending)").CountAsync()).ShouldBe(0);

        await nodes.StartAsync();
        await page.Locator("#banner").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        (await page.TitleAsync()).ShouldNotContain("Unknown");
        await OutcomeAsync(page, "Quarantine", "Not done: no master accepted");
        tab.Errors.ShouldBeEmpty();
    }

    private static string Secure(RealNode node) => $"https://{node.Node.Dies[0].Grpc}/";

    /// <returns>The server that serves the page afterwards.</returns>
    private static async Task<RealNode> FailsOverAsync(Tab tab, RealCluster nodes, RealNode frozen)
    {
        var page = tab.Page;
        frozen.Freeze();
        var figures = await page.WaitForResponseAsync(answer =>
            answer.Url.Contains("/api/v1/stats", StringComparison.Ordinal)
            && nodes.Live.Any(node => answer.Url.StartsWith(Secure(node), StringComparison.Ordinal))
        );
        var serving = nodes.Live.Single(node => figures.Url.StartsWith(Secure(node), StringComparison.Ordinal));
        figures.Ok.ShouldBeTrue();

        var link = page.GetByRole(AriaRole.Link, new() { Name = $"open this page on {serving.Name}" });
        (await link.GetAttributeAsync("href")).ShouldBe($"{Secure(serving)}#/trends");
        var csv = page.Locator("a[download]").First;
        (await csv.GetAttributeAsync("href")).ShouldStartWith(Secure(serving));
        var download = await page.RunAndWaitForDownloadAsync(() => csv.ClickAsync());
        (await File.ReadAllLinesAsync(await download.PathAsync()))[0].ShouldContain(",");
        await page.Locator("#banner").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        return serving;
    }

    private static async Task EveryPageWarnsAsync(IPage page, string warning)
    {
        var banner = page.Locator("#banner", new() { HasText = $"{warning}:" });
        await banner.WaitForAsync();
        foreach (var title in Titles)
        {
            await page.VisitAsync(title);
            await page.EvaluateAsync("scrollTo(0, document.body.scrollHeight)");
            await Assertions.Expect(banner).ToBeInViewportAsync();
            (await page.TitleAsync()).ShouldStartWith(warning, customMessage: title);
        }
    }

    private static Task OutcomeAsync(IPage page, string action, string text) =>
        page.Locator(".outcome", new() { HasText = action }).GetByText(text).WaitForAsync();
}
