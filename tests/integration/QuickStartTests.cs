using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace ClusterRas.Integration;

/// <summary>The quick start of docs/guides/containers.md.</summary>
public sealed class QuickStartTests
{
    [Fact]
    public async Task QuickStart_AcksADrill_AndServesTlsOnLoopback()
    {
        var cancel = TestContext.Current.CancellationToken;
        try
        {
            await ComposeAsync("up -d");
            await ComposeTests.UntilAsync("three nodes up", IsUpAsync);
            var drill = await ComposeAsync("exec -T n1 rasctl --json drill panic n3");
            JsonNode.Parse(drill)!["incident"]!.GetValue<long>().ShouldBePositive();
            (await ComposeAsync("port n1 7400")).Trim().ShouldBe("127.0.0.1:7400");

            // A second `up` runs this again, and must keep the CA.
            await ComposeAsync("run -T --rm init");
            var token = await ComposeAsync("run -T --rm init rasctl token create me --role viewer --ca /pki/lab/ca");
            using var ca = X509Certificate2.CreateFromPem(
                await ComposeAsync("exec -T n1 cat /etc/clusterras/tls/ca.crt")
            );
            using var handler = new SocketsHttpHandler { UseProxy = false };
            handler.SslOptions.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { ca },
                RevocationMode = X509RevocationMode.NoCheck,
            };
            using var http = new HttpClient(handler) { BaseAddress = new Uri("https://localhost:7400") };
            (await http.GetAsync("/metrics", cancel)).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
            http.DefaultRequestHeaders.Authorization = new("Bearer", token.Trim());
            (await http.GetStringAsync("/metrics", cancel)).ShouldContain("clusterras_");
            (await http.GetStringAsync("/", cancel)).ShouldContain("main.js");
        }
        finally
        {
            await ComposeAsync("down --volumes --timeout 5");
        }
    }

    private static async Task<bool> IsUpAsync()
    {
        try
        {
            var status = JsonNode.Parse(await ComposeAsync("exec -T n1 rasctl --json status"))!;
            return status["master"] is not null
                && status["members"]!.AsArray().Count(member => (string?)member!["health"] == "up") == 3;
        }
        catch (InvalidOperationException)
        {
            // rasd is not listening yet.
            return false;
        }
    }

    private static Task<string> ComposeAsync(string arguments) =>
        Outside.RunAsync(
            "docker-compose",
            ["-f", Path.Combine(IntegrationSetup.Compose, "compose.yml"), .. arguments.Split(' ')]
        );
}
