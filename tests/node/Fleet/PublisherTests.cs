using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Harness.Core;
using Google.Protobuf;

namespace ClusterRas.Node.Tests.Fleet;

/// <summary>Publishers and readers on a real etcd.</summary>
public sealed class PublisherTests : IAsyncLifetime
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("fleet-");
    private readonly ClusterSummary summary = SummaryTests.Sample;
    private readonly EtcdCluster server;
    private readonly EtcdConnection etcd;

    public PublisherTests()
    {
        server = new(home.FullName, size: 1);
        etcd = new(new([new Uri(server.Url(0))])) { Timeout = TimeSpan.FromSeconds(30) };
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "etcd and etcdctl are not installed");
        await server.StartAsync();
    }

    public ValueTask DisposeAsync()
    {
        etcd.Dispose();
        server.Dispose();
        home.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task WriteProbe_AddsNoRevision_AndFindsAFullQuota()
    {
        server.KillAll();
        server.Flags = ["--quota-backend-bytes=1000000"];
        await server.StartAsync();
        var probe = new EtcdWriteProbe(etcd, "lab");
        var before = (await server.LeaderAsync()).Revision;
        (await probe.CheckAsync("n1", Stop)).ShouldBeNull();
        (await server.LeaderAsync()).Revision.ShouldBe(before);

        var other = new Etcdserverpb.PutRequest
        {
            Key = ByteString.CopyFromUtf8("other"),
            Value = ByteString.CopyFrom(new byte[1_100_000]),
        };
        await Should.ThrowAsync<EtcdException>(() => etcd.PutAsync(other, Stop));
        (await probe.CheckAsync("n1", Stop)).ShouldNotBeNull().Message.ShouldContain("quota is full");

        await server.CtlAsync("alarm", "disarm");
        (await probe.CheckAsync("n1", Stop)).ShouldBeNull();
    }

    [Fact]
    public async Task Staleness_IgnoresWallClocks_AndOnlyAStaleClusterCanBeForgotten()
    {
        var behind = new FleetPublisher(etcd, "a-behind", new Clock(days: -400));
        var ahead = new FleetPublisher(etcd, "a", new Clock(days: 400)) { StaleAfter = TimeSpan.FromSeconds(2) };
        await ahead.PublishAsync(summary, Stop);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        do
        {
            await Task.Delay(100, limit.Token);
            await behind.PublishAsync(summary, Stop);
        } while ((await StatusAsync()).Clusters[0].Health != "stale");

        (await StatusAsync())
            .Clusters.Select(one => $"{one.Name} {one.Health} {one.Master}")
            .ShouldBe(["a stale n1", "a-behind ok n1"]);
        var directory = new FleetDirectory(etcd);
        FleetEvents
            .Of(await directory.ReadAsync(Stop), _ => true, 5)
            .Events.Select(one => one.Stale)
            .ShouldBe([true, false]);
        (await directory.ForgetAsync("a-behind", Stop)).ShouldBeFalse();
        (await directory.ForgetAsync("a", Stop)).ShouldBeTrue();
        (await StatusAsync()).Clusters.ShouldHaveSingleItem().Name.ShouldBe("a-behind");
    }

    [Fact]
    public async Task MalformedSummaries_HarmNoOther_AndTheirMasterRepairsThem()
    {
        var clock = new Clock();
        var publishers = Enumerable.Range(0, 70).Select(at => new FleetPublisher(etcd, $"c{at}", clock)).ToList();
        await Task.WhenAll(publishers.Select(publisher => publisher.PublishAsync(summary, Stop)));
        foreach (
            var (key, size) in new[]
            {
                ("c0/summary", 9),
                ("c1/summary", 1_000_000),
                ("c2/seen", 9),
                ("\e/summary", 1),
                ("", 0),
            }
        )
        {
            await etcd.PutAsync(
                new()
                {
                    Key = ByteString.CopyFromUtf8("/clusterras/fleet/" + key),
                    Value = ByteString.CopyFrom(new byte[size]),
                },
                Stop
            );
        }

        var status = await StatusAsync();
        status.Clusters.Select(one => one.Health).ShouldBe(["invalid", "invalid", .. Enumerable.Repeat("ok", 68)]);
        status.Clusters[1].Problems.ShouldBe(["the summary has 1000000 bytes; the limit is 65536"]);
        status.Crashes.Select(crash => (crash.Count, crash.Nodes, crash.Clusters.Count)).ShouldBe([(136L, 68L, 68)]);

        clock.Seconds += 6;
        (await publishers[0].PublishAsync(summary, Stop)).ShouldBeFalse();
        (await publishers[0].PublishAsync(summary, Stop)).ShouldBeTrue();
        (await StatusAsync()).Clusters.Single(one => one.Name == "c0").Health.ShouldBe("ok");
    }

    [Fact]
    public async Task AnUnchangedSummary_IsNotRewritten_AndADeposedMastersLateWriteFails()
    {
        var clock = new Clock();
        var (old, next) = (new FleetPublisher(etcd, "a", clock), new FleetPublisher(etcd, "a", clock));
        for (; clock.Seconds <= 12; clock.Seconds += 2)
        {
            (await old.PublishAsync(summary, Stop)).ShouldBeTrue();
        }

        // live, seen, summary
        (await etcd.RangeAsync(EtcdKeys.Under("/clusterras/"), Stop))
            .Kvs.Select(pair => pair.Version)
            .ShouldBe([3, 3, 1]);

        await next.PublishAsync(summary with { Master = "n2" }, Stop);
        await next.PublishAsync(summary with { Master = "n2" }, Stop);
        (await old.PublishAsync(summary with { OpenIncidents = 1 }, Stop)).ShouldBeFalse();
        (await StatusAsync()).Clusters.ShouldHaveSingleItem().Master.ShouldBe("n2");
    }

    [Fact]
    public async Task TheManualsRole_CanPublishItsOwnSummaryOnly()
    {
        var password = Path.Combine(home.FullName, "password");
        await File.WriteAllTextAsync(password, "secret", Stop);
        await server.CtlAsync("user", "add", "root:secret");
        await server.CtlAsync("user", "add", "a:secret");
        await server.CtlAsync("role", "add", "a");
        await server.CtlAsync("role", "grant-permission", "a", "--prefix", "readwrite", "/clusterras/fleet/a/");
        await server.CtlAsync("role", "grant-permission", "a", "--prefix", "read", "/clusterras/fleet/");
        await server.CtlAsync("user", "grant-role", "a", "a");
        await server.CtlAsync("auth", "enable");
        using var user = new EtcdConnection(etcd.Settings with { User = "a", PasswordFile = password })
        {
            Timeout = etcd.Timeout,
        };

        await new FleetPublisher(user, "a", new Clock()).PublishAsync(summary, Stop);
        var refused = await Should.ThrowAsync<EtcdException>(
            new FleetPublisher(user, "ab", new Clock()).PublishAsync(summary, Stop)
        );

        refused.Message.ShouldContain("permission denied");
        (await new FleetDirectory(user).ReadAsync(Stop)).Select(one => (one.Name, one.IsLive)).ShouldBe([("a", true)]);
    }

    private async Task<FleetStatus> StatusAsync() => FleetStatus.Of(await new FleetDirectory(etcd).ReadAsync(Stop));

    private sealed class Clock(int days = 0) : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(days);
    }
}
