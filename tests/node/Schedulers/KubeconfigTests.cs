using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using ClusterRas.Schedulers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>Kubeconfigs, against a TLS server on loopback that answers with what it was sent.</summary>
[SupportedOSPlatform("linux")]
public sealed class KubeconfigTests : IAsyncDisposable
{
    private const string Plugin = """
        exec: {apiVersion: client.authentication.k8s.io/v1, command: ./plugin, args: ["one argument"],
               env: [{name: WHO, value: ops}], provideClusterInfo: true}
        """;

    private static readonly X509Certificate2 Root = Issue("root", null);
    private static readonly X509Certificate2 Intermediate = Issue("intermediate", Root);

    private readonly string folder = Directory.CreateTempSubdirectory("kubeconfig").FullName;
    private readonly ManualTime time = new();
    private readonly Queue<int> refusals = [];
    private readonly KubernetesApi api;
    private WebApplication? server;

    public KubeconfigTests()
    {
        api = new(Read, time);
        Write("ca.crt", Issue("unrelated", null).ExportCertificatePem() + "\n" + Intermediate.ExportCertificatePem());
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        api.Dispose();
        await (server?.DisposeAsync() ?? default);
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task ATokenFile_IsReadAgain_OnTheSameConnection()
    {
        await StartAsync("tokenFile: token, as: clusterras");
        Write("token", "first\n");
        var first = await AskAsync();
        Write("token", "second");
        var second = await AskAsync();

        (first.Text("authorization"), second.Text("authorization")).ShouldBe(("Bearer first", "Bearer second"));
        (second.Text("path"), second.Text("as"), second.Text("protocol")).ShouldBe(
            ("/prefix/api", "clusterras", "HTTP/2")
        );
        second.Text("connection").ShouldBe(first.Text("connection"));
    }

    [Fact]
    public async Task AClientCertificate_IsUsed_AndReplaced()
    {
        var (first, second) = (Issue("first", Root), Issue("second", Root));
        await StartAsync(
            $"client-certificate-data: {Base64(first.ExportCertificatePem())}, client-key-data: {Base64(KeyOf(first))}"
        );
        (await AskAsync()).Text("certificate").ShouldBe("CN=first");

        Write("own.crt", second.ExportCertificatePem());
        Write("own.key", KeyOf(second));
        Configure("client-certificate: own.crt, client-key: own.key");
        (await AskAsync()).Text("certificate").ShouldBe("CN=second");
    }

    [Theory]
    [InlineData("2999-01-01T00:00:00Z", 200, 1)]
    [InlineData("2001-01-01T00:00:00Z", 200, 2)]
    [InlineData("2999-01-01T00:00:00Z", 401, 2)]
    [InlineData("2999-01-01T00:00:00Z", 429, 1)]
    public async Task APlugin_RunsAgain_OnlyIfItsTokenHasExpiredOrIsRejected(string expiry, int status, int runs)
    {
        await StartAsync(Plugin);
        WritePlugin(
            $$"""
            echo "$KUBERNETES_EXEC_INFO" >>{{folder}}/runs
            printf '{"apiVersion": "client.authentication.k8s.io/v1", "status": {"token": "%s", "expirationTimestamp": "{{expiry}}"} }' \
                "$WHO-$#-$(wc -l <{{folder}}/runs)"
            """
        );
        await AskAsync();
        refusals.Enqueue(status);

        (await AskAsync()).Text("authorization").ShouldBe($"Bearer ops-1-{runs}");
        var request = JsonElement.Parse(File.ReadLines(Path.Join(folder, "runs")).First());
        request.Text("kind").ShouldBe("ExecCredential");
        request.Field("spec").Field("cluster").Text("tls-server-name").ShouldBe("api.test");
    }

    [Theory]
    [InlineData("echo please log in >&2; echo secret; exit 1", "please log in")]
    [InlineData("echo secret; exit 1", "exit status 1")]
    [InlineData("echo secret", "printed no ExecCredential")]
    public async Task APluginThatFails_IsShown_WithoutItsOutput(string script, string message)
    {
        await StartAsync(Plugin);
        WritePlugin(script);

        var error = await Should.ThrowAsync<SchedulerException>(AskAsync);

        error.Message.ShouldContain(message);
        error.Message.ShouldNotContain("secret");
    }

    [Theory]
    [InlineData("another name")]
    [InlineData("another CA")]
    [InlineData("another CA of the same name")]
    [InlineData("expired")]
    public async Task AServerThatIsNotTheNamedOne_IsRefused(string fault)
    {
        var certificate = fault switch
        {
            "another name" => Issue("other.test", Intermediate),
            "another CA" => Issue("api.test", Root),
            "expired" => Issue("api.test", Intermediate, days: -1),
            _ => Issue("api.test", Issue("intermediate", Root)),
        };
        await StartAsync("token: secret", certificate);

        (await Should.ThrowAsync<SchedulerException>(AskAsync)).Message.ShouldContain("check the kubeconfig's CA");
    }

    [Theory]
    [InlineData("token: [secret", "is invalid")]
    [InlineData("client-certificate: missing.crt", "missing.crt")]
    [InlineData("client-certificate-data: secret", "Base-64")]
    [InlineData("auth-provider: {name: oidc}", "use an exec credential plugin")]
    [InlineData("as: one, as-groups: [two, three]", "not supported")]
    [InlineData("exec: {command: plugin}", "apiVersion")]
    public void ABadKubeconfig_IsRefused_WithItsPath_AndWithoutItsSecrets(string user, string message)
    {
        Configure(user);

        var error = Should.Throw<SchedulerException>(Read);

        error.Message.ShouldStartWith($"cannot use {folder}/kubeconfig: ");
        error.Message.ShouldContain(message);
        error.Message.ShouldNotContain("secret");
    }

    [Fact]
    public void WithoutTls_NoCredentialIsSent()
    {
        Configure("token: secret", "http://127.0.0.1:1");

        Read().Credential.Token.ShouldBeNull();
    }

    [Theory]
    [InlineData("https://10.96.0.1", "", true)]
    [InlineData("https://10.96.0.1", "example, 10.96.0.0/12", false)]
    [InlineData("https://[fd00::1]:6443", "fd00::/8", false)]
    [InlineData("https://api.lab:6443", ".lab", false)]
    [InlineData("https://api.lab:6443", "api.lab:6443", false)]
    [InlineData("https://api.lab:6443", "ab,api.lab:443", true)]
    [InlineData("https://api.lab", "*", false)]
    [InlineData("https://127.0.0.1", "", false)]
    public void TheProxyOfTheEnvironment_IsChosenAsByKubectl(string url, string exceptions, bool isProxied)
    {
        Dictionary<string, string> variables = new() { ["https_proxy"] = "proxy:3128", ["NO_PROXY"] = exceptions };

        EnvironmentProxy.For(new(url), variables.GetValueOrDefault).ShouldBe(isProxied ? "http://proxy:3128" : null);
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string KeyOf(X509Certificate2 certificate) =>
        certificate.GetECDsaPrivateKey()!.ExportECPrivateKeyPem();

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, int days = 1)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var signer = X509SignatureGenerator.CreateForECDsa(issuer?.GetECDsaPrivateKey() ?? key);
        var now = DateTimeOffset.UtcNow;
        return request
            .Create(issuer?.SubjectName ?? request.SubjectName, signer, now.AddDays(-2), now.AddDays(days), [1])
            .CopyWithPrivateKey(key);
    }

