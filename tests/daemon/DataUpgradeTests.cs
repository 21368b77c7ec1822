using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>Upgrades of clusters whose credentials and data were written by the programs of a release: rolling from the last one, else all at once.</summary>
public sealed class DataUpgradeTests : IDisposable
{
    private const string KnownIssue = "Update the example driver";

    private static readonly string SiteRules = Path.Combine(
        Programs.Root,
        "tests/fixtures/0.2.0/kernel-log-rules.json"
    );

    // A short log, so that the release writes a snapshot.
    private readonly RealCluster cluster = new(nodeCount: 3, tuning: new([new(ClusterOption.LogEntriesMax, 256)]));
    private Release old = null!;
    private string[] rasctlOptions = ["--timeout", "30000"];

    public void Dispose() => cluster.Dispose();

    [Theory(Explicit = true)]
    [InlineData("0.2.0")]
    [InlineData("0.4.0")]
    [InlineData(Release.Last)]
    public async Task TlsCluster_KeepsItsCredentialsAttachmentsAndBackup(string version)
    {
        old = await Release.GetAsync(version);
        var files = new TlsFiles(cluster, Path.Combine(cluster.Folder, "bundles"));
        await OldRasctlAsync("init", "--out", files.In(""));
        var token = await OldRasctlAsync("token", "create", "prometheus", "--role", "viewer", "--ca", files.In("ca"));
        var revoked = await OldRasctlAsync("token", "create", "leaver", "--role", "admin", "--ca", files.In("ca"));
        await OldRasctlAsync("pki", "revoke", "leaver", "--ca", files.In("ca"));
        cluster.Nodes.ToList().ForEach(files.Enable);
        rasctlOptions = [.. rasctlOptions, "--credentials", files.Admin];
        var crash = await StartOldAndCrashAsync();
        var backup = Path.Combine(cluster.Folder, "backup.db");
        await OldRasctlAsync("ledger", "backup", backup, "--node", "n1");

        await UpgradeAsync(version, crash, async node =>
        {
            (await ScrapeAsync(node, token)).ShouldBe(HttpStatusCode.OK);
            (await ScrapeAsync(node, revoked)).ShouldBe(HttpStatusCode.Unauthorized);
        });

        // This build continues the release's CA directory.
        (await files.PkiAsync("show")).ShouldContain("prometheus");
        (await ScrapeAsync(cluster[1], await files.TokenAsync("grafana", "viewer"))).ShouldBe(HttpStatusCode.OK);
        await files.PkiAsync("revoke", "prometheus");
        await cluster.UntilAsync("the release's token is revoked", async () =>
        {
            try
            {
                return await ScrapeAsync(cluster[1], token) == HttpStatusCode.Unauthorized;
            }
            catch (HttpRequestException)
            {
                return false; // The revocation closes the token's connections.
            }
        });

        // Alone, n1 can know the crash only from the backup.
        cluster.Nodes.ToList().ForEach(node => node.Kill());
        cluster[1].Data = Path.Combine(cluster.Folder, "restored");
        var (status, output) = await Rasd.RunAsync([.. cluster[1].Arguments(), "--restore", backup]);
        status.ShouldBe(0, string.Join('\n', output));
        cluster[1].Start();
        await cluster.SameOnAllAsync("the restored crash", all => all.Any(crash.IsIntactIn));

        async Task<HttpStatusCode> ScrapeAsync(RealNode node, string bearer)
        {
            using var http = new HttpClient(files.Handler(certificate: null));
            http.DefaultRequestHeaders.Authorization = new("Bearer", bearer.Trim());
            using var response = await http.GetAsync($"https://{node.Node.Dies[0].Grpc}/metrics");
            return response.StatusCode;
        }
    }

