using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

public sealed class SessionTests(Browser browser) : PageBed(browser)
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
    public async Task BehindNginx_SignOutAndLostSessions_LeadToTheLoginPage()
    {
        var nodes = Create(1);
        var files = await TlsFiles.StartAsync(nodes);
        var token = await files.TokenAsync("ada", "viewer");
        // Browsers accept Secure cookies from loopback, so the proxy needs no certificate here.
        using var nginx = await Nginx.StartAsync(
            nodes,
            $"server {{ listen 80; location /ras/ {{ proxy_pass https://{nodes[1].Node.Dies[0].Grpc}/; }} }}"
        );
        var login = $"{nginx.Address}/ras/login";
        await using var tab = await OpenAsync($"{nginx.Address}/ras/", width: 390);

        await SignInAsync(tab, token);
        (await tab.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(390);
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await tab.Page.WaitForURLAsync(login);
        (await tab.Page.Context.CookiesAsync()).ShouldBeEmpty();

        // An API call gets 401.
        await SignInAsync(tab, token);
        await tab.Page.Context.ClearCookiesAsync();
        await tab.Page.EvaluateAsync("() => { location.hash = '#/incidents/1'; }");
        await tab.Page.WaitForURLAsync(login);

        // The stream gets 401 when it reconnects.
        await SignInAsync(tab, token);
        await tab.Page.Context.ClearCookiesAsync();
        nodes[1].Kill();
        await nodes.StartAsync();
        await tab.Page.WaitForURLAsync(login);
        tab.Errors.ShouldBeEmpty();
    }

    private static async Task SignInAsync(Tab tab, string token)
    {
        await tab.SignInAsync(token);
        await tab.ShowsAsync("ada (viewer)");
        // The overview polls, and would go to the login page by itself in the middle of a step.
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Audit" }).ClickAsync();
        await tab.ShowsAsync("No operator actions.");
    }
}
