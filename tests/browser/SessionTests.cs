using System.Collections.Concurrent;
using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class SessionTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task SignedInPage_FailsOverToAnotherNode()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        await using var tab = await OpenAsync($"https://{nodes[1].Node.Dies[0].Grpc}/");
        await tab.SignInAsync(await files.TokenAsync("ada", "viewer"));

        nodes[1].Kill();
        await nodes.AckedAsync(nodes[2].Kernel.Tell(RealCluster.Panic(1)));

        await tab.Page.GetByText("n1 panicked, 1 witness").ClickAsync();
        await tab.ShowsAsync("n2 read \"panic\" from the sysSentry device");
        await tab.ShowsAsync("Read-only: actions need the operator role.");
        tab.Errors.ShouldBeEmpty();
    }

    [Fact]
    public async Task SignOut_WhileTheIssuingServerIsDown_EndsEveryTab_AndTheTicketWasInNoUrlOrCookie()
    {
        var nodes = Create(3);
        var files = await TlsFiles.StartAsync(nodes);
        var home = $"https://{nodes[1].Node.Dies[0].Grpc}/";
        await using var tab = await OpenAsync(home);
        var urls = new ConcurrentQueue<string>();
        tab.Page.Context.Request += (_, request) => urls.Enqueue(request.Url);
        var other = await tab.Page.Context.NewPageAsync();
        await other.GotoAsync($"{home}#/audit");
        await other.GetByLabel("Token").WaitForAsync();
        await tab.SignInAsync(await files.TokenAsync("ada", "operator"));
        await other.GetByText("ada (operator)").WaitForAsync();
        var ticket = await tab.Page.EvaluateAsync<string>("localStorage.getItem('session /').split(' ')[0]");
        await nodes.UntilAsync("sign-outs are replicated", async () =>
            (await nodes[2].StatusAsync())?.FeatureLevel.Level >= Protocol.FeatureLevels.Supported
        );

        nodes[1].Kill();
        await nodes.MasterAsync();
        await UntilAsync(tab, "() => /from n[23];/.test(document.querySelector('#age').textContent)");
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();

        await other.GetByLabel("Token").WaitForAsync();
        using var http = new HttpClient(files.Handler(null));
        http.DefaultRequestHeaders.Authorization = new("Session", ticket);
        foreach (var node in nodes.Live)
        {
            await nodes.UntilAsync($"{node.Name} refuses the ticket", () => IsRefusedAsync(node));
        }

        urls.ShouldAllBe(url => !url.Contains(ticket, StringComparison.Ordinal));
        (await tab.Page.Context.CookiesAsync()).ShouldBeEmpty();
        tab.Errors.ShouldBeEmpty();

        async Task<bool> IsRefusedAsync(RealNode node)
        {
            using var answer = await http.GetAsync($"https://{node.Node.Dies[0].Grpc}/api/v1/session");
            return answer.StatusCode == System.Net.HttpStatusCode.Unauthorized;
        }
    }

    [Fact]
    public async Task BehindNginx_ALinkSurvivesTheSignIn_AndTheSessionEnds()
    {
        var nodes = Create(1);
        var files = await TlsFiles.StartAsync(nodes);
        var token = await files.TokenAsync("ada", "viewer");
        using var nginx = await Nginx.StartAsync(
            nodes,
            $"server {{ listen 80; location /ras/ {{ proxy_pass https://{nodes[1].Node.Dies[0].Grpc}/; }} }}"
        );
        await using var tab = await OpenAsync($"{nginx.Address}/ras/#/audit", width: 390);

        await tab.Page.GetByLabel("Token").FillAsync("not.a.token");
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.ShowsAsync("Cannot sign in: the token is incomplete");
        await tab.SignInAsync(token);
        await tab.ShowsAsync("ada (viewer)");
        await tab.ShowsAsync("No operator actions.");
        (await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(390);
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await tab.ShowsAsync("signed out");

        // The token is good for days, but the open stream ends with the session.
        nodes[1].Kill();
        nodes[1].Options.AddRange(["--session-lifetime", "1s"]);
        await nodes.StartAsync();
        await tab.Page.GetByLabel("Token").FillAsync(token);
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab.ShowsAsync("You are not signed in: the session expired");
        tab.Errors.ShouldBeEmpty();
    }
}
