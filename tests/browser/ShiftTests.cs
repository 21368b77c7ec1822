using System.Text.RegularExpressions;
using ClusterRas.Daemon.Tests;
using ClusterRas.Sentry;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>An operator with many tabs and a colleague, on one cluster.</summary>
public sealed partial class ShiftTests(Browser browser) : PageFixture(browser)
{
    private TlsFiles files = null!;

    [Fact]
    public async Task Operator_ActsWithSixTabs_EndsNothingOfAColleague_Searches_AndGoesBack()
    {
        var nodes = Create(1);
        files = await TlsFiles.StartAsync(nodes);
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/#/nodes/n1", height: 500);
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));

        await QuarantineWorksWithSixTabsAsync(tab.Page);
        await ReleaseOfANewerQuarantineIsRefusedAsync(tab.Page);
        await AFurtherHoldEndsAloneAsync(tab.Page);
        await OnlyTheChosenWindowEndsAsync(tab.Page);
        await RaiseIncidentsAsync(nodes);
        await SearchIsTheSameOnEveryPageAsync(tab.Page);
        await BackReturnsToTheSamePlaceAsync(tab.Page);
        tab.Errors.ShouldBeEmpty();
    }

    [GeneratedRegex("^Search takes at most 32 words")]
    private static partial Regex SearchRefusal();

    private static async Task QuarantineWorksWithSixTabsAsync(IPage page)
    {
        var others = new List<IPage>();
        while (others.Count < 5)
        {
            others.Add(await page.Context.NewPageAsync());
            await others[^1].GotoAsync(page.Url.Replace("nodes/n1", ""));
            await others[^1].Locator("#age:not(.stale)").WaitForAsync();
        }

        await page.BeginAsync("Quarantine", " ");
        await page.Form().ChooseAsync("Quarantine");
        await page.Form().GetByText("Reason must not be blank.").WaitForAsync();
        await page.Form().GetByLabel("Reason").FillAsync("bad fan");
        await page.Form().ChooseAsync("Quarantine");

        await page.GetByText("n1 is quarantined (by ada: bad fan)").WaitForAsync(new() { Timeout = 15_000 });
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Release…" })).ToBeFocusedAsync();
        foreach (var other in others)
        {
            await other.Locator(".headline", new() { HasText = "quarantined" }).WaitForAsync();
            await other.CloseAsync();
        }
    }

    private static Task RaiseIncidentsAsync(RealCluster nodes)
    {
        const ushort count = 70;
        for (ushort at = 0; at < count; at++)
        {
            var port = at;
            nodes[1]
                .Kernel.Tell(
                    (msgid, start) => new DeviceRecord.LinkChange(msgid, start, null, port, new(7), IsUp: false)
                );
        }

        return nodes.UntilAsync("all are recorded", async () => (await nodes[1].IncidentsAsync())?.Count >= count);
    }

    private static async Task BackReturnsToTheSamePlaceAsync(IPage page)
    {
        await page.VisitAsync("Incidents");
        await page.GetByLabel("Search").FillAsync("n1");
        await page.GetByRole(AriaRole.Link, new() { Name = "older" }).ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "Newest" }).WaitForAsync();
        await page.WaitForFunctionAsync("document.querySelectorAll('tbody tr').length < 50");
        var link = page.Locator("tbody .number a").Nth(15);
        await link.FocusAsync();
        var (address, top) = (page.Url, await page.EvaluateAsync<int>("Math.round(scrollY)"));
        top.ShouldBeGreaterThan(0);

        await page.Keyboard.PressAsync("Enter");
        await page.GetByRole(AriaRole.Link, new() { Name = "All incidents" }).WaitForAsync();
        await Assertions.Expect(page.Locator("main")).ToBeFocusedAsync();
        await page.GoBackAsync();

        await Assertions.Expect(link).ToBeFocusedAsync();
        (page.Url, await page.EvaluateAsync<int>("Math.round(scrollY)")).ShouldBe((address, top));

        // Going upwards, the focus passes where the sticky header is.
        for (var step = 0; step < 24; step++)
        {
            await page.Keyboard.PressAsync("Shift+Tab");
            var isCovered = await page.EvaluateAsync<bool>(
                "document.activeElement.getBoundingClientRect().top < document.querySelector('.top').getBoundingClientRect().bottom"
            );
            isCovered.ShouldBeFalse($"step {step}");
        }
    }

    private async Task ReleaseOfANewerQuarantineIsRefusedAsync(IPage page)
    {
        await page.BeginAsync("Release", "new fan");
        await ColleagueAsync("nodes", "release", "n1");
        await ColleagueAsync("nodes", "quarantine", "n1", "--why", "smoke");
        await page.GetByText("n1 is quarantined (by admin: smoke)").WaitForAsync();

        await page.Form().ChooseAsync("Release");

        await page.Form().GetByText("Not done: this hold has ended, and n1 has another one").WaitForAsync();
        await page.Form().ChooseAsync("Cancel");
        (await ColleagueAsync("nodes", "conditions")).ShouldContain("smoke");
    }

    private async Task AFurtherHoldEndsAloneAsync(IPage page)
    {
        await page.BeginAsync("Add hold", "bad DIMM");
        await page.Form().ChooseAsync("Add hold");
        await page.GetByText("by ada: bad DIMM). ").WaitForAsync();

        var second = await page.GetByRole(AriaRole.Button, new() { Name = "Release hold" }).Nth(1).InnerTextAsync();
        await page.BeginAsync(second.TrimEnd('…'), "new DIMM");
        await page.Form().ChooseAsync(second.TrimEnd('…'));

        await page.GetByText("n1 is quarantined (by admin: smoke)").WaitForAsync();
        (await ColleagueAsync("nodes", "conditions")).ShouldNotContain("DIMM");
    }

    private async Task OnlyTheChosenWindowEndsAsync(IPage page)
    {
        await ColleagueAsync("maintenance", "n1", "--for", "2d", "--why", "recabling");
        await page.BeginAsync("Start maintenance", "firmware");
        await page.Form().ChooseAsync("Start maintenance");
        await page.GetByText("(ada: firmware)").First.WaitForAsync();

        await page.BeginAsync("End maintenance", "done");
        await Assertions.Expect(page.Form().GetByLabel("(admin: recabling)")).Not.ToBeCheckedAsync();
        await page.Form().GetByLabel("(ada: firmware)").CheckAsync();
        await page.Form().ChooseAsync("End maintenance");

        await page.GetByRole(AriaRole.Button, new() { Name = "Start maintenance…" }).WaitForAsync();
        var left = await ColleagueAsync("mute", "list");
        left.ShouldContain("recabling");
        left.ShouldNotContain("firmware");
    }

    private async Task SearchIsTheSameOnEveryPageAsync(IPage page)
    {
        await ColleagueAsync("nodes", "label", "n1", "pod=east12");
        var rows = page.Locator("main tbody tr");
        foreach (var title in (string[])["Nodes", "Incidents", "Audit"])
        {
            await page.VisitAsync(title);
            foreach (var (miss, hit) in new[] { ("pod=ast12", "POD=east12"), ("n[2-9]", "n[1-2] ast1") })
            {
                await page.GetByLabel("Search").FillAsync(miss);
                await page.GetByText("No matching").WaitForAsync();
                await page.GetByLabel("Search").FillAsync(hit);
                await rows.First.WaitForAsync();
            }

            await page.GetByLabel("Search").FillAsync(new string('x', 1001));
            await page.GetByText(SearchRefusal()).WaitForAsync();
            await Assertions.Expect(page.GetByLabel("Search")).ToBeFocusedAsync();
        }
    }

    private Task<string> ColleagueAsync(params string[] arguments) =>
        files.RunAsync([.. arguments, "--credentials", files.Admin]);
}
