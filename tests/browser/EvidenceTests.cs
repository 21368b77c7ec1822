using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class EvidenceTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task AnOpenIncidentPage_GainsTheCauseAndTrace_AsText_AndLinksTheSameCrash()
    {
        var nodes = await StartAsync(3);
        var first = await SampleCrash.PanicAsync(nodes, nodes[2]);
        var second = await SampleCrash.PanicAsync(nodes, nodes[3]);
        await AttachAsync(first, pid: 11);
        await using var tab = await OpenAsync($"{Address(nodes[1])}#/incidents/{second}");
        await tab.ShowsAsync("No stack trace:");

        await AttachAsync(second, pid: 22);

        await tab.ShowsAsync("example_poll+0x114");
        await tab.ShowsAsync("Same crash on 2 nodes (n2, n3)");
        (await tab.Page.Locator(".diagnosis").InnerTextAsync()).ShouldContain("NULL pointer dereference");
        await tab.Page.Locator(".attachment pre", new() { HasText = SampleCrash.Markup }).WaitForAsync();
        await tab.Page.Locator(".frames").WaitForAsync();
        (await tab.Page.Locator(".frames li").AllInnerTextsAsync()).ShouldBe([
            "example_complete_rq+0x2a/0x90 [example]",
            "example_poll+0x114/0x2b0 [example]",
            "bio_poll+0xb1/0x110",
        ]);
        (await Rasctl.RunAsync(nodes.TopologyPath, "events", "show", second, "--node", "n1")).Out.ShouldContain(
            "frames    example_complete_rq+0x2a/0x90 [example]\n"
        );
        var next = (await tab.Page.Locator(".next-step").BoundingBoxAsync())!;
        (next.Y + next.Height).ShouldBeLessThan(720, "the answer fits a laptop's first screen");
        (await tab.Page.Locator(".lacking").InnerTextAsync()).ShouldNotContain("stack trace");
        await tab.Page.Locator(".attachment summary", new() { HasText = "kernel log" }).ClickAsync();
        await tab.ShowsAsync("app[22]");
        await tab.ShouldBeAccessibleAsync("crash");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = $"incident {first}" }).ClickAsync();
        await tab.ShowsAsync("PID: 11 ");
        (await tab.Page.TitleAsync()).ShouldNotContain("owned");
        tab.Errors.ShouldBeEmpty();

        async Task AttachAsync(string id, int pid)
        {
            var run = await Rasctl.RunAsync(nodes.TopologyPath, "events", "attach", id, SampleCrash.Save(nodes, pid));
            run.Status.ShouldBe(0, run.Error);
        }
    }

    [Fact]
    public async Task ADump_IsFollowedFromIncompleteToComplete()
    {
        var nodes = Create(3);
        var store = Directory.CreateDirectory(Path.Combine(nodes.Folder, "crash"));
        nodes[1].Options.AddRange(["--dump-dir", store.FullName]);
        await nodes.StartAsync();
        var id = await SampleCrash.PanicAsync(nodes, nodes[3]);
        nodes[3].Freeze();
        await using var tab = await OpenAsync($"{Address(nodes[2])}#/incidents/{id}");
        await tab.ShowsAsync("No dump:");

        var dump = store.CreateSubdirectory($"n3-{DateTime.UtcNow:yyyy-MM-dd-HH:mm:ss}").FullName;
        File.WriteAllText($"{dump}/vmcore-dmesg.txt", SampleCrash.Log(pid: 11));
        File.WriteAllBytes($"{dump}/vmcore-incomplete", new byte[3 << 20]);
        await tab.ShowsAsync("A reset now would lose the dump", withinMs: 60_000);
        await tab.ShowsAsync("example_poll+0x114");
        File.Move($"{dump}/vmcore-incomplete", $"{dump}/vmcore");

        await tab.Page.GetByText($"{dump}/vmcore", new() { Exact = true }).WaitForAsync();
        (await tab.Page.Locator(".facts").InnerTextAsync()).ShouldMatch(@"\bcomplete\s+3\.0 MiB");
        (await tab.Page.Locator(".diagnosis").InnerTextAsync()).ShouldNotContain("would lose the dump");
        tab.Errors.ShouldBeEmpty();
    }
}
