using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.GrowthBench;

/// <summary>Daemons with two rails on 127.80.DIE.NODE.</summary>
internal sealed class LocalCluster : IDisposable
{
    private readonly RunSettings run;
    private readonly string home;

    public LocalCluster(RunSettings run, int count, Tuning? tuning = null)
    {
        this.run = run;
        var port = Enumerable.Range(7600, 100).Shuffle().First(IsFree);
        var nodes = Enumerable.Range(1, count).Select(number => NodeOf(number, port));
        var topology = Topology.Create("growth", [.. nodes], tuning: tuning);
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
        await UntilAsync(
            "the cluster did not settle",
            TimeSpan.FromMilliseconds(200),
            async () =>
            {
                states = await Task.WhenAll(Nodes.Select(node => node.StatusAsync()));
                return states.All(IsReady) && states.DistinctBy(s => (s!.Master.Term, s.CommitIndex)).Count() == 1;
            }
        );
        var master = Nodes[(int)states[0]!.Master.Node];
        return (master, Nodes.First(node => node != master));
    }

    public Task CaughtUpAsync(Daemon node, ulong index) =>
        UntilAsync(
            $"{node.Name} did not catch up",
            TimeSpan.FromMilliseconds(20),
            async () => await node.StatusAsync() is { Master.HasNode: true } status && status.CommitIndex >= index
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

    private async Task UntilAsync(string failure, TimeSpan interval, Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed.TotalMinutes > 2)
            {
                throw new BenchFailedException($"{failure} within two minutes; --keep keeps the logs");
            }

            await Task.Delay(interval, run.Stop);
        }
    }

    private static TopologyNode NodeOf(int number, int port)
    {
        return new(new NodeId(number - 1), $"n{number:00}", new Cna((uint)(0x100 + number)), [Rail(0), Rail(1)]);

        TopologyDie Rail(int die) =>
            HostPort.TryParse($"127.80.{die}.{number}:{port}", out var address)
                ? new(new Die(die), new Eid(0xfd00_000b_0000_0000 | ((ulong)die << 16), (ulong)number), address)
                : throw new UnreachableException();
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse("127.80.0.1"), port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
