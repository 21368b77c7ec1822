using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The console tells what became of each action, when requests are lost or late and colleagues act meanwhile.</summary>
public sealed class CommandTests(Browser browser) : PageFixture(browser)
{
    private RealCluster nodes = null!;
    private TlsFiles files = null!;
    private string token = "";

    [Fact(Explicit = IsLong)]
    public async Task EveryAction_EndsWithItsTrueOutcome()
    {
        nodes = Create(3);
        var log = Path.Combine(nodes.Folder, "disks.kmsg");
        string[] disks = ["sdd", "sdd1", "sde"];
        await File.WriteAllLinesAsync(
            log,
            disks.Select((disk, at) => $"3,{at + 1},1000,-;I/O error, dev {disk}, sector 8")
        );
        files = await TlsFiles.InitAsync(nodes);
        nodes.Nodes.ToList().ForEach(files.Enable);
        nodes[1].Options[nodes[1].Options.IndexOf("--sources") + 1] = "kmsg";
        nodes[1].Options.Add($"--kmsg-file={log}");
        await nodes.StartAsync();
        token = await files.TokenAsync("ada", "operator");
        await using var tab = await OpenAsync($"{Secure(nodes[2])}#/nodes/n1");
        await tab.SignInAsync(token);
        var page = tab.Page;

        // The deadline of the lost clear passes during the other steps.
        await LoseOneClear_AndDoAnotherAsync(page);
        await EndingAnExpiredWindow_AndClearingAClearedConditionChangeNothingAsync(page);
        await ARetryOnAnotherServerIsDoneOnceAsync(page);
        await AReleaseOutlastsItsSignOutAsync(tab);
        await Outcome(page, "Clear disk-error sdd on").GetByText("Not done: no master accepted").WaitForAsync();
        (await ColleagueAsync("nodes", "conditions")).ShouldMatch(@"disk-error +sdd\b");
        await tab.ShootAsync("outcomes");
        await TakingOverFromAFormerOwnerIsRefusedAsync(page);
        tab.Errors.ShouldBeEmpty();
    }

    private static string Secure(RealNode node) => $"https://{node.Node.Dies[0].Grpc}/";

    private static ILocator Outcome(IPage page, string action) => page.Locator(".outcome", new() { HasText = action });

    private static async Task BeginClearAsync(IPage page, string disk)
    {
        var condition = page.GetByRole(AriaRole.Link, new() { Name = $"disk-error {disk}", Exact = true });
        await page.Locator("tr", new() { Has = condition }).ChooseAsync("Clear…");
        await page.Form().GetByLabel("Reason").FillAsync($"new {disk}");
    }