    private Kubeconfig Read() => Kubeconfig.Find(name => name == "KUBECONFIG" ? Path.Join(folder, "kubeconfig") : null);

    private void Write(string name, string text) => File.WriteAllText(Path.Join(folder, name), text);

    private void WritePlugin(string script)
    {
        Write("plugin", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(Path.Join(folder, "plugin"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private void Configure(string user, string? url = null) =>
        Write(
            "kubeconfig",
            $$"""
            apiVersion: v1
            kind: Config
            preferences: {}
            current-context: lab
            contexts:
            - {name: other, context: {cluster: other, user: other} }
            - {name: lab, context: {cluster: lab, user: ours} }
            clusters:
            - name: lab
              cluster:
                server: {{url ?? server?.Urls.Single() ?? "https://127.0.0.1:1"}}/prefix
                certificate-authority: ca.crt
                tls-server-name: api.test
            users:
            - {name: other, user: {tokenFile: missing} }
            - name: ours
              user: { {{user.ReplaceLineEndings(" ")}} }
            """
        );

    private async Task<JsonElement> AskAsync()
    {
        time.Advance(TimeSpan.FromSeconds(1));
        using var answer = await api.SendAsync(ApiRequest.Get("api"), Stop);
        return answer.RootElement.Clone();
    }

    private async Task StartAsync(string user, X509Certificate2? certificate = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        var tls = new HttpsConnectionAdapterOptions
        {
            ServerCertificate = certificate ?? Issue("api.test", Intermediate),
            ClientCertificateMode = ClientCertificateMode.AllowCertificate,
            ClientCertificateValidation = static (_, _, _) => true,
        };
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(tls)));
        server = builder.Build();
        server.Run(AnswerAsync);
        await server.StartAsync(Stop);
        Configure(user);
    }

    private Task AnswerAsync(HttpContext context)
    {
        context.Response.StatusCode = refusals.TryDequeue(out var status) ? status : 200;
        context.Response.Headers.RetryAfter = "0";
        var seen = new Dictionary<string, string?>
        {
            ["path"] = context.Request.Path,
            ["protocol"] = context.Request.Protocol,
            ["connection"] = context.Connection.Id,
            ["authorization"] = context.Request.Headers.Authorization,
            ["as"] = context.Request.Headers["Impersonate-User"],
            ["certificate"] = context.Connection.ClientCertificate?.Subject,
        };
        return context.Response.WriteAsync(JsonSerializer.Serialize(seen));
    }
}
