using System.Text;
using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class ActionTests(Browser browser) : PageBed(browser)
{
    private const string FromConsole = "X-Requested-With: console";
    private const string Form = "node=n1&why=test&minutes=5";

    [Fact]
    public async Task Operator_ActsFromTheIncident_AlsoAfterAFailover_AndIsAudited()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        await nodes.UntilAsync(
            "conditions are enabled",
            async () => await nodes[1].StatusAsync() is { FeatureLevel.Level: >= 7 }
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
        await tab.ShowsAsync("Refused: the field \"why\" needs one value that is not blank");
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
        await ActAsync("End maintenance", "done");
        await tab.ShowsAsync("Start maintenance…");

        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Audit" }).ClickAsync();
        await tab.ShowsAsync("ended mute");
        (await tab.Page.Locator("tbody tr:has(td:text-is('ada')) td:last-child").AllInnerTextsAsync()).ShouldBe([
            "done",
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
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "gpu-failed" }).ClickAsync();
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
            "clear +n1 gpu-failed .*ada.*reseated"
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
        var session = (await tab.Page.Context.CookiesAsync()).Single();
        var cookie = $"Cookie: {session.Name}={session.Value}";
        var reporter = $"Authorization: Bearer {await files.TokenAsync("bob", "reporter")}";
        using var http = new HttpClient(files.Handler(null));
        using var withCertificate = new HttpClient(files.Handler(files.KeyPair("admin/client")));
        var url = $"{home}api/actions/maintenance";

        (await PostAsync(http, url, Form, FromConsole)).ShouldStartWith("401");
        (await PostAsync(http, url, Form, FromConsole, reporter)).ShouldMatch("^403 .*needs operator");
        (await PostAsync(http, url.Replace("https", "http"), Form, FromConsole, cookie)).ShouldMatch(
            "^403 .*read-only"
        );
        string[] foreign =
        [
            await PostAsync(http, url, Form, cookie),
            await PostAsync(http, url, Form, cookie, FromConsole, "Sec-Fetch-Site: same-site"),
            await PostAsync(withCertificate, url, Form),
            await PostAsync(withCertificate, $"{url}?ticket=wrong", Form),
        ];
        foreign.ShouldAllBe(answer => answer.StartsWith("403 the request did not come from the console"));
        foreach (
            var form in (string[])
                ["why=a&minutes=5", "node=n1&why=a&minutes=-1", $"{Form}999999999999", $"{Form}&node=n2"]
        )
        {
            (await PostAsync(http, url, form, cookie, FromConsole)).ShouldStartWith(
                "400 the field",
                customMessage: form
            );
        }

        (await PostAsync(http, url, Form.Replace("n1", "n1,n9"), cookie, FromConsole)).ShouldStartWith(
            "404 no node \"n9\""
        );
        (await nodes[1].Operator.ListActsAsync(new(), RealNode.Soon)).Acts.ShouldBeEmpty();

        (await PostAsync(http, url, Form, cookie, FromConsole)).ShouldStartWith("204");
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
        (await PostAsync(http, $"{Address(nodes[1])}api/actions/maintenance", Form, FromConsole)).ShouldStartWith(
            "403"
        );
    }

    private static async Task<string> PostAsync(HttpClient http, string url, string form, params string[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url);

        // rasd may close a connection after a refusal, and a POST that reuses it is not retried.
        request.Headers.ConnectionClose = true;
        request.Content = new StringContent(form, Encoding.UTF8, "application/x-www-form-urlencoded");
        foreach (var header in headers.Select(header => header.Split(": ")))
        {
            request.Headers.Add(header[0], header[1]);
        }

        using var answer = await http.SendAsync(request);
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
    }
}
