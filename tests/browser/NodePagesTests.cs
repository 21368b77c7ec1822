using System.Text.Json.Nodes;
using ClusterRas.Daemon.Tests;
using ClusterRas.Fabric;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The overview and the node pages, on three servers, the real agent c1, and cn1 to cn20 in maintenance.</summary>
public sealed class NodePagesTests(Browser browser) : PageFixture(browser)
{
    private const string Rows =
        "() => [...document.querySelectorAll('tbody tr')].map((row) => `${row.cells[0].textContent} ${row.cells[2].textContent.slice(2)}`)";

    private const string Rules = """
        { "version": 1, "rules": [{ "name": "hba-stuck", "pattern": "^(?<subject>hba\\d+): stuck", "note": "OPS-7", "condition": { "severity": "critical" } }] }
        """;

    private RealCluster nodes = null!;
    private TlsFiles files = null!;
    private Tab tab = null!;

    [Fact(Explicit = IsLong)]
    public async Task Pages_ShowTheFacts_AgreeWithRasctl_AndCallNothingReadyWithoutAQuorum()
    {
        nodes = Create(3, new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
        foreach (var node in nodes.Nodes)
        {
            node.Options.AddRange(["--doctor-root", nodes.Folder]);
        }

        files = await TlsFiles.StartAsync(nodes);
        string[] tokens = [await files.TokenAsync("site", "join"), await files.TokenAsync("vera", "viewer")];
        using var logind = new FakeLogind(nodes.Folder);
        using var agent = new RealAgent(nodes, files, sources: "kmsg");
        await StartAgentAsync(agent, logind, tokens[0]);
        await using var opened = tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/");
        await tab.SignInAsync(tokens[1]);
        await RasctlAsync("nodes add cn[1-20] --label rack=east-12");
        await RasctlAsync("maintenance cn[1-20] --for 1h");

        await PoweredOffInMaintenanceIsOffAsync(tokens[0]);
        await FiltersTestFactsAsync(tokens[0]);
        await ConsoleAndRasctlAgreeAsync();
        await PhoneShowsTheIncidentAndTheHeadlineLeadsToItAsync();
        await AgentHasItsChecksAndSerialConsoleAsync();
        await NothingIsReadyWithoutAQuorumAsync();
        tab.Errors.ShouldBeEmpty();
    }

    private static Task HasAsync(ILocator place, string text) =>
        Assertions.Expect(place).ToContainTextAsync(text, new() { Timeout = 30_000 });

    /// <summary>Only the check of its rasd counts, so that it is ready.</summary>
    private async Task StartAgentAsync(RealAgent agent, FakeLogind logind, string token)
    {
        var skipped = Evidence.Doctor.CheckCatalog.Ids.Where(id => id != "CR01").Select(id => $"\"{id}\"");
        var config = Path.Combine(nodes.Folder, "agent.json");
        await File.WriteAllTextAsync(
            config,
            $$"""
            { "version": 1, "doctor_skip": [{{string.Join(',', skipped)}}], "kernel_log_rules": "rules.json",
              "checks": [{ "name": "disk", "command": ["/bin/true"] }] }
            """
        );
        await File.WriteAllTextAsync(Path.Combine(nodes.Folder, "rules.json"), Rules);
        await File.WriteAllTextAsync(agent.TokenPath, token);
        agent.Start(logind, "--config", config);
    }

    private async Task PoweredOffInMaintenanceIsOffAsync(string token)
    {
        await JoinAsync(4, token);
        await ReportAsync("cn4", EventKind.KernelReboot, "kernel: poweroff");

        await HasAsync(tab.Page.Locator(".site a.node[href$='/cn4'] .state"), "off");
        await tab.ShowsAsync("cn4 announced a power-off");
        await tab.Page.Locator("main > .headline:not(.bad):not(:has-text('cn4'))").WaitForAsync();
    }

    private async Task FiltersTestFactsAsync(string token)
    {
        await Task.WhenAll(JoinAsync(1, token), JoinAsync(2, token), JoinAsync(3, token));
        await nodes[1].Inventory.QuarantineNodesAsync(new() { Hosts = "cn[1-3]", Why = "fans" }, RealNode.Soon);
        await ReportAsync("cn3", EventKind.Panic, "oops");
        var (legend, cards) = (tab.Page.Locator(".heat-legend"), tab.Page.Locator(".site a.node"));

        await HasAsync(legend, "1 down");
        await legend.GetByText("20 maintenance").ClickAsync();
        await tab.ShowsAsync("20 of 24 nodes match.");
        (await cards.CountAsync()).ShouldBe(20);
        await legend.GetByText("Show all").ClickAsync();
        foreach (var (words, count) in new[] { ("critical", 3), ("never joined", 16), ("ast-1 N1", 11) })
        {
            await tab.Page.GetByLabel("Search").FillAsync(words);
            await tab.ShowsAsync($"{count} of 24 nodes match.");
        }

        await GoAsync("nodes");
        await tab.Page.GetByLabel("Show only").SelectOptionAsync("maintenance");
        await UntilAsync(tab, "() => document.querySelectorAll('tbody tr').length === 20");
    }

    private async Task ConsoleAndRasctlAgreeAsync()
    {
        // They send no heartbeats. Once that is noticed, no state changes any more.
        await GoAsync("nodes");
        await HasAsync(tab.Page.Locator(".matches"), "4 up, 2 rasd down, 1 panicked, 1 off, 16 never joined");
        string[] filters =
        [
            "",
            "is=maintenance",
            "is=critical",
            "search=n2",
            "state=off",
            "severity=warning",
            "capture=none",
            "role=server",
        ];
        var replies = await Task.WhenAll(
            filters.Select(filter => RasctlAsync($"nodes --json{(filter.Length > 0 ? " --" : "")}{filter}"))
        );
        foreach (var (filter, reply) in filters.Zip(replies))
        {
            var expected = JsonNode.Parse(reply)!["nodes"]!
                .AsArray()
                .Select(node => $"{node!["name"]} {TextOf((string)node["state"]!)}")
                .ToList();
            expected.ShouldNotBeEmpty(filter);
            await GoAsync($"nodes?{filter}");
            await nodes.UntilAsync($"'{filter}' shows {string.Join(", ", expected)}", async () =>
                (await tab.Page.EvaluateAsync<string[]>(Rows)).SequenceEqual(expected)
            );
        }

        static string TextOf(string word) =>
            Views.EnumNames.Text(Enum.GetValues<NodeState>().Single(state => Views.EnumNames.Word(state) == word));
    }

    private async Task PhoneShowsTheIncidentAndTheHeadlineLeadsToItAsync()
    {
        await tab.Page.SetViewportSizeAsync(390, 664);
        (
            await tab
                .Page.Locator("tbody tr:first-child td:nth-child(3)")
                .EvaluateAsync<string>("(cell) => getComputedStyle(cell, '::before').content")
        ).ShouldContain("State");
        await GoAsync("");
        var first = tab.Page.Locator(".open li").First;
        await HasAsync(first, "cn3 panicked");
        await Assertions.Expect(first).ToBeInViewportAsync(new() { Ratio = 1 });
        await tab.ShootAsync("agents");

        await tab
            .Page.Locator(".headline")
            .GetByRole(AriaRole.Link, new() { Name = "3 nodes are quarantined." })
            .ClickAsync();
        await HasAsync(tab.Page.Locator(".matches"), "2 rasd down, 1 panicked");
        await tab.Page.GoBackAsync();
        await tab.Page.Locator(".headline").GetByRole(AriaRole.Link, new() { Name = "cn3 panicked." }).ClickAsync();
        await HasAsync(tab.Page.Locator("h1"), "cn3, panic");
        await tab.Page.SetViewportSizeAsync(1280, 900);
    }

    private async Task AgentHasItsChecksAndSerialConsoleAsync()
    {
        await GoAsync("serial");
        await tab.Page.Locator(".node-choice").GetByText("c1", new() { Exact = true }).ClickAsync();
        await tab.ShowsAsync("no reachable node has the serial console of c1");

        await GoAsync("nodes/c1");
        await tab.ShowsAsync("none: a panic shows only as an unresponsive node");
        await HasAsync(tab.Page.GetByRole(AriaRole.Region, new() { Name = "Health checks" }), "disk");
        await tab.ShowsAsync("In this cluster, kernel log rules differ");
        await HasAsync(tab.Page.Locator(".readiness .lead .badge.good"), "ready");
        await tab.ShouldBeAccessibleAsync("agent");
    }

    private async Task NothingIsReadyWithoutAQuorumAsync()
    {
        await GoAsync("readiness");
        await tab.Page.Locator("a.node.good", new() { HasText = "c1" }).WaitForAsync();

        nodes[2].Kill();
        nodes[3].Kill();

        await tab.ShowsAsync("crash: 0 of 24 nodes.");
        await HasAsync(tab.Page.Locator("a.node[href$='=c1']"), "not ready");
        await GoAsync("nodes?role=agent&state=up");
        await HasAsync(tab.Page.Locator("tbody .badge.unknown"), "up (unconfirmed)");
        await GoAsync("");
        await HasAsync(tab.Page.Locator(".heat-legend"), "unknown");
        (await tab.Page.Locator(".heat-legend").InnerTextAsync()).ShouldNotContain("healthy");
    }

    private Task<AgentJoinReply> JoinAsync(int number, string token)
    {
        var network = nodes[1].Node.Dies[0].Grpc.Host.Split('.')[1];
        return new AgentCaller(nodes, files, $"cn{number}", $"127.{network}.9.{number}").JoinAsync(token);
    }

    private async Task ReportAsync(string node, EventKind kind, string text) =>
        await nodes[1]
            .Programs.ReportAsync(
                new()
                {
                    NodeName = node,
                    Kind = kind,
                    Text = text,
                },
                RealNode.Soon
            );

    private Task<string> RasctlAsync(string line) =>
        files.RunAsync([.. line.Split(' '), "--node", "n1", "--credentials", files.Admin, "--timeout=60000"]);

    private async Task GoAsync(string route) =>
        await tab.Page.EvaluateAsync("(route) => { location.hash = `#/${route}`; }", route);
}
