using System.Diagnostics;
using System.Globalization;
using ClusterRas.Daemon.Tests;
using ClusterRas.Sentry;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The page in a real browser, over real daemons, from device records.</summary>
public sealed class PageTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task Panic_AppearsWithoutReload_WithinTwoSeconds_AndTellsItsStory()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]));
        await tab.ShowsAsync("The cluster is healthy: all 3 nodes are up.");

        nodes[3].Kill();
        var telling = nodes[1].Kernel.Tell(RealCluster.Panic(3));
        await nodes.AckedAsync(telling);
        var acked = Stopwatch.GetTimestamp();
        await tab.ShowsAsync("n3 panicked, 1 witness, 1 acked");
        Stopwatch.GetElapsedTime(acked).ShouldBeLessThan(TimeSpan.FromSeconds(2));

        await tab.Page.GetByText("n3 panicked, 1 witness").First.ClickAsync();
        await tab.ShowsAsync("n1 read \"panic\" from the sysSentry device");
        await tab.ShowsAsync("No dump:");
        (await tab.Page.Locator(".window").IsVisibleAsync()).ShouldBeFalse();
        await tab.Page.GetByText("Reports, acks and deliveries").ClickAsync();
        await tab.ShowsAsync("Window of 35.0 s");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task NodeOfAnotherVersion_IsNamedOnTheFirstPage_WithBothVersions()
    {
        var nodes = await StartAsync(3);
        var own = (await nodes[1].StatusAsync())!.Version;
        var other = own[..^1] + (own[^1] == '9' ? '8' : '9');
        await using var tab = await OpenAsync(Address(nodes[1]));
        await tab.ShowsAsync("The cluster is healthy: all 3 nodes are up.");
        (await tab.Page.GetByText("Not all nodes run the same rasd").CountAsync()).ShouldBe(0);

        (await nodes[3].StopAsync()).ShouldBe(0);
        nodes[3].Around = OtherRasd.Around(nodes.Folder, own, other);
        nodes[3].Start();
        await tab.ShowsAsync(
            $"Not all nodes run the same rasd: n3 with {other}; n1, which serves this page, with {own}"
        );
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task PageOfANodeWhoseClockIsWrong_ShowsTimesOfTheMaster_AndSaysSo()
    {
        Assert.SkipWhen(WrongClock.Absence is not null, WrongClock.Absence ?? "");
        var nodes = await StartAsync(3);
        var master = await nodes.MasterAsync();
        var wrong = nodes.Nodes.Last(node => node != master);
        (await wrong.StopAsync()).ShouldBe(0);
        wrong.Around = WrongClock.Around(TimeSpan.FromHours(5));
        wrong.Start();
        await nodes.MasterAsync();
        await using var tab = await OpenAsync(Address(wrong) + "#/incidents");
        await tab.ShowsAsync($"times use the master's clock, {wrong.Name} is 5 h ahead");

        await nodes.AckedAsync(
            master.Kernel.Tell(RealCluster.Panic(nodes.Nodes.First(node => node != wrong && node != master).Number))
        );
        await UntilAsync(tab, "() => document.querySelectorAll('tbody tr').length === 1");
        var shown = await tab.Page.EvaluateAsync<long>(
            "() => Date.parse(document.querySelector('tbody td.time').innerText.replace(' ', 'T'))"
        );
        DateTimeOffset.FromUnixTimeMilliseconds(shown).ShouldBe(DateTimeOffset.UtcNow, TimeSpan.FromMinutes(10));
        await tab.Page.EvaluateAsync("() => { location.hash = '#/'; }");
        await tab.ShowsAsync($"Clocks differ from the master ({master.Name}): {wrong.Name} 5 h ahead");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task NodeInTheAddressBar_Killed_TheSameTabShowsAPanicRaisedAfterwards_WithinFiveSeconds()
    {
        var nodes = await StartAsync(5);
        var master = await nodes.MasterAsync();
        var shown = nodes.Nodes.First(node => node != master);
        var witness = nodes.Nodes.First(node => node != master && node != shown);
        var victim = nodes.Nodes.Last(node => node != master && node != shown && node != witness);
        await using var tab = await OpenAsync(Address(shown));
        await tab.ShowsAsync($"from {shown.Name};");

        shown.Kill();
        victim.Kill();
        await nodes.AckedAsync(witness.Kernel.Tell(RealCluster.Panic(victim.Number)));
        var acked = Stopwatch.GetTimestamp();
        await tab.ShowsAsync($"{victim.Name} panicked, 1 witness");
        Stopwatch.GetElapsedTime(acked).ShouldBeLessThan(TimeSpan.FromSeconds(5));

        (await tab.Page.Locator("#age").InnerTextAsync()).ShouldNotContain($"from {shown.Name};");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task MasterKilled_ThenMoreThanHalf_TheOpenPageSaysWhoLeads_AndThenThatNobodyDoes()
    {
        var nodes = await StartAsync(5);
        var first = await nodes.MasterAsync();
        var shown = nodes.Nodes.First(node => node != first);
        await using var tab = await OpenAsync(Address(shown) + "#/elections");

        first.Kill();
        var second = await nodes.MasterAsync();
        await tab.Page.Locator("tbody tr:first-child", new() { HasText = second.Name }).WaitForAsync();
        await tab.Page.EvaluateAsync("() => { location.hash = '#/'; }");
        await tab.ShowsAsync($"rasd is not running on {first.Name}.");

        var more = nodes.Nodes.Where(node => node != first && node != shown).Take(2).ToList();
        more.ForEach(node => node.Kill());
        await tab.ShowsAsync($"No master: only 2 of 5 voters available, 3 needed; {shown.Name} cannot reach ");
        await tab.ShowsAsync("What to do: start rasd on ");

        more.ForEach(node => node.Start());
        await tab.ShowsAsync($"rasd is not running on {first.Name}.");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task WipedMajority_IsExplainedByThePageAndRasctl_AlthoughAllNodesAreUp()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]));

        nodes[2].Kill();
        nodes[3].Kill();
        foreach (var node in nodes.Nodes.Skip(1))
        {
            Directory.Delete(node.Data, recursive: true);
            node.Start();
        }

        await tab.ShowsAsync("No master: only 1 of 3 voters available, 2 needed; n2, n3 cannot vote with a wiped");
        var health = await Rasctl.RunAsync(nodes.TopologyPath, "health", "--node", "n1");
        health.Status.ShouldBe(2);
        health.Out.ShouldContain("rasctl recover --lost n2,n3");

        nodes[2].Kill();
        nodes[3].Kill();
        await nodes.UntilAsync("the advised command finds a plan", async () =>
            (await Rasctl.RunAsync(nodes.TopologyPath, "recover", "--lost", "n2,n3")).Status == 0
        );
    }

    [Fact]
    public async Task EveryPage_RendersWithItsHeading_AndFitsAPhone()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]), width: 390);
        foreach (var title in new[] { "Overview", "Links", "Incidents", "Serial", "Elections", "Topology", "Audit" })
        {
            await tab.Page.GetByRole(AriaRole.Navigation).GetByRole(AriaRole.Link, new() { Name = title }).ClickAsync();
            await tab.Page.GetByRole(AriaRole.Heading, new() { Name = title, Level = 1 }).WaitForAsync();
            var overhang = await tab.Page.EvaluateAsync<int>(
                "document.documentElement.scrollWidth - document.documentElement.clientWidth"
            );
            overhang.ShouldBeLessThanOrEqualTo(0, title);
        }

        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task Matrix_IsWalkedWithTheArrowKeys()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/links");
        await tab.Page.Locator(".matrix button").First.FocusAsync();
        await tab.Page.Keyboard.PressAsync("ArrowRight");
        var picked = Assertions.Expect(tab.Page.Locator("#picked"));
        await picked.ToContainTextAsync("n1 sees n2 on rail 0: up", new() { Timeout = 30_000 });
        await tab.Page.Keyboard.PressAsync("ArrowDown");
        await tab.Page.Keyboard.PressAsync("ArrowLeft");
        await picked.ToContainTextAsync("n2 sees n1 on rail 0:", new() { Timeout = 30_000 });
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task HostileText_OfALocalProgram_IsShownAsText()
    {
        const string hostile = "<img src=x onerror=\"document.title='owned'\"><script>alert(1)</script>";
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]));
        await nodes[2].Programs.ReportAsync(new ReportRequest { Kind = EventKind.MemoryFault, Text = hostile });
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Incidents" }).ClickAsync();
        (await tab.Page.Locator("tbody .excerpt").First.InnerTextAsync()).ShouldBe(hostile);
        await tab.Page.Locator("tbody a").First.ClickAsync();
        (await tab.Page.Locator(".cause").InnerTextAsync()).ShouldBe(hostile);
        await tab.Page.GetByText("Reports, acks and deliveries").ClickAsync();
        await tab.Page.Locator("details.raw summary").ClickAsync();
        (await tab.Page.Locator("details.raw pre").InnerTextAsync()).ShouldContain("onerror");

        // The node that serves the page had the word by frames, and says over which rail.
        var frames = tab.Page.Locator("table", new() { HasText = "Report copies received" }).Locator("tbody tr");
        (await frames.Locator("td").AllInnerTextsAsync()).ShouldSatisfyAllConditions(
            cells => cells[0].ShouldBe(nodes[2].Name),
            cells => int.Parse(cells[2], CultureInfo.InvariantCulture).ShouldBeGreaterThan(0)
        );
        (await tab.Page.TitleAsync()).ShouldNotContain("owned");
        tab.Errors.ShouldBeEmpty();
    }
}
