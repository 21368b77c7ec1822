using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>Whoever cannot use a mouse, or see colours, or see at all, or has a phone only.</summary>
public sealed class AccessibilityTests(Browser browser) : PageFixture(browser)
{
    [Fact(Explicit = IsLong)]
    public async Task EveryPage_InBothThemes_HasNothingThatAxeFindsWrong_AndFitsAPhone()
    {
        var nodes = await StartAsync(3);
        var pages = await BurnAsync(nodes);
        foreach (var page in pages)
        {
            await using var tab = await OpenAsync(Address(nodes[1]) + page);
            await tab.Page.Locator("main h1").WaitForAsync();
            await UntilAsync(tab, "() => !document.querySelector('main').textContent.includes('Loading')");
            await tab.Page.EvaluateAsync("() => document.querySelector('.delivery')?.setAttribute('open', '')");
            await tab.ShouldBeAccessibleAsync($"page{page[1..].Replace('/', '-')}");
            tab.Errors.ShouldBeEmpty(page);
        }
    }

    [Fact]
    public async Task KeysAlone_LeadFromTheMenuToAnIncident_AndBack()
    {
        var nodes = await StartAsync(3);
        await BurnAsync(nodes);
        await using var tab = await OpenAsync(Address(nodes[1]));
        await tab.ShowsAsync("n3 panicked, 1 witness");

        await TabToAsync(tab, "Skip to content");
        await TabToAsync(tab, "Incidents");
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.Page.GetByRole(AriaRole.Heading, new() { Name = "Incidents", Exact = true }).WaitForAsync();
        await TabToAsync(tab, "Toggle dark mode");
        await tab.Page.Keyboard.PressAsync("Enter");
        (await tab.Page.EvaluateAsync<string>("document.documentElement.dataset.theme")).ShouldBe("dark");

        var number = await tab
            .Page.Locator("tbody tr", new() { HasText = "panic" })
            .Locator("a")
            .First.InnerTextAsync();
        await TabToAsync(tab, number);
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.ShowsAsync($"Incident {number}: n3, panic");
        await TabToAsync(tab, "All incidents");
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.Page.GetByRole(AriaRole.Heading, new() { Name = "Incidents", Exact = true }).WaitForAsync();
        tab.Errors.ShouldBeEmpty();
    }

    /// <summary>One node told dead and one operator's act, so that no page is empty.</summary>
    /// <returns>The pages.</returns>
    private static async Task<string[]> BurnAsync(RealCluster nodes)
    {
        var master = await nodes.MasterAsync();
        var reply = await nodes[1]
            .Operator.TransferAsync(
                new TransferRequest
                {
                    ToNodeName = master.Number == 1 ? "n2" : "n1",
                    By = "the tests",
                    Why = "an act for the audit",
                },
                RealNode.Soon
            );
        reply.MasterNodeName.ShouldNotBe(master.Name);
        await nodes.MasterAsync();
        nodes[3].Kill();
        await nodes.AckedAsync(nodes[1].Kernel.Tell(RealCluster.Panic(3)));
        var incident = await nodes.UntilAsync("n1 shows it", async () =>
            (await nodes[1].IncidentsAsync())?.SingleOrDefault()
        );
        return
        [
            "#/",
            "#/nodes",
            "#/readiness",
            "#/links",
            "#/incidents",
            $"#/incidents/{incident.Id}",
            "#/serial",
            "#/elections",
            "#/topology",
            "#/audit",
        ];
    }

    /// <summary>Presses Tab until the focus is on what is called so; a whole round without it is a failure.</summary>
    private static async Task TabToAsync(Tab tab, string name)
    {
        var seen = new List<string>();
        for (var at = 0; at < 60; at++)
        {
            await tab.Page.Keyboard.PressAsync("Tab");
            var found = await tab.Page.EvaluateAsync<string>(
                "(document.activeElement.getAttribute('aria-label') ?? document.activeElement.firstChild?.textContent ?? '')"
            );
            if (found == name)
            {
                // Whoever tabs sees where: an outline of its own.
                (
                    await tab.Page.EvaluateAsync<string>("getComputedStyle(document.activeElement).outlineStyle")
                ).ShouldBe("solid");
                return;
            }

            seen.Add(found);
        }

        Assert.Fail($"Tab never came to {name}, but to: {string.Join(" | ", seen)}");
    }
}
