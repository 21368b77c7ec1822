using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ClusterRas.Daemon.Tests;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>The recipe of the manual, with real oauth2-proxy, nginx and oidc-provider. <c>tests/sso/run</c> installs and runs it.</summary>
public sealed class SingleSignOnTests(Browser browser) : PageFixture(browser)
{
    private static readonly string Tools = Path.GetFullPath("../../../sso", AppContext.BaseDirectory);
    private static readonly string Proxy = Path.Combine(Tools, "conda/bin/oauth2-proxy");

    private readonly IPEndPoint front = Ports.NextLoopback();
    private readonly string issuer = $"https://{Ports.NextLoopback()}";
    private RealCluster nodes = null!;
    private TlsFiles files = null!;

    [Fact(Explicit = IsLong)]
    public async Task User_SignsIn_Acts_IsAudited_SurvivesAFailover_AndSignsOut()
    {
        Assert.SkipUnless(File.Exists(Proxy), "oauth2-proxy is missing; tests/sso/run installs it");
        nodes = Create(3);
        files = await TlsFiles.InitAsync(nodes);
        using var provider = await StartProviderAsync();
        await StartServersAsync();
        using var nginx = await StartNginxAsync();
        using var proxy = await StartProxyAsync(nginx);

        await using (var guest = await OpenAsync($"https://{front}/"))
        {
            await SignInAsync(guest, "guest");
            await guest.ShowsAsync("guest@example.org is in no group that oidc_roles gives a role");
            (await guest.Page.EvaluateAsync<int>("fetch('api/v1/status').then(answer => answer.status)")).ShouldBe(401);
        }

        var link = $"https://{front}/#/nodes/n3";
        await using var tab = await OpenAsync(link);
        await SignInAsync(tab, "ada");
        await tab.ShowsAsync("ada@example.org (operator)");
        await tab.ShowsAsync("from n1;");
        tab.Page.Url.ShouldBe(link);
        await ActAsync(tab, "Quarantine", "bad fan");

        // Her first token expires, and the proxy renews it.
        await nodes.SaidAsync(nodes[1], "Closed a connection: the token of ada@example.org expired");
        nodes[1].Kill();
        await nodes.MasterAsync();
        await UntilAsync(tab, "() => /from n[23];/.test(document.querySelector('#age').textContent)");
        await ActAsync(tab, "Release", "new fan");

        var other = await tab.Page.Context.NewPageAsync();
        await other.GotoAsync($"https://{front}/#/audit");
        await other.GetByText("new fan").WaitForAsync();
        (
            await other.Locator("tbody tr:has(bdi:text-is('ada@example.org')) td:last-child").AllInnerTextsAsync()
        ).ShouldBe(["new fan", "bad fan"]);

        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await tab.ShowsAsync("Sign in with OpenID Connect");
        await other.GetByRole(AriaRole.Link, new() { Name = "Sign in again" }).WaitForAsync();
        (await other.EvaluateAsync<int>("fetch('api/v1/status').then(answer => answer.status)")).ShouldBe(401);

        // Without the provider, the cluster's own credentials work and panics are acked.
        provider.Signal(Posix.Terminate);
        await provider.Exited;
        (await files.RunAsync("audit", "--credentials", files.Admin)).ShouldMatch("ada@example.org .*new fan");
        await nodes.AckedAsync(nodes[2].Kernel.Tell(RealCluster.Panic(1)));

        using var withNewKey = await StartProviderAsync();
        await using var later = await OpenAsync(link);
        await SignInAsync(later, "ada");
        await later.ShowsAsync("ada@example.org (operator)");
        tab.Errors.ShouldBeEmpty();
    }

    private static string Recipe(string language) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "single-sign-on.md"))
            .Split($"```{language}\n")[1]
            .Split("```")[0];

    private static string Replace(string text, params (string Old, string New)[] changes)
    {
        foreach (var (old, next) in changes)
        {
            text.ShouldContain(old);
            text = text.Replace(old, next, StringComparison.Ordinal);
        }

        return text;
    }

    private static async Task SignInAsync(Tab tab, string user)
    {
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in with OpenID Connect" }).ClickAsync();
        await tab.Page.GetByLabel("User").FillAsync(user);
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
    }

    private static async Task ActAsync(Tab tab, string button, string why)
    {
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = $"{button}…" }).ClickAsync();
        var dialog = tab.Page.GetByRole(AriaRole.Dialog);
        await dialog.GetByLabel("Reason").FillAsync(why);
        await dialog.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
        await dialog.WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    private async Task StartServersAsync()
    {
        var options = JsonNode.Parse(Recipe("json"))!.AsObject();
        (options["oidc_issuer"], options["oidc_ca_file"]) = (issuer, files.In("ca/ca.crt"));
        foreach (var node in nodes.Nodes)
        {
            var path = files.In($"{node.Name}/rasd.json");
            var config = JsonNode.Parse(await File.ReadAllTextAsync(path))!;
            options.ToList().ForEach(option => config[option.Key] = option.Value!.DeepClone());
            await File.WriteAllTextAsync(path, config.ToJsonString());
            files.Enable(node);
        }

        await nodes.StartAsync();
    }

    // Every server's certificate is good for 127.0.0.1, so the provider and the proxy borrow one.
    private Task<ChildProcess> StartProviderAsync() =>
        StartAsync(
            [
                "node",
                Path.Combine(Tools, "provider.mjs"),
                issuer,
                $"https://{front}/oauth2/callback",
                files.In("n1/tls/node.crt"),
                files.In("n1/tls/node.key"),
            ],
            $"{issuer}/jwks"
        );

    private Task<Nginx> StartNginxAsync() =>
        Nginx.StartAsync(
            nodes,
            Replace(
                Recipe("nginx"),
                [
                    ("listen 127.0.0.1:8080;", "listen 80;"),
                    ("/etc/nginx/clusterras-ca.crt", files.In("ca/ca.crt")),
                    .. nodes.Nodes.Select(node => ($"{node.Name}.example.org:7400", $"{node.Node.Dies[0].Grpc}")),
                ]
            )
        );

    private async Task<ChildProcess> StartProxyAsync(Nginx nginx)
    {
        var (config, secret) = (files.In("oauth2-proxy.cfg"), files.In("client-secret"));
        await File.WriteAllTextAsync(secret, "test-secret");
        await File.WriteAllTextAsync(
            config,
            Replace(
                Recipe("toml"),
                ("\":443\"", $"\"{front}\""),
                ("ras.example.org", $"{front}"),
                ("https://login.example.org/realms/ops", issuer),
                ("http://127.0.0.1:8080", nginx.Address),
                ("/etc/oauth2-proxy/tls", files.In("n1/tls/node")),
                ("/etc/oauth2-proxy/client-secret", secret),
                ("COOKIE_SECRET", RandomNumberGenerator.GetHexString(32)),
                ("\"1m\"", "\"5s\"")
            )
        );
        return await StartAsync(
            [Proxy, "--config", config, "--provider-ca-file", files.In("ca/ca.crt")],
            $"https://{front}/ping"
        );
    }

    private async Task<ChildProcess> StartAsync(string[] command, string probe)
    {
        var process = new ChildProcess(command);
        using var http = new HttpClient(files.Handler(null));
        await nodes.UntilAsync($"{probe} answers", async () => process.HasExited || await AnswersAsync());
        process.HasExited.ShouldBeFalse(string.Join('\n', process.Tail));
        return process;

        async Task<bool> AnswersAsync()
        {
            try
            {
                using var answer = await http.GetAsync(probe);
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }
}
