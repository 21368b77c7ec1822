using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The Incidents, Audit and Trends pages, on one cluster that loses its servers one by one.</summary>
public sealed class RecordPagesTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task PagesLeadToTheirSubject_FollowAFailover_AndShowThePendingReportWithoutAQuorum()
    {
        var nodes = await StartAsync(3);
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/incidents", width: 390, height: 667);
        await tab.ShowsAsync("No incidents.");

        await nodes[2].Programs.ReportAsync(new() { Kind = EventKind.MemoryFault, Text = "bad DIMM" });
        var rack = new NodeLabel { Key = "rack", Value = "r12" };
        await nodes[1].Inventory.LabelNodesAsync(new() { Hosts = "n3", Set = { rack } });
        var maintenance = new Mute
        {
            NodeName = "n[1-2]",
            Maintenance = true,
            UntilUnixMs = (ulong)DateTimeOffset.UtcNow.AddHours(2).ToUnixTimeMilliseconds(),
            By = "ana",
        };
        var window = (await nodes[1].Operator.MuteAsync(new() { Mute = maintenance })).Mute.Id;
        await nodes[1].Operator.UnmuteAsync(new() { Id = window, By = "bob" });
        var id = await SampleCrash.PanicAsync(nodes, nodes[3]);
        await RunAsync(nodes, $"events attach {id} {SampleCrash.Save(nodes, 1)}");
        await RunAsync(nodes, $"events note {id} reseated");
        var signature = (await nodes.SameOnAllAsync("the trace", all => all.Any(one => one.Signature != "")))
            .Single(one => one.Signature != "")
            .Signature;
        await RunAsync(nodes, $"issues add {signature} --note OPS-7");

        await OnAPhone_TheFirstIncidentIsOnTheFirstScreen_WithItsHeadingsAsync(tab);
        await tab.Page.SetViewportSizeAsync(1280, 900);
        await FiltersAndSignatures_LeadToTheirIncidentsAsync(tab, id, signature);
        await AuditEntries_NameTheirNodes_AndAreSearched_AsInRasctlAsync(tab, nodes, window);
        await ChartAndCsv_FollowAFailoverAsync(tab, nodes, signature);
        await WithoutAQuorum_EveryPageWarns_AndShowsThePendingReportAsync(tab, nodes);
        tab.Errors.ShouldBeEmpty();
    }

    private static async Task OnAPhone_TheFirstIncidentIsOnTheFirstScreen_WithItsHeadingsAsync(Tab tab)
    {
        var row = tab.Page.Locator("tbody tr").First;
        await row.GetByText("known issue 1 note").WaitForAsync();

        var cause = (await row.Locator(".excerpt").BoundingBoxAsync())!;
        (cause.Y + cause.Height).ShouldBeLessThan(667);
        (
            await row.EvaluateAsync<string[]>(
                "row => [...row.cells].map(cell => getComputedStyle(cell, '::before').content.slice(1, -1))"
            )
        ).ShouldBe(["ID", "Opened", "Node", "Kind", "State", "Downtime", "Cause"]);
        await tab.ShootAsync("incidents");
    }

    private static async Task FiltersAndSignatures_LeadToTheirIncidentsAsync(Tab tab, string id, string signature)
    {
        await tab.Page.GetByLabel("State").SelectOptionAsync("closed");
        await RowsAreAsync(tab, "bad DIMM");
        await tab.Page.GetByLabel("State").SelectOptionAsync("");
        await tab.Page.GetByLabel("Search").FillAsync("rack=r12 reseat");
        await RowsAreAsync(tab, "NULL pointer");

        await Link(tab, id).ClickAsync();
        await Link(tab, signature).ClickAsync();
        await tab.ShowsAsync($"Only incidents with the signature {signature}");
        await RowsAreAsync(tab, "NULL pointer");
        await Link(tab, "Remove this filter").ClickAsync();
        await RowsAreAsync(tab, "NULL pointer", "bad DIMM");

        await Link(tab, "Known issues").ClickAsync();
        await RowsAreAsync(tab, "OPS-7");
        await tab.ShootAsync("issues");
        await Link(tab, signature).ClickAsync();
        await RowsAreAsync(tab, "NULL pointer");
    }

    private static async Task AuditEntries_NameTheirNodes_AndAreSearched_AsInRasctlAsync(
        Tab tab,
        RealCluster nodes,
        ulong window
    )
    {
        string[] sentences =
        [
            $"ended maintenance {window} of n[1-2], started by ana",
            "started maintenance of n[1-2] for 2 h",
        ];
        await Link(tab, "Audit").ClickAsync();
        await tab.ShowsAsync("added a note to incident");
        await tab.ShootAsync("audit");

        await tab.Page.GetByLabel("Search").FillAsync("n2 maint");

        await RowsAreAsync(tab, sentences);
        var lines = (await RunAsync(nodes, "audit --search n[2]")).TrimEnd().Split('\n')[1..];
        lines
            .Zip(sentences, (line, sentence) => line.Contains(sentence, StringComparison.Ordinal))
            .ShouldBe([true, true]);
        lines.Length.ShouldBe(2);
    }

    private static async Task ChartAndCsv_FollowAFailoverAsync(Tab tab, RealCluster nodes, string signature)
    {
        // After its reboot, n3 can vote again.
        nodes[3].Kill();
        nodes[3].NewBoot();
        await nodes.StartAsync(nodes[3]);
        await nodes.UntilAsync("all three vote", async () =>
            (await nodes[3].StatusAsync())?.Members.All(member => member.Voter) == true
        );

        // The tab has drawn no chart yet, so it must have fetched the library in advance.
        nodes[1].Kill();
        await Link(tab, "Trends").ClickAsync();

        await tab.Page.Locator(".plot canvas").WaitForAsync();
        var csv = Link(tab, "Top signatures: CSV");
        (await csv.GetAttributeAsync("href"))!.ShouldNotStartWith(Address(nodes[1]));
        var download = await tab.Page.RunAndWaitForDownloadAsync(() => csv.ClickAsync());
        (await File.ReadAllLinesAsync(await download.PathAsync()))[1].ShouldContain(signature);
        (await Link(tab, signature).GetAttributeAsync("href")).ShouldBe($"#/incidents?signature={signature}");
    }

    private static async Task WithoutAQuorum_EveryPageWarns_AndShowsThePendingReportAsync(Tab tab, RealCluster nodes)
    {
        nodes[3].Kill();
        _ = nodes[2].Kernel.Tell(RealCluster.Panic(3));

        foreach (var title in (string[])["Incidents", "Nodes", "Readiness", "Audit"])
        {
            await tab.Page.GetByRole(AriaRole.Navigation).GetByRole(AriaRole.Link, new() { Name = title }).ClickAsync();
            await tab.Page.GetByRole(AriaRole.Heading, new() { Name = title, Level = 1 }).WaitForAsync();
            await tab.Page.Locator("#banner.bad", new() { HasText = "This page may be out of date" }).WaitForAsync();
            await tab.Page.Locator(".pending li", new() { HasText = "n3 panicked" }).WaitForAsync();
        }

        await tab.Page.GetByLabel("Search").FillAsync("nothing-has-this");
        await tab.ShowsAsync("This list is not current.");
        await tab.ShootAsync("pending");
        var status = await Rasctl.RunAsync(nodes.TopologyPath, "status", "--node", "n2");
        status.Out.ShouldContain("pending  n3 panicked, ");
    }

    /// <summary>Until the table has exactly these rows, each with its text.</summary>
    private static Task<IJSHandle> RowsAreAsync(Tab tab, params string[] texts) =>
        tab.Page.WaitForFunctionAsync(
            """
            texts => {
                const rows = [...document.querySelectorAll('tbody tr')];
                return rows.length === texts.length && rows.every((row, at) => row.textContent.includes(texts[at]));
            }
            """,
            texts
        );

    private static ILocator Link(Tab tab, string name) =>
        tab.Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    private static async Task<string> RunAsync(RealCluster nodes, string command)
    {
        var run = await Rasctl.RunAsync(nodes.TopologyPath, [.. command.Split(' '), "--node", "n1", "--timeout=60000"]);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }
}