    private static async Task ConfirmAsync(IPage page, string button)
    {
        await page.Form().ChooseAsync(button);
        await page.Form().WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    private static async Task LoseOneClear_AndDoAnotherAsync(IPage page)
    {
        await page.RouteAsync("**/conditions/clear", route =>
            route.Request.PostData?.Contains("\"sdd\"", StringComparison.Ordinal) == true
                ? route.AbortAsync()
                : route.ContinueAsync()
        );
        await BeginClearAsync(page, "sdd");
        await page.Form().ChooseAsync("Clear");
        await page.Form().GetByText("it may still take effect").WaitForAsync();
        await page.Form().ChooseAsync("Hide");

        await BeginClearAsync(page, "sdd1");
        await ConfirmAsync(page, "Clear");
    }

    private async Task EndingAnExpiredWindow_AndClearingAClearedConditionChangeNothingAsync(IPage page)
    {
        await BeginClearAsync(page, "sde");
        await ColleagueAsync("nodes", "clear", "n1", "--type", "disk-error", "--subject", "sde");
        await ChangesNothingAsync("Clear");

        await ColleagueAsync("maintenance", "n1", "--for", "12s", "--why", "reseating");
        await page.BeginAsync("End maintenance", "reseated");
        await nodes.UntilAsync("the window has expired", async () =>
            !(await ColleagueAsync("mute", "list")).Contains("reseating", StringComparison.Ordinal)
        );
        await ChangesNothingAsync("End maintenance");

        async Task ChangesNothingAsync(string button)
        {
            var audit = await ColleagueAsync("audit");
            await page.Form().ChooseAsync(button);
            await page.Form().GetByText("Nothing changed").WaitForAsync();
            await page.Form().ChooseAsync("Cancel");
            (await ColleagueAsync("audit")).ShouldBe(audit);
        }
    }

    private async Task ARetryOnAnotherServerIsDoneOnceAsync(IPage page)
    {
        await page.BeginAsync("Quarantine", "bad fan");
        nodes[2].Freeze();
        var first = await page.RunAndWaitForRequestAsync(() => ConfirmAsync(page, "Quarantine"), "**/quarantine");
        await page.BeginAsync("Release", "new fan");
        await ConfirmAsync(page, "Release");

        // The server may drop a request whose connection is closed, so it also gets a copy that it must answer.
        nodes[2].Thaw();
        using var http = new HttpClient(files.Handler(null));
        using var copy = new HttpRequestMessage(HttpMethod.Post, first.Url)
        {
            Content = new StringContent(first.PostData!, null, "application/json"),
        };
        foreach (var name in (string[])["authorization", "idempotency-key"])
        {
            copy.Headers.Add(name, first.Headers[name]);
        }

        using var reply = await http.SendAsync(copy);

        first.Url.ShouldStartWith(Secure(nodes[2]));
        reply.Headers.GetValues("Command-Result").ShouldBe(["done"]);
        (await ColleagueAsync("audit")).Split("quarantined n1").Length.ShouldBe(2);
        (await ColleagueAsync("nodes", "conditions")).ShouldNotContain("quarantine");
    }

    private async Task AReleaseOutlastsItsSignOutAsync(Tab tab)
    {
        var page = tab.Page;
        await ColleagueAsync("nodes", "quarantine", "n1", "--why", "smoke");
        await page.BeginAsync("Release", "it was dust");
        var poll = await page.WaitForRequestAsync("**/api/v1/nodes?*");
        var others = nodes.Nodes.Where(node => !poll.Url.StartsWith(Secure(node), StringComparison.Ordinal)).ToList();
        others.ForEach(node => node.Freeze());

        await page.RunAndWaitForRequestAsync(() => page.Form().ChooseAsync("Release"), "**/release");
        await page.Form().ChooseAsync("Hide");
        await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await page.GetByLabel("Token").WaitForAsync();
        others.ForEach(node => node.Thaw());
        await nodes.MasterAsync();
        await nodes.UntilAsync("the node is released while nobody is signed in", async () =>
            (await ColleagueAsync("audit")).Contains("it was dust", StringComparison.Ordinal)
        );
        await tab.SignInAsync(token);

        await Outcome(page, "Release n1").GetByText("Done.", new() { Exact = false }).WaitForAsync();
        (await Outcome(page, "Release n1").InnerTextAsync()).ShouldNotContain("Not done");
    }

    private async Task TakingOverFromAFormerOwnerIsRefusedAsync(IPage page)
    {
        await page.GetByRole(AriaRole.Link, new() { Name = "disk-error sdd", Exact = true }).First.ClickAsync();
        await page.WaitForURLAsync("**/incidents/*");
        var id = page.Url.Split('/')[^1];
        await ColleagueAsync("events", "take", id, "--by", "ana");
        await page.Locator("main").ChooseAsync("Take over…");
        await ColleagueAsync("events", "take", id, "--by", "cy", "--force");

        await page.Form().ChooseAsync("Take over");

        await page.Form().GetByText("Not done: admin (cy) has taken").WaitForAsync();
        (await ColleagueAsync("events", "show", id)).ShouldNotContain("ada took");
    }

    private Task<string> ColleagueAsync(params string[] arguments) =>
        files.RunAsync([.. arguments, "--node", "n1", "--credentials", files.Admin, "--timeout=60s"]);
}
