using System.Diagnostics;
using System.Globalization;

namespace ClusterRas.FleetBench;

/// <summary>What one cluster costs etcd, by etcd's own metrics.</summary>
internal sealed class EtcdLoad(EtcdMembers etcd)
{
    private const double DefaultQuota = 2L << 30;
    private const int Writers = 64;

    private static readonly Metric Requests = new("requests", "grpc_server_started_total");
    private static readonly Metric Growth = new(
        "database growth before compaction, bytes",
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        IsPerMember: true
    );
    private static readonly Metric Cpu = new(
        "CPU ms per member",
        "process_cpu_seconds_total",
        IsPerMember: true,
        Scale: 1000
    );
    private static readonly Metric[] Metrics =
    [
        Requests,
        new("Raft proposals", "etcd_server_proposals_committed_total", IsPerMember: true),
        new("bytes from clients", "etcd_network_client_grpc_received_bytes_total"),
        new("bytes to clients", "etcd_network_client_grpc_sent_bytes_total"),
        Growth,
        Cpu,
    ];

    private Usage? empty;
    private Usage? idle;

    public async Task MeasureEmptyAsync(TimeSpan window, CancellationToken stop) =>
        empty = await IdleAsync(window, stop);

    public async Task MeasureClusterAsync(
        IEventInjector client,
        TimeSpan window,
        int events,
        MarkdownReport report,
        CancellationToken stop
    )
    {
        idle = await IdleAsync(window, stop);
        var load = new Load("", events, 1, TimeSpan.FromMilliseconds(10), TimeSpan.MaxValue);
        var busy = await DuringAsync(() => load.RunAsync(client, load.Within, stop), stop);
        report.Table(
            ["", "etcd alone, per s", "added by the idle cluster, per s", "added per event"],
            Metrics.Select(metric =>
                new[]
                {
                    metric.Title,
                    $"{empty!.Rate(metric):0.0}",
                    $"{PerCluster(metric):0.0}",
                    $"{(busy.Rate(metric) - idle.Rate(metric)) * busy.Seconds / events:0.0}",
                }
            )
        );
    }

    public async Task ExtrapolateAsync(TimeSpan window, MarkdownReport report, CancellationToken stop)
    {
        using var client = new EtcdPut(await etcd.FollowerAsync(stop));
        var load = new Load("", int.MaxValue, 1, TimeSpan.Zero, window);
        var clock = Stopwatch.StartNew();
        var puts = await Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => load.RunAsync(client, window, stop)));
        var capacity = puts.Sum(samples => samples.Count) / clock.Elapsed.TotalSeconds;
        report.Line("Idle clusters that would use half of each resource, scaled linearly from the one above.");
        report.Table(
            ["resource", "clusters"],
            [
                [
                    $"{capacity:0} puts/s, measured here with {Writers} writers; reads count as puts",
                    Half(capacity, Requests),
                ],
                ["two cores per member", Half(2000, Cpu)],
                ["2 GiB quota, 10 minutes of history", Half(DefaultQuota / 600, Growth)],
                ["2 GiB quota, 2 hours of history", Half(DefaultQuota / 7200, Growth)],
            ]
        );
    }

    private string Half(double capacity, Metric metric) =>
        PerCluster(metric) > 0 ? $"{capacity / 2 / PerCluster(metric):0}" : "too little load to tell";

    private double PerCluster(Metric metric) => idle!.Rate(metric) - empty!.Rate(metric);

    private async Task<Usage> IdleAsync(TimeSpan window, CancellationToken stop)
    {
        // Startup work is not idle load.
        await Task.Delay(window / 4, stop);
        return await DuringAsync(() => Task.Delay(window, stop), stop);
    }

    private async Task<Usage> DuringAsync(Func<Task> work, CancellationToken stop)
    {
        var before = await ScrapeAsync(stop);
        var clock = Stopwatch.StartNew();
        await work();
        var after = await ScrapeAsync(stop);
        return new(before, after, clock.Elapsed.TotalSeconds);
    }

    private async Task<Dictionary<Metric, double>> ScrapeAsync(CancellationToken stop)
    {
        using var http = new HttpClient(Wire.DirectChannel.CreateHandler());
        var pages = await Task.WhenAll(etcd.Urls.Select(url => http.GetStringAsync($"{url}/metrics", stop)));
        var values = pages
            .SelectMany(page => page.Split('\n'))
            .ToLookup(line => line.Split(' ', '{')[0], line => line.Split(' ')[^1]);
        return Metrics.ToDictionary(
            metric => metric,
            metric =>
                values.Contains(metric.Name)
                    ? values[metric.Name].Sum(text => double.Parse(text, CultureInfo.InvariantCulture))
                        * metric.Scale
                        / (metric.IsPerMember ? pages.Length : 1)
                    : throw new FixtureFailedException($"etcd {etcd.Version} has no metric {metric.Name}")
        );
    }

    private sealed record Metric(string Title, string Name, bool IsPerMember = false, int Scale = 1);

    private sealed record Usage(Dictionary<Metric, double> Before, Dictionary<Metric, double> After, double Seconds)
    {
        public double Rate(Metric metric) => (After[metric] - Before[metric]) / Seconds;
    }
}
