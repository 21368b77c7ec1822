using System.Net;
using System.Net.Sockets;
using ClusterRas.Etcd;
using ClusterRas.Harness.Core;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace ClusterRas.Node.Tests.Fleet;

/// <summary>A real etcd, listed beside an endpoint that cannot serve. A client starts at a random one, so each test uses several.</summary>
public sealed class EtcdEndpointTests : IAsyncLifetime
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("endpoints-");
    private readonly EtcdCluster server;

    public EtcdEndpointTests() => server = new(home.FullName, size: 1) { Flags = ["--bcrypt-cost=4"] };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string PasswordFile => Path.Combine(home.FullName, "password");

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "etcd and etcdctl are not installed");
        await server.StartAsync();
        await File.WriteAllTextAsync(PasswordFile, "secret", Stop);
    }

    public ValueTask DisposeAsync()
    {
        server.Dispose();
        home.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(null)]
    [InlineData("root")]
    public async Task Learner_IsSkipped(string? user)
    {
        // Debian's etcd is older than 3.6, so this plays that release's learner.
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
                kestrel.Listen(IPAddress.Loopback, 0, one => one.Protocols = HttpProtocols.Http2)
            );
        await using var learner = builder.Build();
        learner.Run(async http =>
        {
            await http.Request.Body.CopyToAsync(Stream.Null, Stop);
            http.Response.ContentType = "application/grpc";
            http.Response.Headers["grpc-status"] = "9";
            http.Response.Headers["grpc-message"] = "etcdserver: rpc not supported for learner";
        });
        await learner.StartAsync(Stop);

        await ReadWithManyClientsAsync(learner.Urls.Single(), user);
    }

    [Fact]
    public async Task Login_AtAFrozenMember_GoesOnAtTheNext_AndSoDoRequests()
    {
        await server.CtlAsync("user", "add", "root:secret");
        await server.CtlAsync("user", "grant-role", "root", "root");
        await server.CtlAsync("auth", "enable");
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();

        await ReadWithManyClientsAsync($"http://{frozen.LocalEndpoint}", "root");

        await File.WriteAllTextAsync(PasswordFile, "wrong", Stop);
        var refused = await Should.ThrowAsync<EtcdException>(
            ReadWithManyClientsAsync($"http://{frozen.LocalEndpoint}", "root")
        );
        refused.Message.ShouldContain("invalid user ID or password");
    }

    // With this timeout, a request at a frozen endpoint would outlast the test.
    private Task ReadWithManyClientsAsync(string other, string? user) =>
        Task.WhenAll(
                Enumerable
                    .Range(0, 12)
                    .Select(async _ =>
                    {
                        using var etcd = new EtcdConnection(
                            new([new(other), new(server.Url(0))]) { User = user, PasswordFile = PasswordFile }
                        )
                        {
                            Timeout = TimeSpan.FromHours(1),
                        };
                        (await etcd.RangeAsync(new() { Key = ByteString.CopyFromUtf8("x") }, Stop)).Count.ShouldBe(0);
                    })
            )
            .WaitAsync(TimeSpan.FromSeconds(60), Stop);
}
