using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

public sealed class TlsTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task LocalRoot_NeedsNoFlags_AndTheAuditRecordsTheAuthenticatedName()
    {
        var files = await TlsFiles.StartAsync(cluster);
        var local = await Rasctl.RunAsync(files.In("n2/topology.json"), "drain", "n3", "--by", "somebody-else");
        local.Status.ShouldBe(0, local.Error);
        var audit = await files.RunAsync("audit", "--credentials", files.Admin, "--node", "n2");
        audit.ShouldContain("root@n2 (somebody-else)");

        var anonymous = await Rasctl.RunAsync(cluster.TopologyPath, "status");
        anonymous.Status.ShouldBe(1);
        anonymous.Error.ShouldContain("this node requires TLS");
        anonymous.Error.ShouldContain("--credentials");

        cluster[2].Kill();
        (await Rasctl.RunAsync(files.In("n2/topology.json"), "status")).Error.ShouldMatch(
            @"no node answers:\n  n2 at .*: connection refused\n  check systemctl status rasd"
        );

        // Like a browser or Prometheus, this client offers both HTTP versions.
        using var http = new HttpClient(files.Handler(null)) { DefaultRequestVersion = HttpVersion.Version20 };
        http.DefaultRequestHeaders.Authorization = new("Bearer", await files.TokenAsync("prometheus", "viewer"));
        var expires = new DateTimeOffset(files.KeyPair("n1/tls/node").NotAfter).ToUnixTimeSeconds();
        (await http.GetStringAsync($"https://{cluster[1].Node.Dies[0].Grpc}/metrics")).ShouldContain(
            $"clusterras_tls_certificate_expiry_timestamp_seconds{{}} {expires}"
        );
    }

    [Fact]
    public async Task AThousandIdleConnections_StopNeitherAReconnectNorAnAck()
    {
        await TlsFiles.StartAsync(cluster);
        var idle = Enumerable.Range(0, 1000).Select(_ => new TcpClient()).ToList();
        try
        {
            foreach (var client in idle)
            {
                await client.ConnectAsync(IPEndPoint.Parse(cluster[2].Node.Dies[0].Grpc.ToString()));
            }

            cluster[3].Kill();
            cluster[1].Kill();
            cluster[1].Start();
            await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(3)));
            await cluster.SaidAsync(cluster[2], "more than 128 connections are unauthenticated");
        }
        finally
        {
            idle.ForEach(client => client.Dispose());
        }
    }

    [Fact]
    public async Task Revocation_EndsOpenStreamsAndLinks_AndANewCertificateRestoresThem()
    {
        var files = await TlsFiles.StartAsync(cluster);
        var token = await files.TokenAsync("alice", "viewer");
        using var watch = cluster[1].Operator.Watch(new(), new Metadata { { "authorization", $"Bearer {token}" } });
        (await watch.ResponseStream.MoveNext()).ShouldBeTrue();
        await files.PkiAsync("revoke", "alice");
        await Should.ThrowAsync<RpcException>(() =>
            watch.ResponseStream.ReadAllAsync().CountAsync().AsTask().WaitAsync(RealCluster.Patience)
        );

        // n1 dials n2, and n2 dials n3.
        await files.PkiAsync("revoke", "n2");
        await cluster.SaidAsync(cluster[1], "Closed a connection: the certificate of n2 is revoked");
        await cluster.SaidAsync(cluster[3], "the certificate of n2 is revoked");
        await cluster.UntilAsync("n2 is cut off", async () =>
            await cluster[2].StatusAsync() is { Master.HasNode: false }
        );

        await files.PkiAsync("rotate", "n2", "--days", "29");
        await cluster.SaidAsync(cluster[2], "tls.expiring");
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(3)));
        (await files.PkiAsync("show")).ShouldMatch(
            @"n2 .* revoked\n(.*\n)*alice +viewer +token .* revoked\nn2 .* expiring\n"
        );

        File.WriteAllText(files.In("n1/tls/ca.crl"), "-----BEGIN X509 CRL-----\nMII");
        await cluster.SaidAsync(cluster[1], "ca.crl is damaged");
        var refused = await Should.ThrowAsync<RpcException>(
            cluster[1]
                .Operator.GetStatusAsync(new(), new Metadata { { "authorization", $"Bearer {token}" } })
                .ResponseAsync
        );
        refused.Status.Detail.ShouldBe("the token of alice is revoked");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AnExistingIntermediateCa_CanBeUsed_AndReplacedWithoutARestart()
    {
        const string script = """
            umask 077
            openssl req -x509 -newkey rsa:2048 -nodes -keyout root.key -out root.crt -subj /CN=root -days 90 &&
            openssl req -x509 -newkey rsa:2048 -nodes -keyout site.key -out site.crt -subj /CN=site -days 60 -CA root.crt -CAkey root.key &&
            cat site.crt root.crt | sed 's/$/\r/' >chain.crt
            """;
        using var openssl = Process.Start(
            new ProcessStartInfo("sh", ["-c", script])
            {
                WorkingDirectory = cluster.Folder,
                RedirectStandardError = true,
            }
        )!;
        await openssl.StandardError.ReadToEndAsync();
        var files = await TlsFiles.StartAsync(
            cluster,
            "--ca-cert",
            $"{cluster.Folder}/chain.crt",
            "--ca-key",
            $"{cluster.Folder}/site.key"
        );
        var old = new Metadata { { "authorization", $"Bearer {await files.TokenAsync("old", "viewer")}" } };
        await cluster[1].Operator.GetStatusAsync(new(), old);

        foreach (
            var step in (string[][])
                [
                    ["rotate-ca"],
                    ["rotate"],
                    ["rotate-ca", "--finish"],
                ]
        )
        {
            var marks = cluster.Nodes.ToDictionary(node => node, node => node.LogMark);
            await files.PkiAsync(step);
            await Task.WhenAll(cluster.Nodes.Select(node => cluster.SaidAsync(node, "tls.loaded", marks[node])));
        }

        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(3)));
        cluster[1].Connect(files.Handler(files.KeyPair("admin/client")));
        (await cluster[1].StatusAsync()).ShouldNotBeNull();
        (
            await Should.ThrowAsync<RpcException>(cluster[1].Operator.GetStatusAsync(new(), old).ResponseAsync)
        ).StatusCode.ShouldBe(StatusCode.Unauthenticated);
    }

    [Theory]
    [InlineData("urma")]
    [InlineData("uvb")]
    public async Task SimulatedNativeLinks_OpenOnlyWithTheClusterKey(string transport)
    {
        var files = await TlsFiles.InitAsync(cluster);
        File.WriteAllText(files.In("n3/cluster.key"), new string('7', 64));
        foreach (var node in cluster.Nodes)
        {
            files.Enable(node);
            node.Transports = new NativeTransports(cluster.Folder, node, $"{transport},grpc");
        }

        await cluster.StartAsync();
        await cluster.SaidAsync(cluster[1], "not signed with the cluster key");
        await NativeAsync();
        cluster[2].Kill();
        await cluster.StartAsync(cluster[2]);
        await NativeAsync();
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(3)));

        Task NativeAsync() =>
            cluster.UntilAsync($"{transport} carries the link to n2, and gRPC that to n3", async () =>
                await cluster[1].StatusAsync() is { } status
                && status.Links.Any(link => link.Peer == 1 && link.Wire.StartsWith(transport, StringComparison.Ordinal))
                && status.Links.Any(link => link.Peer == 2 && link.Wire.StartsWith("grpc", StringComparison.Ordinal))
            );
    }

    [Fact]
    public async Task AnotherNodesBundle_IsRefusedAtTheStart()
    {
        var files = await TlsFiles.InitAsync(cluster);
        var (status, text) = await Rasd.RunAsync(
            "--config",
            files.In("n1/rasd.json"),
            "--tls",
            files.In("n2/tls"),
            "--check"
        );
        status.ShouldBe(2);
        text.ShouldHaveSingleItem().ShouldContain("the certificate is for node n2, not for node n1");
    }
}
