using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.GrowthBench;

/// <summary>Cost by limits.closed_incidents_max, in three nodes that hold that many incidents.</summary>
internal sealed class RetentionGrowth(LocalCluster cluster, Table table, int events, CancellationToken stop)
{
    private const int Batch = 16;
    private const int BatchesPerCompaction = 4;

    public static async Task RunAsync(
        RunSettings run,
        int[] limits,
        int logEntries,
        int events,
        TimeSpan idleTime,
        Table table
    )
    {
        foreach (var limit in limits)
        {
            var tuning = new Tuning([
                new(ClusterOption.ClosedIncidentsMax, limit),
                new(ClusterOption.LogEntriesMax, logEntries),
            ]);
            using var cluster = new LocalCluster(run, 3, tuning);
            var (master, _) = await cluster.StartAsync();
            var term = (await master.StatusAsync())!.Master.Term;
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = run.Stop };

            // Past the limit and through a compaction: an event is at least two entries.
            await Parallel.ForAsync(0, limit + (logEntries / 2), parallel, async (_, _) => await master.ReportAsync());
            table.Add("Retention", $"{limit}");
            var steps = new RetentionGrowth(cluster, table, events, run.Stop);
            await steps.EventsAsync(logEntries);
            await steps.IdleAsync(idleTime);
            await steps.WatchedEventsAsync();
            await steps.DrillsAsync();
            await steps.ListingAsync();
            table.Add("Elections", $"{(await master.StatusAsync())!.Master.Term - term}");
            await steps.RestartAsync();
        }
    }

    private async Task EventsAsync(int logEntries)
    {
        var (_, follower) = await cluster.SettleAsync();

        // An incident's id is its log index, so this spans a compaction on every node.
        var index = await follower.ReportAsync();
        var end = index + (ulong)logEntries + (Batch * BatchesPerCompaction);
        List<(long[] Nanoseconds, double CpuMs)> batches = [];
        while (index < end)
        {
            batches.Add(await cluster.MeasureAsync(Batch, async () => index = await follower.ReportAsync()));
        }

        var ack = Quantiles.Of(batches.SelectMany(batch => batch.Nanoseconds));
        var cpu = batches.ConvertAll(batch => batch.CpuMs);
        var median = cpu.Order().ElementAt(cpu.Count / 2);
        var peak = cpu.Select((_, at) => cpu.Skip(at).Take(BatchesPerCompaction).Sum(ms => ms - median)).Max();
        table.Add("Ack, ms: p50 / p99 / max", $"{ack.P50Ms:0.0} / {ack.P99Ms:0.0} / {ack.MaxMs:0.0}");
        table.Add("Compaction CPU per node, ms", $"{peak * Batch / cluster.Nodes.Count:0}");
        table.Add("CPU per event, all nodes, ms", $"{cpu.Average():0.00}");
    }

    private async Task IdleAsync(TimeSpan time)
    {
        table.Add("Idle CPU per node, % of a core", $"{(await cluster.IdleAsync(time)).Values.Average():0.00}");
        table.Add("PSS per node, MiB", $"{cluster.Nodes.Average(node => node.Usage.PssMiB):0.0}");
        table.Add("Data directory per node, MiB", $"{cluster.Nodes.Average(node => node.DataMiB):0.0}");
    }

    private async Task WatchedEventsAsync()
    {
        var (_, follower) = await cluster.SettleAsync();
        using var watch = follower.Cluster.Watch(new(), cancellationToken: stop);
        await watch.ResponseStream.MoveNext(stop);
        var (_, cpu) = await cluster.MeasureAsync(events / 10, async () =>
        {
            var id = await follower.ReportAsync();
            await watch.ResponseStream.ReadAllAsync(stop).FirstAsync(update => update.Incident?.Id == id, stop);
        });
        table.Add("CPU per event until a watcher has it, ms", $"{cpu:0.00}");
    }

    private async Task DrillsAsync()
    {
        var (_, follower) = await cluster.SettleAsync();
        var drill = new DrillRequest
        {
            VictimNodeName = follower.Name,
            Kind = EventKind.Panic,
            WindowMs = Daemon.WindowMs,
        };
        var (times, cpu) = await cluster.MeasureAsync(events / 10, async () =>
        {
            if (!(await follower.Cluster.DrillAsync(drill, follower.Call)).HasIncident)
            {
                throw new FixtureFailedException("a drill was not committed within its window");
            }
        });
        table.Add("Panic drill, ms: p50 / CPU", $"{Quantiles.Of(times).P50Ms:0.0} / {cpu:0.00}");
    }

    private async Task ListingAsync()
    {
        var node = cluster.Nodes[0];
        var (times, cpu) = await cluster.MeasureAsync(events / 10, () =>
            node.Cluster.ListIncidentsAsync(new(), node.Call).ResponseAsync
        );
        table.Add("List the newest 100, ms: p50 / CPU", $"{Quantiles.Of(times).P50Ms:0.0} / {cpu:0.00}");

        var count = 0;
        (times, cpu) = await cluster.MeasureAsync(1, async () =>
        {
            ListIncidentsReply? page = null;
            while (page?.More != false)
            {
                page = await node.Cluster.ListIncidentsAsync(new() { Before = page?.Incidents[^1].Id ?? 0 }, node.Call);
                count += page.Incidents.Count;
            }
        });
        table.Add("List all by 100, ms: time / CPU", $"{times[0] / 1e6:0} / {cpu:0} ({count} incidents)");
    }

    private async Task RestartAsync()
    {
        var (master, follower) = await cluster.SettleAsync();
        await follower.StopAsync();
        var index = await master.ReportAsync();
        var watch = Stopwatch.StartNew();
        follower.Start(isNewBoot: false);
        await cluster.CaughtUpAsync(follower, index);
        table.Add("Start until caught up, ms: time / CPU", $"{watch.ElapsedMilliseconds} / {follower.Usage.CpuMs:0}");
    }
}
