namespace ClusterRas.Browser.Tests;

public sealed class ReadinessTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task ThePage_GroupsFindings_KeepsTextAsText_AndShowsADeadNodeAsUnknown()
    {
        const string markup = "<img src=x onerror=alert(1)>";
        var nodes = Create(3);
        foreach (var node in nodes.Nodes)
        {
            var root = Path.Combine(nodes.Folder, $"root-{node.Name}");
            Directory.CreateDirectory($"{root}/proc/sys/kernel");
            await File.WriteAllTextAsync($"{root}/proc/cmdline", node.Number == 2 ? "ro" : "crashkernel=256M");
            await File.WriteAllTextAsync($"{root}/proc/sys/kernel/core_pattern", markup);
            node.Options.AddRange(["--doctor-root", root]);
        }

        await nodes.StartAsync();
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/readiness");
        await tab.ShowsAsync("0 of 3 nodes");
        (await RowAsync("KD01")).ShouldMatch(@"fail.*\tn2\tno crashkernel=.*reboot");
        (await RowAsync("KD33")).ShouldContain($"\tall\tkernel.core_pattern = {markup}");

        await tab.Page.Locator("a.node:has-text('n3')").ClickAsync();
        await tab.ShowsAsync("All checks of n3");
        (await RowAsync("KD01")).ShouldMatch(@"ok.*\tn3\tcrashkernel=256M");

        nodes[3].Kill();
        await nodes.UntilAsync("n3 is unknown", async () =>
        {
            await tab.Page.GetByText("Check again").ClickAsync();
            return await tab.Page.Locator("a.node.unknown").CountAsync() == 1;
        });
        (await RowAsync("Not checked")).ShouldContain("cannot ask its rasd");
        tab.Errors.ShouldBeEmpty();

        await tab.Page.RouteAsync("**/api/v1/readiness*", route => route.AbortAsync());
        await tab.Page.GetByText("Check again").ClickAsync();
        await tab.ShowsAsync("from an earlier check");

        Task<string> RowAsync(string check) =>
            tab.Page.Locator($"tr:has(td:nth-child(2):has-text('{check}'))").InnerTextAsync();
    }
}
