using System.Diagnostics;

namespace ClusterRas.SiteBench;

/// <summary>Storms of synthetic panics, alternating with as many concurrent puts to an etcd cluster of its own.</summary>
internal sealed class StormComparison(SiteCluster cluster, SyntheticAgents agents, SiteOptions options)
{
    private readonly int count = Math.Min(options.Panics, agents.All.Count);
    private bool hasPanicked;

    private double ServerCpuMs => SiteCluster.Servers.Sum(server => new ProcessUsage(cluster[server].Id).CpuMs);

    private double BackEndCpuMs =>
        cluster.Etcd is { } etcd ? etcd.Members.Sum(member => new ProcessUsage(etcd[member].Id).CpuMs) : 0;

    public async Task MeasureAsync(MarkdownReport report)
    {
        using var etcd = new EtcdMembers(3, Path.Combine(cluster.Home, "baseline"), new BenchTls("baseline"));
        using var put = new EtcdPut(await etcd.FollowerAsync(CancellationToken.None));
        await PutAsync(etcd, put);
        var puts = new List<Burst>();
        var storms = options.LogKib.Distinct().ToDictionary(kib => kib, _ => new List<Burst>());
        for (var round = 0; round < options.Rounds; round++)
        {
            puts.Add(await PutAsync(etcd, put));
            foreach (var (kib, results) in storms)
            {
                results.Add(await PanicAsync(kib));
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
                "traces",
            ],
            [
                Row($"etcd {etcd.Version} puts with TLS", puts),
                .. storms.Select(storm => Row($"synthetic panics, {storm.Key} KiB logs", storm.Value)),
            ]
        );
        foreach (var (kib, results) in storms)
        {
            var ms = Median(results, burst => burst.Ms);
            report.Aim($"{kib} KiB logs, all acked", ms / 1000, 5, " s");
            report.Aim($"{kib} KiB logs, panics / puts", ms / Median(puts, burst => burst.Ms), 1, "x");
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
            $"{Median(bursts, burst => burst.Traces):0}",
        ];

    private async Task<Burst> PutAsync(EtcdMembers etcd, EtcdPut put)
    {
        var (before, clock) = (etcd.CpuMs, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => put.SayAsync(CancellationToken.None)));
        var (ms, cpuMs) = (clock.Elapsed.TotalMilliseconds, etcd.CpuMs - before);
        return new(ms, cpuMs, cpuMs, cpuMs, Traces: 0);
    }

    private async Task<Burst> PanicAsync(int logKib)
    {
        if (hasPanicked)
        {
            await agents.RebootAsync([.. agents.All.Take(count)]);
        }

        SyntheticAgent[] victims = [.. agents.All.Take(count)];
        var master = await cluster.MasterAsync();
        await QuietAsync(master);
        var cpuMsAtAck = 0.0;
        var storm = new PanicStorm(victims, master, logKib)
        {
            OnAck = waiting => cpuMsAtAck = waiting == 0 ? ServerCpuMs + BackEndCpuMs : 0,
        };
        await agents.PowerOffAsync(victims);
        var (servers, backEnd) = (ServerCpuMs, BackEndCpuMs);
        var startedAt = Stopwatch.GetTimestamp() / (double)Stopwatch.Frequency;
        var acks = await storm.RunAsync();
        if (acks.Count < count)
        {
            throw new BedFailedException(
                $"only {acks.Count} of {count} synthetic panics were acked within their window"
            );
        }

        var time = acks.Values.Max(ack => ack.After);
        await QuietAsync(master);

        // Another server has the traces that the master lost, and steps in some seconds later.
        var traces = 0;
        await new Wait(TimeSpan.FromSeconds(30), 2000).TryAsync(async () =>
            logKib == 0
            || (
                traces = (await cluster.IncidentsAsync(master)).Count(one =>
                    one is { CloseReason: null, Signature: not "" }
                )
            ) == count
        );
        var (serverMs, etcdMs) = (ServerCpuMs - servers, BackEndCpuMs - backEnd);
        Program.Progress(
            $"storm with {logKib} KiB logs: master {SiteCluster.NameOf(master)}, "
                + $"CLOCK_MONOTONIC {startedAt:0.000},{startedAt + time.TotalSeconds:0.000}"
        );
        hasPanicked = true;
        return new(time.TotalMilliseconds, cpuMsAtAck - servers - backEnd, serverMs + etcdMs, etcdMs, traces);
    }

    /// <summary>Waits until nothing was committed for a second.</summary>
    private Task QuietAsync(int server)
    {
        var index = -1L;
        return new Wait(TimeSpan.FromMinutes(5), 1000).UntilAsync(
            "the log is quiet",
            async () => index == (index = await cluster.CommitIndexAsync(server))
        );
    }

    /// <summary>One round. CPU times are sums over all servers and etcd members.</summary>
    private sealed record Burst(double Ms, double CpuMsToAck, double CpuMs, double EtcdCpuMs, int Traces);
}
