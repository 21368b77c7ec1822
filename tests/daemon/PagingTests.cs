using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

/// <summary>What rasctl init writes, with a real Prometheus and Alertmanager, and a stand-in for PagerDuty.</summary>
public sealed class PagingTests : IDisposable
{
    private readonly RealCluster cluster = new(
        nodeCount: 4,
        control: 3,
        // A busy machine must not make a node unresponsive, or depose the master.
        tuning: new([
            .. TimingProfile.Calm.Tuning.Overrides.Select(said => KeyValuePair.Create(said.Option, said.Value)),
            new(ClusterOption.AgentPort, Ports.Next()),
        ])
    );

    private readonly Receiver pagerDuty = new() { Answer = _ => 202 };

    // Mail is not under test: this takes the connections and never answers.
    private readonly TcpListener mail = new(IPAddress.Loopback, 0);
    private TlsFiles files = null!;

    public void Dispose()
    {
        cluster.Dispose();
        pagerDuty.Dispose();
        mail.Dispose();
    }

    [Fact]
    public async Task Panic_FailedDisk_BlindNode_AndDeadCluster_PageOnceEach_AndARebootDoesNot()
    {
        Assert.SkipWhen(Alertmanager.WhyNot is not null, Alertmanager.WhyNot ?? "");
        Assert.SkipWhen(
            Prometheus.Program is null,
            "prometheus is not there; build/install-test-tools unpacks it as root"
        );
        Assert.SkipWhen(File.Exists("/dev/clusterras"), "the agent would arm this machine's kernel module");
        var port = Ports.Next();
        files = await TlsFiles.InitAsync(cluster, options: ["--webhook", $"http://127.0.0.1:{port}/api/v2/alerts"]);
        using var prometheus = StartPrometheus();
        cluster.Nodes.ToList().ForEach(files.Enable);
        await cluster.StartAsync();
        await files.RunAsync("nodes", "add", "c1", "--credentials", files.Admin);
        await files.RunAsync("nodes", "label", "c1,n4", "rack=r7", "team=gpu", "--credentials", files.Admin);

        // With the short waits, a cluster that is still starting counts as down.
        await cluster.UntilAsync("Prometheus scrapes all servers, and nothing is critical", () =>
            prometheus.HasAsync("""sum(instance:up:clusterras) == 4 unless on () ALERTS{severity="critical"}""")
        );
        using var alertmanager = new Alertmanager(cluster.Folder, port, RoutingToStandIns());
        await cluster.UntilAsync("Alertmanager answers", alertmanager.IsReadyAsync);

        // c1 has no kernel module, so it is blind. Then its disk fails.
        using var logind = new FakeLogind(cluster.Folder);
        using var agent = new RealAgent(cluster, files, sources: "kmsg,module");
        await File.WriteAllTextAsync(agent.TokenPath, await files.TokenAsync("site", "join"));
        agent.Start(logind);
        await agent.SaidAsync("boot.recorded");
        agent.LogKernel(1, "EXT4-fs (sdb1): Remounting filesystem read-only");
        var rebooting = await cluster.MasterAsync() == cluster[3] ? cluster[2] : cluster[3];
        await cluster.AckedAsync(rebooting.Kernel.Tell(RealCluster.Reboot(rebooting.Number)));
        rebooting.Kill();
        await PanicAsync(cluster[4]);

        await cluster.UntilAsync("Prometheus sees the reboot, the panic and the disk", () =>
            prometheus.HasAsync("""count(node:clusterras_node_problem:max{state=~"rebooting|panicked|"}) == 3""")
        );
        await PagedAsync("n4 of real");
        await PagedAsync("c1 of real");
        await PagedAsync("c1 would not report a panic");
        await cluster.UntilAsync("only the channel alerts on the panic and the disk", () =>
            prometheus.HasAsync("""absent(ALERTS{alertname=~"ClusterRasNode(Died|Condition)"})""")
        );
        var alerts = (await alertmanager.AlertsAsync())
            .Select(alert => alert.GetProperty("labels"))
            .Where(labels => $"{labels.GetProperty("severity")}" == "critical");
        alerts
            .Select(labels => $"{labels.GetProperty("node")} {labels.GetProperty("rack")} {labels.GetProperty("team")}")
            .ShouldBe(["c1 r7 gpu", "c1 r7 gpu", "n4 r7 gpu"], ignoreOrder: true);

        cluster.Live.ToList().ForEach(node => node.Kill());
        await PagedAsync("No server of real");

        Pages()
            .Select(summary => Regex.Replace(summary, @" \(incident \d+\)", ""))
            .ShouldBe(
                [
                    "n4 of real: kernel panic: BUG: kernel NULL pointer dereference, address: 0000000000000008 in example_complete_rq",
                    "c1 of real: critical condition fs-failed",
                    "c1 would not report a panic (module_missing); rasctl status shows the fix",
                    "No server of real can be scraped: all are down, or they refuse Prometheus",
                ],
                ignoreOrder: true
            );
    }

    /// <summary>The summary of each page. PagerDuty pages once for each key.</summary>
    private IEnumerable<string> Pages() =>
        pagerDuty
            .All.Where(one => $"{one.Body.GetProperty("event_action")}" == "trigger")
            .DistinctBy(one => $"{one.Body.GetProperty("dedup_key")}")
            .Select(one => $"{one.Body.GetProperty("payload").GetProperty("summary")}");

    private Task PagedAsync(string text) =>
        cluster.UntilAsync($"the page \"{text}\"", () =>
            Task.FromResult(Pages().Any(page => page.StartsWith(text, StringComparison.Ordinal)))
        );

    private async Task PanicAsync(RealNode victim)
    {
        var witness = cluster[1];
        var key = File.ReadLines(files.In("ca/cluster.key")).First(line => line is [not '#', ..]);
        var boot = (await victim.StatusAsync())!.Life;
        using var kernel = new SimulatedModule(Convert.FromHexString(key), cluster.Topology.Cluster, victim, boot);
        var log = kernel.Log(witness, SampleCrash.Log(7));
        victim.Kill();
        Array.ForEach([.. log, kernel.Report(witness)], datagram => kernel.Send(witness, datagram));
        await kernel.AckAsync();
    }

    /// <summary>Only the addresses of PagerDuty and the mail server change, and the times of a group.</summary>
    private string RoutingToStandIns()
    {
        mail.Start();
        return Edited(
            "alertmanager.yml",
            ("smtp_smarthost: .*", $"smtp_smarthost: {mail.LocalEndpoint}\n  pagerduty_url: {pagerDuty.Address}/"),
            ("group_wait: 10s", "group_wait: 4s\n  group_interval: 2s")
        );
    }

    /// <summary>Only the intervals change, and the waits of up to five minutes.</summary>
    private Prometheus StartPrometheus()
    {
        Edited(
            "prometheus.yml",
            ("scrape_interval: 15s", "scrape_interval: 2s"),
            ("evaluation_interval: 15s", "evaluation_interval: 500ms")
        );
        Edited("clusterras/alerts.yml", (@"for: [15]m\n", "for: 1s\n"), (@"for: \d\ds\n", "for: 3s\n"));
        return new Prometheus(files.In("monitoring.bundle"));
    }

    private string Edited(string name, params (string Pattern, string Replacement)[] edits)
    {
        var path = files.In($"monitoring.bundle/{name}");
        var text = File.ReadAllText(path);
        foreach (var (pattern, replacement) in edits)
        {
            text.ShouldMatch(pattern);
            text = Regex.Replace(text, pattern, replacement);
        }

        File.WriteAllText(path, text);
        return text;
    }
}
