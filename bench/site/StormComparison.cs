using System.Diagnostics;

namespace ClusterRas.SiteBench;

/// <summary>Storms of synthetic panics, alternating with as many concurrent puts to an etcd cluster of its own.</summary>
internal sealed class StormComparison(SiteCluster cluster, SyntheticAgents agents, SiteOptions options)
{
    private readonly int count = Math.Min(options.Panics, agents.All.Count);

    public async Task MeasureAsync(MarkdownReport report)
    {
        using var etcd = new EtcdMembers(3, Path.Combine(cluster.Home, "baseline"), new BenchTls("baseline"));
        using var put = new EtcdPut(await etcd.FollowerAsync(CancellationToken.None));
        await PutAsync(etcd, put);
        using var notifications = options.Notify is null ? null : new NotificationSink();
        var puts = new List<Burst>();
        var storms = options.LogKib.Distinct().ToDictionary(kib => kib, _ => new List<Burst>());
        for (var round = 0; round < options.Rounds; round++)
        {
            puts.Add(await PutAsync(etcd, put));
            foreach (var (kib, results) in storms)
            {
                results.Add(await new StormRound(cluster, agents, options, notifications).RunAsync(count, kib, report));
            }
        }

        report.Table(
            [
                $"{count} at once, median of {options.Rounds}",
                "last ack, ms",
                "slowest round, ms",
                "CPU ms each, to last ack",
                "CPU ms each, to quiet log",
                "of that in etcd",
                "CPU ms each, with the reboot",
            ],
            [
                Row($"etcd {etcd.Version} puts with TLS", puts),
                .. storms.Select(storm => Row($"synthetic panics, {storm.Key} KiB logs", storm.Value)),
            ]
        );
        foreach (var (kib, results) in storms)
        {
            var ms = Median(results, burst => burst.Ms);
            report.Aim($"{kib} KiB logs, all acked", ms / 1000, 10, " s");
            report.Aim($"{kib} KiB logs, panics / puts", ms / Median(puts, burst => burst.Ms), 0.8, "x");
        }
    }

    private static double Median(List<Burst> bursts, Func<Burst, double> value) =>
        bursts.Select(value).Order().ElementAt(bursts.Count / 2);

    private string[] Row(string name, List<Burst> bursts) =>
        [
            name,
            $"{Median(bursts, burst => burst.Ms):0}",
            $"{bursts.Max(burst => burst.Ms):0}",
            $"{Median(bursts, burst => burst.CpuMsToAck) / count:0.00}",
            $"{Median(bursts, burst => burst.CpuMs) / count:0.00}",
            $"{Median(bursts, burst => burst.EtcdCpuMs) / count:0.00}",
            $"{Median(bursts, burst => burst.CpuMs + burst.RebootCpuMs) / count:0.00}",
        ];

    private async Task<Burst> PutAsync(EtcdMembers etcd, EtcdPut put)
    {
        var (before, clock) = (etcd.CpuMs, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => put.SayAsync(CancellationToken.None)));
        var (ms, cpuMs) = (clock.Elapsed.TotalMilliseconds, etcd.CpuMs - before);
        return new(ms, cpuMs, cpuMs, cpuMs);
    }
}