    [Theory(Explicit = true)]
    [InlineData("0.2.0")]
    [InlineData("0.4.0")]
    [InlineData(Release.Last)]
    public async Task EtcdCluster_KeepsItsLogSnapshotAndFleetSummary(string version)
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "needs etcd and etcdctl");
        old = await Release.GetAsync(version);
        using var etcd = new EtcdCluster(Path.Combine(cluster.Folder, "etcd"), size: 1);
        await etcd.StartAsync();
        cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        var crash = await StartOldAndCrashAsync();
        await cluster.UntilAsync("etcd has a snapshot", async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => ReportAsync(cluster[1])));
            return (await etcd.CtlAsync("get", "--prefix", "--keys-only", "/clusterras/")).Contains("/snapshot/");
        });
        await FleetShowsAsync(version);

        await UpgradeAsync(version, crash, _ => Task.CompletedTask);

        await FleetShowsAsync((await cluster[1].StatusAsync())!.Members[0].Version);

        // A node without data can know the crash only from etcd.
        cluster.Nodes.ToList().ForEach(node => node.Kill());
        cluster[1].Data = Path.Combine(cluster.Folder, "empty");
        await cluster.StartAsync(cluster[1]);
        await cluster.SameOnAllAsync("the crash from etcd", all => all.Any(crash.IsIntactIn));
        await ReportAsync(cluster[1]);

        Task FleetShowsAsync(string release) =>
            cluster.UntilAsync($"the fleet shows the crash, published by {release}", async () =>
                JsonNode.Parse(await RasctlAsync("fleet", "status", "--json", "--etcd", etcd.Endpoints)) is { } fleet
                && fleet["clusters"]!.AsArray().Any(one => (string?)one!["release"] == release)
                && fleet["crashes"]!.AsArray().Any(one => (string?)one!["signature"] == crash.Incident.Signature)
            );
    }

    private async Task<Crash> StartOldAndCrashAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            node.Around = old.Rasd;
            node.Options.AddRange(["--kernel-log-rules", SiteRules]);
        }

        await cluster.StartAsync();
        return await CrashAsync(pid: 11);
    }

    /// <summary>n3 panics and reboots, and the release's rasctl attaches its kernel log.</summary>
    private async Task<Crash> CrashAsync(int pid)
    {
        var id = await SampleCrash.PanicAsync(cluster, cluster[3]);
        cluster[3].Kill();
        cluster[3].NewBoot();
        await cluster.StartAsync(cluster[3]);
        await OldRasctlAsync("events", "attach", id, SampleCrash.Save(cluster, pid));
        var all = await cluster.SameOnAllAsync("the attachments", all => all[^1].Attachments.Count == 2);
        all[^1].KnownIssue.ShouldBe(KnownIssue);
        var text = await OldRasctlAsync("events", "cat", id, "kernel-log");
        text.ShouldContain($"PID: {pid} ");
        return new Crash(all[^1], text);
    }

    private async Task UpgradeAsync(string version, Crash crash, Func<RealNode, Task> checkUpgraded)
    {
        foreach (var batch in cluster.Nodes.Chunk(version == Release.Last ? 1 : cluster.Nodes.Count))
        {
            foreach (var node in batch)
            {
                (await node.StopAsync()).ShouldBe(0);
                node.Around = [];
            }

            await cluster.StartAsync(batch);
            await Task.WhenAll(cluster.Nodes.Select(ReportAsync));
            foreach (var node in batch)
            {
                var log = await RasctlAsync("events", "cat", $"{crash.Incident.Id}", "kernel-log", "--node", node.Name);
                log.ShouldBe(crash.KernelLog);
                await checkUpgraded(node);
            }
        }

        await Task.WhenAll(
            cluster.Nodes.Select(node =>
                cluster.SaidAsync(node, $"now at feature level {Protocol.FeatureLevels.Supported}")
            )
        );
        await cluster.SameOnAllAsync("the release's crash", all => all.Any(crash.IsIntactIn));
        (await CrashAsync(pid: 22)).Incident.Signature.ShouldBe(crash.Incident.Signature);
    }

    private static async Task ReportAsync(RealNode node) =>
        (
            await node.Programs.ReportAsync(new ReportRequest { Kind = EventKind.MemoryFault, WindowMs = 60_000 })
        ).Ending.ShouldBe(ReportEnding.Acked);

    private Task<string> OldRasctlAsync(params string[] arguments) =>
        old.RasctlAsync([.. arguments, .. rasctlOptions, "--topology", cluster.TopologyPath]);

    private async Task<string> RasctlAsync(params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. arguments, .. rasctlOptions]);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }

    private sealed record Crash(Incident Incident, string KernelLog)
    {
        public bool IsIntactIn(Incident other) =>
            (other.Id, other.Cause, other.Signature, other.KnownIssue, other.AckedCount)
                == (Incident.Id, Incident.Cause, Incident.Signature, KnownIssue, 1)
            && other
                .Attachments.Select(one => one.Sha256)
                .SequenceEqual(Incident.Attachments.Select(one => one.Sha256));
    }
}
