using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using Microsoft.Data.Sqlite;

namespace ClusterRas.Daemon.Tests;

public sealed class StatsTests
{
    private const int From = (10 * SyntheticSite.Day) + 7;
    private const int Until = (43 * SyntheticSite.Day) + 611;

    [Fact]
    public async Task SyntheticHistory_GivesTheFiguresOfItsPlan_AlsoAfterTheLogHasDroppedIt()
    {
        using var cluster = new RealCluster(
            1,
            tuning: new Tuning([new(ClusterOption.LogEntriesMax, 256), new(ClusterOption.ClosedIncidentsMax, 100)])
        );
        var site = new SyntheticSite();
        await site.Log.StoreAsync(cluster[1].Data);
        await cluster.StartAsync();
        string[] period = ["--since", $"{site.TimeOf(From):s}", "--until", $"{site.TimeOf(Until):s}"];

        var json = await StatsAsync(cluster, [.. period, "--json"]);
        ShouldMatchPlan(JsonNode.Parse(json)!, site);
        var text = await StatsAsync(cluster, period);
        TestContext.Current.TestOutputHelper!.WriteLine(text);
        text.Split('\n')
            .Where(line => line.Contains("(outlier)", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[0])
            .ShouldBe([SyntheticSite.BadNode, SyntheticSite.BadKernel]);
        (await StatsAsync(cluster, "--csv", "signatures")).ShouldContain(
            ",\"'=1+1,\"\"<img src=x>\"\" (synthetic)\",0,,,\n"
        );
        (await StatsAsync(cluster, "synth[1-5]", "--since", "7d")).ShouldContain(" of 5 nodes");
        (await StatsAsync(cluster, "--until", "2001-01-01")).ShouldStartWith("no data");

        var file = Path.Combine(cluster[1].Data, "archive.db");
        await cluster[1].StopAsync();
        await cluster.StartAsync();
        ShouldMatchPlan(JsonNode.Parse(await StatsAsync(cluster, [.. period, "--json"]))!, site);

        // Without the file only the snapshot is left, and the period says so.
        await cluster[1].StopAsync();
        DropUnarchivedEntries(cluster[1]);
        File.Delete(file + "-wal");
        await File.WriteAllTextAsync(file, new string('x', 8192));
        await cluster.StartAsync();
        await cluster.SaidAsync(cluster[1], "archive.db.damaged");
        period[^1] = $"{site.TimeOf(SyntheticSite.Minutes):s}";
        var rebuilt = JsonNode.Parse(await StatsAsync(cluster, [.. period, "--json"]))!;
        var from = (int)(((long)rebuilt["from_unix_ms"]! - site.TimeOf(0).ToUnixTimeMilliseconds()) / 60_000);
        from.ShouldBeInRange(From + 1, SyntheticSite.Minutes - 1);
        ShouldMatch(rebuilt, site.Boots, from, SyntheticSite.Minutes);
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task HistoryThatTheLogHasDropped_ReachesANewServer_AndSurvivesItsBackup()
    {
        using var cluster = new RealCluster(
            2,
            control: 1,
            tuning: new Tuning([new(ClusterOption.LogEntriesMax, 256), new(ClusterOption.ClosedIncidentsMax, 100)])
        );
        var (site, added, backup) = (new SyntheticSite(), cluster[2], Path.Combine(cluster.Folder, "ras.db"));
        await site.Log.StoreAsync(cluster[1].Data);
        await cluster.StartAsync(cluster[1]);
        string[] query =
        [
            "--since",
            $"{site.TimeOf(From):s}",
            "--until",
            $"{site.TimeOf(Until):s}",
            "--node=n2",
            "--json",
        ];

        await cluster.StartAsync(added);

        await cluster.SaidAsync(added, "Copied missing parts of the archive from n1");
        ShouldMatchPlan(JsonNode.Parse(await StatsAsync(cluster, query))!, site);

        var saved = await Rasctl.RunAsync(
            cluster.TopologyPath,
            "ledger",
            "backup",
            backup,
            "--node=n2",
            "--timeout=60000"
        );
        saved.Status.ShouldBe(0, saved.Error);
        cluster[1].Kill();
        added.Kill();
        Directory.Delete(added.Data, recursive: true);
        (await Rasd.RunAsync([.. added.Arguments(), "--restore", backup])).Status.ShouldBe(0);
        added.Start();
        await cluster.UntilAsync("n2 answers", added.StatusAsync);
        ShouldMatchPlan(JsonNode.Parse(await StatsAsync(cluster, query))!, site);
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ReplacedServer_CopiesTheHistory_OnEtcdAndOverTls()
    {
        Assert.SkipUnless(EtcdCluster.IsInstalled, "etcd is not installed");
        using var cluster = new RealCluster(2, tuning: new Tuning([new(ClusterOption.LogEntriesMax, 256)]));
        using var etcd = new EtcdCluster(cluster.Folder, 1);
        await etcd.StartAsync();
        cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        await TlsFiles.StartAsync(cluster);
        await Task.WhenAll(Enumerable.Range(1, 10).Select(FillLogAsync));

        await cluster[2].StopAsync();
        Directory.Delete(cluster[2].Data, recursive: true);
        cluster[2].NewBoot();
        await cluster.StartAsync(cluster[2]);

        await cluster.SaidAsync(cluster[2], "Copied missing parts of the archive from n1");

        async Task FillLogAsync(int hours)
        {
            var until = (ulong)DateTimeOffset.UtcNow.AddHours(hours).ToUnixTimeMilliseconds();
            var (client, mute) = (
                cluster[1].Operator,
                new Mute
                {
                    NodeName = "n1",
                    UntilUnixMs = until,
                    Why = $"{hours} h",
                }
            );
            for (var round = 0; round < 20; round++)
            {
                var deadline = DateTime.UtcNow + RealCluster.Patience;
                var reply = await client.MuteAsync(new() { Mute = mute }, deadline: deadline);
                await client.UnmuteAsync(new() { Id = reply.Mute.Id }, deadline: deadline);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Panic_IsCountedByEveryServer(bool onEtcd)
    {
        Assert.SkipWhen(onEtcd && !EtcdCluster.IsInstalled, "etcd is not installed");
        using var cluster = new RealCluster(3);
        using var etcd = new EtcdCluster(cluster.Folder, 1);
        if (onEtcd)
        {
            await etcd.StartAsync();
            cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--etcd", etcd.Endpoints]));
        }

        await cluster.StartAsync();
        await cluster.SaidAsync(cluster[3], "Recorded this boot");
        cluster[3].Kill();
        await cluster.AckedAsync(cluster[1].Kernel.Tell(RealCluster.Panic(3)));
        cluster[3].NewBoot();
        await cluster.StartAsync(cluster[3]);

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var kernel = (await File.ReadAllTextAsync("/proc/sys/kernel/osrelease")).Trim();
        foreach (var node in cluster.Nodes)
        {
            var stats = await cluster.UntilAsync($"{node.Name} counts the recovery", async () =>
            {
                // A server that is catching up answers with an error.
                using var answer = await http.GetAsync(Api(node, "stats?hosts=n3"));
                var found = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
                return (int?)found["recovered"] == 1 ? found : null;
            });
            ((int)stats["panics"]!).ShouldBe(1);
            ((string?)stats["kernels"]![0]!["name"]).ShouldBe(kernel);
            ((long)stats["downtime_ms"]!).ShouldBe((long)stats["recovery_median_ms"]!);
        }
    }

    [Fact]
    public async Task BadInput_IsRefusedWithItsReason()
    {
        using var cluster = new RealCluster(1);
        await cluster.StartAsync();
        (string Arguments, int Status, string Error)[] commands =
        [
            ("--since 1d --until 2d", 2, "--since is later than --until"),
            ("--csv nodes --json", 2, "either --csv or --json"),
            ("--csv racks", 2, "kernels"),
            ("n9", 1, "no node \"n9\""),
        ];
        foreach (var (arguments, status, error) in commands)
        {
            var run = await Rasctl.RunAsync(
                cluster.TopologyPath,
                ["stats", "--timeout=60000", .. arguments.Split(' ')]
            );
            (run.Status, run.Out).ShouldBe((status, ""));
            run.Error.ShouldContain(error);
        }

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var query in (string[])["since=soon", "count=-1", "csv=racks", "hosts=n[1"])
        {
            using var answer = await http.GetAsync(Api(cluster[1], $"stats?{query}"));
            answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest, query);
            (await answer.Content.ReadAsStringAsync()).ShouldContain(query[..3]);
        }
    }

    // If the snapshot came before the archive's first read, the ledger keeps the whole log until its next snapshot.
    private static void DropUnarchivedEntries(RealNode node)
    {
        using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(node.Data, "ledger.db")};Pooling=false"
        );
        connection.Open();
        using var command = new SqliteCommand("DROP TABLE IF EXISTS unarchived", connection);
        command.ExecuteNonQuery();
    }

    private static Uri Api(RealNode node, string path) => new($"http://{node.Node.Dies[0].Grpc}/api/v1/{path}");

    private static async Task<string> StatsAsync(RealCluster cluster, params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, ["stats", "--timeout=60000", .. arguments]);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }

    private static void ShouldMatchPlan(JsonNode stats, SyntheticSite site)
    {
        ShouldMatch(stats, site.Boots, From, Until);
        var failed = site.Boots.Where(boot => boot is { HasFailed: true, End: >= From and < Until }).ToList();
        var recoveries = failed
            .Where(boot => boot.Back <= Until)
            .Select(boot => (boot.Back - boot.End) * 60_000L)
            .ToList();
        ((long)stats["recovery_mean_ms"]!).ShouldBe((long)recoveries.Average());
        ((long)stats["recovery_median_ms"]!).ShouldBe(Percentile(50));
        ((long)stats["recovery_p90_ms"]!).ShouldBe(Percentile(90));
        ((int)stats["panics"]!).ShouldBe(failed.Count(boot => boot.Ending == Protocol.EventKind.Panic));
        ((int)stats["planned"]!).ShouldBe(site.Boots.Count(boot => boot.Ending == Protocol.EventKind.KernelReboot));

        (string, Func<SyntheticBoot, string>)[] tables =
        [
            ("nodes", boot => boot.Node),
            ("kernels", boot => boot.Kernel),
            ("models", boot => boot.Model),
        ];
        foreach (var (table, key) in tables)
        {
            var rows = stats[table]!.AsArray().ToDictionary(row => (string)row!["name"]!, row => row!);
            rows.Keys.ShouldBe(failed.Select(key).Distinct(), ignoreOrder: true);
            foreach (var (name, row) in rows)
            {
                ShouldMatch(row, [.. site.Boots.Where(boot => key(boot) == name)], From, Until);
            }
        }

        stats["intervals"]!.AsArray().Count.ShouldBe(34);
        foreach (var (at, row) in stats["intervals"]!.AsArray().Index())
        {
            var start = (10 + at) * SyntheticSite.Day;
            ((long)row!["start_unix_ms"]!).ShouldBe(UnixMs(start));
            ShouldMatch(row, site.Boots, Math.Max(From, start), Math.Min(Until, start + SyntheticSite.Day));
        }

        stats["signatures"]!
            .AsArray()
            .Select(row => string.Join(' ', row!.AsObject().Take(5).Select(field => field.Value)))
            .ShouldBe(
                from boot in failed
                where boot.Signature.Length > 0
                group boot by boot.Signature into same
                let first = UnixMs(site.Boots.Where(boot => boot.Signature == same.Key).Min(boot => boot.End))
                let nodes = same.DistinctBy(boot => boot.Node).Count()
                select string.Create(
                    CultureInfo.InvariantCulture,
                    $"{same.Key} {same.Count()} {nodes} {first} {UnixMs(same.Max(boot => boot.End))}"
                ),
                ignoreOrder: true
            );

        long UnixMs(int minute) => site.TimeOf(minute).ToUnixTimeMilliseconds();
        long Percentile(int percent) =>
            recoveries.Where(one => 100 * recoveries.Count(other => other <= one) >= percent * recoveries.Count).Min();
    }

    /// <summary>Counts the plan minute by minute, sharing nothing with rasd's interval arithmetic on the log.</summary>
    private static void ShouldMatch(JsonNode row, IReadOnlyList<SyntheticBoot> boots, int from, int until)
    {
        var (up, down, failed) = (0.0, 0L, new List<string>());
        foreach (var boot in boots)
        {
            for (var minute = from; minute < until; minute++)
            {
                up += minute >= boot.Start && minute < boot.End ? 1 : 0;
                down += boot.HasFailed && minute >= boot.End && minute < boot.Back ? 1 : 0;
                if (boot.HasFailed && minute == boot.End)
                {
                    failed.Add(boot.Node);
                }
            }
        }

        ((int)row["failures"]!).ShouldBe(failed.Count, row.GetPath());
        ((double)row["node_days"]!).ShouldBe(up / SyntheticSite.Day, 1e-9, row.GetPath());
        ((double)row["failures_per_node_day"]!).ShouldBe(failed.Count * SyntheticSite.Day / up, 1e-9);
        if (row["worst_node"] is null)
        {
            ((long)row["downtime_ms"]!).ShouldBe(down * 60_000);
            ((double)row["availability"]!).ShouldBe(up / (up + down), 1e-12);
        }
        else
        {
            ((int)row["failed_nodes"]!).ShouldBe(failed.Distinct().Count());
            ((int)row["worst_node_failures"]!).ShouldBe(failed.CountBy(node => node).Max(node => node.Value));
        }
    }
}
