using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class OutOfServiceTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task Outage_IsOnTheFirstPage_IsTakenAndUpdatedOnItsNodesPage_AndCountsInTrends()
    {
        var nodes = Create(1);
        var files = await TlsFiles.StartAsync(nodes);
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/");
        var page = tab.Page;
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        await files.RunAsync(
            "nodes",
            "quarantine",
            "n1",
            "--why",
            "bad GPU",
            "--ticket",
            SampleCrash.Markup,
            "--due",
            "14d",
            "--credentials",
            files.Admin
        );

        var list = page.GetByRole(AriaRole.Region, new() { Name = "Nodes out of service" });
        await list.GetByText(SampleCrash.Markup).WaitForAsync();
        await list.GetByText("a person").WaitForAsync();
        await tab.ShouldBeAccessibleAsync("out-overview");

        await list.GetByRole(AriaRole.Link, new() { Name = "n1", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Take over outage…" }).ClickAsync();
        await page.Form().ChooseAsync("Take over outage");
        await page.GetByRole(AriaRole.Button, new() { Name = "Give up outage…" }).WaitForAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Update outage…" }).ClickAsync();
        await page.Form().GetByLabel("Note").FillAsync("part ordered");
        await page.Form().GetByLabel("Due").FillAsync("soon");
        await page.Form().ChooseAsync("Update outage");
        await page.Form().GetByText("takes a duration").WaitForAsync();
        await page.Form().GetByLabel("Due").FillAsync("3d");
        await page.Form().ChooseAsync("Update outage");
        await page.Locator(".outages").GetByText("part ordered").WaitForAsync();
        await tab.ShouldBeAccessibleAsync("out-node");

        await page.VisitAsync("Trends");
        var report = page.GetByRole(AriaRole.Region, new() { Name = "Outages", Exact = true });
        await report.GetByText("quarantine").WaitForAsync();
        await page.GetByLabel("Group by").SelectOptionAsync("node");
        await report.GetByRole(AriaRole.Link, new() { Name = "n1" }).WaitForAsync();
        await tab.ShouldBeAccessibleAsync("out-trends");
        tab.Errors.ShouldBeEmpty();
    }
}
