using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.GrowthBench;

/// <summary>Daemons with two rails on loopback.</summary>
internal sealed class LocalCluster : IDisposable
{
    private readonly RunSettings run;
    private readonly string home;

    public LocalCluster(RunSettings run, int count, Tuning? tuning = null)
    {
        this.run = run;
        var topology = BenchCluster.CreateTopology(count, Ports.Next(), tuning);
        home = Directory.CreateDirectory(Path.Combine(run.Data, $"growth-{Guid.NewGuid():N}")).FullName;
        File.WriteAllText(Path.Combine(home, "topology.json"), TopologyFile.Write(topology));
        Nodes = [.. topology.Nodes.Select(node => new Daemon(node, home, run.Rasd, run.Stop))];
    }

    public List<Daemon> Nodes { get; }

    public double CpuMs => Nodes.Sum(node => node.Usage.CpuMs);

    public Task<(Daemon Master, Daemon Follower)> StartAsync()
    {
        Nodes.ForEach(node => node.Start(isNewBoot: true));
        return SettleAsync();
    }

    /// <summary>Waits until all nodes have joined and have the same master and commit index.</summary>
    public async Task<(Daemon Master, Daemon Follower)> SettleAsync()
    {
        Status?[] states = [];
        await UntilAsync("the cluster did not settle", intervalMs: 200, async () =>
        {
            states = await Task.WhenAll(Nodes.Select(node => node.StatusAsync()));
            return states.All(IsReady) && states.DistinctBy(s => (s!.Master.Term, s.CommitIndex)).Count() == 1;
        });
        var master = Nodes[(int)states[0]!.Master.Node];
        return (master, Nodes.First(node => node != master));
    }

    public Task CaughtUpAsync(Daemon node, ulong index) =>
        UntilAsync($"{node.Name} did not catch up", intervalMs: 20, async () =>
            await node.StatusAsync() is { Master.HasNode: true } status && status.CommitIndex >= index
        );

    /// <summary>Each node's CPU use, in percent of a core.</summary>
    public async Task<Dictionary<Daemon, double>> IdleAsync(TimeSpan time)
    {
        var before = Nodes.ToDictionary(node => node, node => node.Usage.CpuMs);
        var watch = Stopwatch.StartNew();
        await Task.Delay(time, run.Stop);
        return Nodes.ToDictionary(
            node => node,
            node => 100 * (node.Usage.CpuMs - before[node]) / watch.Elapsed.TotalMilliseconds
        );
    }

    /// <summary>Makes calls one at a time. CPU is per call, over all nodes.</summary>
    public async Task<(long[] Nanoseconds, double CpuMs)> MeasureAsync(int count, Func<Task> call)
    {
        var times = new long[count];
        var before = CpuMs;
        for (var i = 0; i < count; i++)
        {
            var start = Stopwatch.GetTimestamp();
            await call();
            times[i] = (long)Stopwatch.GetElapsedTime(start).TotalNanoseconds;
        }

        return (times, (CpuMs - before) / count);
    }

    public void Dispose()
    {
        Nodes.ForEach(node => node.Dispose());
        if (run.Keep)
        {
            Console.Error.WriteLine($"kept {home}");
        }
        else
        {
            Directory.Delete(home, recursive: true);
        }
    }

    private static bool IsReady(Status? status) =>
        status is { Master.HasNode: true, OutboxCount: 0 }
        && status.FeatureLevel?.Level == status.FeatureLevel?.Supported
        && status.Members.All(member => member.Life is { Tag: > 0 });

    private async Task UntilAsync(string failure, int intervalMs, Func<Task<bool>> condition)
    {
        if (!await new Wait(TimeSpan.FromMinutes(2), intervalMs, run.Stop).TryAsync(condition))
        {
            throw new FixtureFailedException($"{failure} within two minutes; --keep keeps the logs");
        }
    }
}
