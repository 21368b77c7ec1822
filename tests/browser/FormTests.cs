using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>Forms with long texts, on a phone, over a bad connection, and beside a colleague.</summary>
public sealed class FormTests(Browser browser) : PageFixture(browser)
{
    private TlsFiles files = null!;

    [Fact]
    public async Task Forms_CutNothing_ActOnce_AndOverwriteNothingOfAColleague()
    {
        var nodes = Create(3);
        files = await TlsFiles.StartAsync(nodes);
        var id = await SampleCrash.PanicAsync(nodes, nodes[3]);
        await ColleagueAsync("events", "attach", id, SampleCrash.Save(nodes, 1));
        var address = $"https://{nodes[1].Node.Dies[0].Grpc}/";
        await using var tab = await OpenAsync($"{address}#/incidents/{id}", width: 375, height: 667);
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));

        await ALongNoteIsRefused_AndAResentOneIsAddedOnceAsync(tab.Page, id);
        await AnOldFormDoesNotReopenAFixedIssueAsync(tab.Page);
        await LongWordsFitAPhone_AndReasonsAreFoundAsync(tab.Page);
        tab.Errors.ShouldBeEmpty();
    }

    private static Task<bool> FitsAsync(ILocator box) =>
        box.EvaluateAsync<bool>("(box) => box.scrollWidth <= box.clientWidth");

    private async Task ALongNoteIsRefused_AndAResentOneIsAddedOnceAsync(IPage page, string id)
    {
        await page.Locator("main").ChooseAsync("Add note…");
        await page.Form().GetByLabel("Note").FillAsync(new string('x', 600));
        await page.Form().ChooseAsync("Add note");
        await page.Form().GetByText("Note has 600 characters, and the limit is 512.").WaitForAsync();

        await page.Form().GetByLabel("Note").FillAsync("reseated");
        var sent = await page.RunAndWaitForRequestAsync(() => page.Form().ChooseAsync("Add note"), "**/notes");
        var again = await page.EvaluateAsync<int>(
            "async ([url, headers, body]) => (await fetch(url, { method: 'POST', headers: Object.fromEntries(headers), body })).status",
            new object?[]
            {
                sent.Url,
                sent.Headers.Select(one => new[] { one.Key, one.Value }).ToArray(),
                sent.PostData,
            }
        );

        again.ShouldBe(200);
        (await ColleagueAsync("audit")).Split($"added a note to incident {id}").Length.ShouldBe(2);
        await page.Form().WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    private async Task AnOldFormDoesNotReopenAFixedIssueAsync(IPage page)
    {
        await page.Locator("main").ChooseAsync("Mark as known…");
        await page.Form().GetByLabel("Note").FillAsync("OPS-1");
        var sent = await page.RunAndWaitForRequestAsync(() => page.Form().ChooseAsync("Mark as known"), "**/issues/*");
        await page.Locator("main").ChooseAsync("Edit issue…");
        await ColleagueAsync("issues", "fixed", sent.Url.Split('/')[^1], "--note", "in build 57");

        await page.Form().ChooseAsync("Edit issue");

        await page.Form().GetByText("Not done: this issue has been changed since").WaitForAsync();
        await page.Form().ChooseAsync("Cancel");
        (await ColleagueAsync("issues")).ShouldMatch("fixed .*in build 57");
    }

    private async Task LongWordsFitAPhone_AndReasonsAreFoundAsync(IPage page)
    {
        var ticket = $"https://tickets.example/{new string('w', 80)}";
        await ColleagueAsync("maintenance", "n1", "--for", "1h", "--why", $"firmware {ticket}");
        await ColleagueAsync("nodes", "quarantine", "n1", "--why", "bad PSU");
        await ColleagueAsync("nodes", "label", "n1", $"model={new string('w', 60)}");
        await page.VisitAsync("Nodes");
        await page.GetByLabel("Search").FillAsync("firmware psu");
        await Assertions.Expect(page.Locator("tbody tr")).ToHaveCountAsync(1, new() { Timeout = 30_000 });
        await page.Locator("tbody").GetByText("model=").WaitForAsync();
        (await FitsAsync(page.GetByRole(AriaRole.Region, new() { Name = "Nodes by name" }))).ShouldBeTrue();

        await page.Locator("tbody").GetByRole(AriaRole.Link, new() { Name = "n1", Exact = true }).ClickAsync();
        await page.BeginAsync("End maintenance", "done");
        (await FitsAsync(page.Locator("html"))).ShouldBeTrue();
        (await FitsAsync(page.Form())).ShouldBeTrue();

        await page.GoBackAsync();
        await page.Form().WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    private Task<string> ColleagueAsync(params string[] arguments) =>
        files.RunAsync([.. arguments, "--node", "n1", "--credentials", files.Admin]);
}
