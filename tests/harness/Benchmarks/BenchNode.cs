using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Net.Client;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.Harness.Benchmarks;

/// <summary>One node: a real rasd with a disk, a kernel and a log of its own.</summary>
public sealed class BenchNode : IDisposable
{
    private readonly string folder;
    private readonly GrpcChannel channel;
    private readonly Cluster.ClusterClient cluster;
    private ChildProcess? process;
    private (string Rasd, string Topology) started;

    public BenchNode(TopologyNode node, string home, Func<TopologyNode, string, List<string>, GrpcChannel>? secure)
    {
        Node = node;
        folder = Path.Combine(home, node.Name);
        Directory.CreateDirectory(folder);
        Device = new DeviceInjector(Path.Combine(folder, "sentry"));
        channel = secure?.Invoke(node, folder, Options) ?? Wire.DirectChannel.ForAddress($"http://{node.Dies[0].Grpc}");
        cluster = new Cluster.ClusterClient(channel);
        Calls = new GrpcInjector(channel);
    }

    /// <summary>Its place in the map.</summary>
    public TopologyNode Node { get; }

    /// <summary>Its kernel's device.</summary>
    public DeviceInjector Device { get; }

    /// <summary>Its public service.</summary>
    public GrpcInjector Calls { get; }

    /// <summary>Further options of its rasd.</summary>
    public List<string> Options { get; } = ["--verbose"];

    /// <summary>What it says on standard error.</summary>
    public string LogPath => Path.Combine(folder, "rasd.log");

    /// <summary>Starts its rasd.</summary>
    /// <remarks>The log goes to a file without us: to read 16 pipes would take time from what is measured.</remarks>
    public void Start(string rasd, string topology)
    {
        var bootId = Path.Combine(folder, "boot_id");
        Rasd.NewBootId(bootId);
        string[] arguments =
        [
            "--topology",
            topology,
            "--node",
            Node.Name,
            "--data",
            Path.Combine(folder, "data"),
            "--device",
            Device.Path,
            "--events",
            "poweroff",
            "--boot-id-file",
            bootId,
            .. Options,
        ];
        process = Rasd.Start(arguments, new() { LogFile = LogPath }, rasd);
        started = (rasd, topology);
    }

    public int ProcessId => process!.Id;

    public void Kill() => process?.Dispose();

    /// <summary>Kills its rasd and starts it with a new boot id.</summary>
    public void Reboot()
    {
        Kill();
        Start(started.Rasd, started.Topology);
    }

    /// <summary>Processor time of its rasd so far, in ms.</summary>
    public long CpuMs => process is { HasExited: false } running ? CpuTime.Of(running.Id) : 0;

    /// <summary>What it knows; null: it does not answer yet.</summary>
    public async Task<Status?> StatusAsync(CancellationToken stop)
    {
        if (process is { HasExited: true })
        {
            throw new FixtureFailedException(
                $"rasd of {Node.Name} has ended with {process.ExitCode}: {process.LastLine}"
            );
        }

        try
        {
            return await cluster.GetStatusAsync(
                new GetStatusRequest(),
                deadline: DateTime.UtcNow.AddSeconds(2),
                cancellationToken: stop
            );
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        Kill();
        Device.Dispose();
        channel.Dispose();
    }
}
