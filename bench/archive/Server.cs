using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.ArchiveBench;

/// <summary>One run of a rasd that is its cluster's only server, on the directory "data" of its home.</summary>
internal sealed class Server : IDisposable
{
    private static readonly string[] NoPruning = ["--archive-mib", "100000", "--archive-days", "3650"];

    private readonly Stopwatch age = Stopwatch.StartNew();
    private readonly ChildProcess process;
    private readonly string address;
    private readonly CancellationToken stop;
    private GrpcChannel channel;

    public Server(string home, Topology topology, string rasd, CancellationToken stop)
    {
        var (topologyText, bootId) = ($"{home}/topology.json", $"{home}/boot_id");
        File.WriteAllText(topologyText, TopologyFile.Write(topology));
        Rasd.NewBootId(bootId);
        var node = topology.Nodes[0];
        (address, this.stop) = ($"http://{node.Dies[0].Grpc}", stop);
        channel = Wire.DirectChannel.ForAddress(address);
        process = Rasd.Start(
            [
                .. NoPruning,
                "--topology",
                topologyText,
                "--node",
                node.Name,
                "--data",
                $"{home}/data",
                "--boot-id-file",
                bootId,
            ],
            new() { LogFile = $"{home}/rasd.log" },
            rasd
        );
    }

    public Cluster.ClusterClient Cluster => new(channel);

    public Statistics.StatisticsClient Statistics => new(channel);

    public CallOptions Call => new(deadline: DateTime.UtcNow.AddMinutes(5), cancellationToken: stop);

    public ProcessUsage Usage => new(process.Id);

    /// <returns>The time from its start until it was master and had listed its archive.</returns>
    public async Task<TimeSpan> StartedAsync()
    {
        await UntilAsync("did not start", 20, IsReadyAsync);
        return age.Elapsed;
    }

    /// <summary>Waits until it uses under a tenth of a core.</summary>
    public Task IdleAsync()
    {
        const int IntervalMs = 500;
        var before = double.MinValue;
        return UntilAsync("did not become idle", IntervalMs, () =>
        {
            var now = Usage.CpuMs;
            (var used, before) = (now - before, now);
            return Task.FromResult(used < IntervalMs / 10.0);
        });
    }

    public void Dispose()
    {
        process.Dispose();
        channel.Dispose();
    }

    private async Task<bool> IsReadyAsync()
    {
        if (process.HasExited)
        {
            throw new FixtureFailedException($"rasd has exited: {process.LastLine}");
        }

        try
        {
            return await Cluster.GetStatusAsync(new(), Call) is { Master.HasNode: true }
                && await Cluster.ListIncidentsAsync(new(), Call) is { Incidents.Count: > 0, Warnings.Count: 0 };
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            // The channel's reconnect backoff would count as start time.
            channel.Dispose();
            channel = Wire.DirectChannel.ForAddress(address);
            return false;
        }
    }

    private async Task UntilAsync(string failure, int intervalMs, Func<Task<bool>> condition)
    {
        if (!await new Wait(TimeSpan.FromMinutes(2), intervalMs, stop).TryAsync(condition))
        {
            throw new FixtureFailedException($"rasd {failure} within two minutes: {process.LastLine}");
        }
    }
}
