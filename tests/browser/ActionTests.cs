using System.Text;
using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class ActionTests(Browser browser) : PageFixture(browser)
{
    private const string Window = """{"hosts": "n1", "why": "test", "for": "5m"}""";

    [Fact]
    public async Task Operator_ActsFromTheIncident_AlsoAfterAFailover_AndIsAudited()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        await nodes.UntilAsync("conditions are enabled", async () =>
            await nodes[1].StatusAsync() is { FeatureLevel.Level: >= 7 }
        );
        await files.RunAsync("nodes", "quarantine", "n3", "--why", "bad fan", "--credentials", files.Admin);
        var id = await SampleCrash.PanicAsync(nodes, nodes[3]);
        string[] show = ["events", "show", id, "--credentials", files.Admin];
        (await files.RunAsync(show)).ShouldMatch("before +critical quarantine.*bad fan");
        (await files.RunAsync([.. show, "--json"])).ShouldContain("\"preceding_conditions\":[{\"type\":\"quarantine\"");
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/");
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        await tab.Page.Locator(".nodes .node", new() { HasText = "quarantined" }).WaitForAsync();
        await tab.Page.GetByText("n3 panicked, 1 witness").ClickAsync();
        var dialog = tab.Page.GetByRole(AriaRole.Dialog);

        await ActAsync("Release", why: " ");
        await tab.ShowsAsync("Reason must not be blank.");
        await tab.ShouldBeAccessibleAsync("dialog");
        await tab.Page.Keyboard.PressAsync("Escape");
        await tab.ShootAsync("actions");
        await ActAsync("Release", "new fan");
        await ActAsync("Quarantine", "still hot");
        await files.RunAsync("maintenance", "n[2-3]", "--for", "1h", "--credentials", files.Admin);
        await ActAsync("End for this node", "cooled");
        (await files.RunAsync("mute", "list", "--credentials", files.Admin)).ShouldContain("n2 (maintenance)");
        await ActAsync("Start maintenance", SampleCrash.Markup);
        await tab.ShowsAsync($"(ada: {SampleCrash.Markup})");
        await ActAsync("Close incident", "scrapped");
        await tab.ShowsAsync("Closed: resolved by an operator.");
        await tab.ShowsAsync("rasctl nodes release n3");

        nodes[1].Kill();
        await nodes.MasterAsync();
        await UntilAsync(tab, "() => /from n[23];/.test(document.querySelector('#age').textContent)");
        await ActAsync("Take");
        await tab.ShowsAsync("taken by ada");
        await ActAsync("End maintenance", "done");
        await tab.ShowsAsync("Start maintenance…");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Audit" }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Cell, new() { Name = "done", Exact = true }).WaitForAsync();
        (await tab.Page.Locator("tbody tr:has(bdi:text-is('ada')) td:last-child").AllInnerTextsAsync()).ShouldBe([
            "done",
            "–",
            "scrapped",
            SampleCrash.Markup,
            "cooled",
            "still hot",
            "new fan",
        ]);
        tab.Errors.ShouldBeEmpty();

        async Task ActAsync(string button, string? why = null)
        {
            await tab.Page.GetByRole(AriaRole.Button, new() { Name = $"{button}…" }).ClickAsync();
            if (why is not null)
            {
                await dialog.GetByLabel("Reason").FillAsync(why);
            }

            await dialog.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
        }
    }

    [Fact]
    public async Task Operator_TakesAnIncident_AddsANote_AndMarksItsCrashAsKnown()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        var id = await SampleCrash.PanicAsync(nodes, nodes[3]);
        await files.RunAsync("events", "attach", id, SampleCrash.Save(nodes, 1), "--credentials", files.Admin);
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/");
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        await tab.Page.GetByText("n3 panicked, 1 witness").ClickAsync();

        await ActAsync("Take");
        await tab.ShowsAsync("taken by ada");
        await ActAsync("Add note", ("text", SampleCrash.Markup));
        await tab.ShowsAsync($"ada: {SampleCrash.Markup}");
        await ActAsync("Mark as known", ("note", "OPS-123 <b>"), ("link", "https://bugs.test/123"));
        await tab.ShowsAsync("marked by ada");
        (await tab.Page.Locator(".triage a").GetAttributeAsync("href")).ShouldBe("https://bugs.test/123");
        await tab.ShootAsync("notes");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "All incidents" }).ClickAsync();
        await tab.ShowsAsync("taken by ada, 1 note");
        await tab.ShootAsync("notes-list");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Trends" }).ClickAsync();
        await tab.ShowsAsync("OPS-123 <b>");
        await tab.ShootAsync("notes-trends");
        tab.Errors.ShouldBeEmpty();

        async Task ActAsync(string button, params (string Name, string Value)[] fields)
        {
            var dialog = tab.Page.GetByRole(AriaRole.Dialog);
            await tab.Page.GetByRole(AriaRole.Button, new() { Name = $"{button}…" }).ClickAsync();
            foreach (var (name, value) in fields)
            {
                await dialog.Locator($"[name={name}]").FillAsync(value);
            }

            await dialog.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
            await dialog.WaitForAsync(new() { State = WaitForSelectorState.Hidden });
        }
    }

    [Fact]
    public async Task Operator_ClearsACondition_OnAPhone()
    {
        var nodes = Create(1);
        var log = Path.Combine(Path.GetDirectoryName(nodes.TopologyPath)!, "gpu.kmsg");
        await File.WriteAllTextAsync(
            log,
            "2,1,1000000,-;NVRM: Xid (PCI:0000:3b:00): 79, pid=900, name=job, GPU has fallen off the bus.\n"
        );
        nodes[1].Options.AddRange(["--kmsg-file", log]);
        var files = await TlsFiles.StartAsync(nodes);
        await nodes[1].StopAsync();
        nodes[1].Options[nodes[1].Options.IndexOf("--sources") + 1] = "kmsg";
        nodes[1].Start();
        await nodes.MasterAsync();
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/", width: 390);
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        await tab.Page.Locator(".outages").GetByRole(AriaRole.Link, new() { Name = "n1", Exact = true }).ClickAsync();
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Clear…" }).WaitForAsync();
        (
            await tab
                .Page.GetByRole(AriaRole.Region, new() { Name = "Conditions", Exact = true })
                .EvaluateAsync<bool>("table => table.scrollWidth <= table.clientWidth")
        ).ShouldBeTrue();
        await tab.ShootAsync("clear");

        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Clear…" }).ClickAsync();
        var dialog = tab.Page.GetByRole(AriaRole.Dialog);
        await dialog.GetByLabel("Reason").FillAsync("reseated");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Clear" }).ClickAsync();

        await tab.ShowsAsync("Recently cleared conditions");
        (await files.RunAsync("audit", "--credentials", files.Admin)).ShouldMatch(
            "ada +cleared gpu-failed .*on n1 .*reseated"
        );
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task WrongRole_OtherSite_PlainHttp_AndBadInput_ChangeNothing()
    {
        var nodes = Create(1);
        nodes[1].Options.Add("--insecure");
        var files = await TlsFiles.StartAsync(nodes);
        var home = $"https://{nodes[1].Node.Dies[0].Grpc}/";
        await using var tab = await OpenAsync(home);
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        var ticket = await tab.Page.EvaluateAsync<string>("localStorage.getItem('session /').split(' ')[0]");
        var session = $"Authorization: Session {ticket}";
        var reporter = $"Authorization: Bearer {await files.TokenAsync("bob", "reporter")}";
        using var http = new HttpClient(files.Handler(null));
        using var withCertificate = new HttpClient(files.Handler(files.KeyPair("admin/client")));
        var url = $"{home}api/v1/maintenance";

        (await PostAsync(http, url, Window)).ShouldStartWith("401");
        (await PostAsync(http, $"{url}?ticket={ticket}", Window)).ShouldStartWith("401");
        (await PostAsync(http, url, Window, reporter)).ShouldMatch("^403 .*needs operator");
        (await PostAsync(http, url.Replace("https", "http"), Window, session)).ShouldMatch("^403 .*need TLS");
        (await PostAsync(withCertificate, url, Window, "Sec-Fetch-Site: same-site")).ShouldMatch("^403 .*another site");
        (await PostAsync(http, url, Window.Replace("5m", "-1"), session)).ShouldMatch("^400 .*takes a duration");
        (await PostAsync(http, url, Window.Replace("n1", "n1,n9"), session)).ShouldMatch("^404 .*no node .*n9");
        (await nodes[1].Operator.ListActsAsync(new(), RealNode.Soon)).Acts.ShouldBeEmpty();

        (await PostAsync(http, url, Window, session)).ShouldStartWith("200");
        var mute = (await nodes[1].Operator.ListMutesAsync(new(), RealNode.Soon)).Mutes.ShouldHaveSingleItem();
        (mute.NodeName, mute.By, mute.Maintenance).ShouldBe(("n1", "ada", true));
    }

    [Fact]
    public async Task WithoutTls_TheConsoleIsReadOnly_AndADrillRaisesNoAlarm()
    {
        var nodes = await StartAsync(1);
        await nodes[1].Operator.DrillAsync(new() { Kind = EventKind.Panic, VictimNodeName = "n1" }, RealNode.Soon);
        await using var tab = await OpenAsync($"{Address(nodes[1])}#/incidents");
        await tab.Page.Locator("tbody .number a").ClickAsync();

        await tab.ShowsAsync("Read-only: actions need TLS and a login.");
        await tab.ShowsAsync("None: this is a drill");
        (await tab.Page.Locator(".node-actions button, main .bad").CountAsync()).ShouldBe(0);
        using var http = new HttpClient();
        (await PostAsync(http, $"{Address(nodes[1])}api/v1/maintenance", Window)).ShouldStartWith("403");
    }

    private static async Task<string> PostAsync(HttpClient http, string url, string json, params string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url);

        // rasd may close a connection after a refusal, and a POST that reuses it is not retried.
        request.Headers.ConnectionClose = true;
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        foreach (var header in headers.Select(header => header.Split(": ")))
        {
            request.Headers.Add(header[0], header[1]);
        }

        using var answer = await http.SendAsync(request);
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
    }
}
