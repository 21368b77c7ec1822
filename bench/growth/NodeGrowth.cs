namespace ClusterRas.GrowthBench;

/// <summary>Cost by cluster size.</summary>
internal static class NodeGrowth
{
    public static async Task RunAsync(RunSettings run, int[] sizes, int events, TimeSpan idleTime, Table table)
    {
        foreach (var size in sizes)
        {
            using var cluster = new LocalCluster(run, size);
            var (_, first) = await cluster.StartAsync();
            await cluster.MeasureAsync(events / 10, first.ReportAsync);
            var (master, follower) = await cluster.SettleAsync();
            var term = (await master.StatusAsync())!.Master.Term;
            var idle = await cluster.IdleAsync(idleTime);
            table.Add("Nodes", $"{size}");
            Add("Idle CPU, % of a core", node => idle[node]);
            Add("Idle PSS, MiB", node => node.Usage.PssMiB);
            Add("Idle anonymous memory, MiB", node => node.Usage.AnonymousMiB);
            Add("Descriptors", node => node.Usage.Descriptors);

            // Also replaces client connections that have ended meanwhile.
            await cluster.SettleAsync();
            var (times, cpu) = await cluster.MeasureAsync(events, follower.ReportAsync);
            var ack = Quantiles.Of(times);
            cpu -= idle.Values.Sum() / 100 * times.Average() / 1e6;
            table.Add("CPU per event above idle, ms: all nodes / per node", $"{cpu:0.0} / {cpu / size:0.00}");
            table.Add("Ack, ms: p50 / p99 / max", $"{ack.P50Ms:0.0} / {ack.P99Ms:0.0} / {ack.MaxMs:0.0}");
            table.Add("Elections", $"{(await master.StatusAsync())!.Master.Term - term}");

            void Add(string row, Func<Daemon, double> value) =>
                table.Add($"{row}: mean / master", $"{cluster.Nodes.Average(value):0.##} / {value(master):0.##}");
        }
    }
}
