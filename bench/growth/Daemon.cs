using System.Diagnostics;
using ClusterRas.Beds;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Net.Client;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.GrowthBench;

/// <summary>One rasd with default options, which can be restarted on its data.</summary>
internal sealed class Daemon(TopologyNode node, string home, string rasd, CancellationToken stop) : IDisposable
{
    public const ulong WindowMs = 35_000;

    private readonly string folder = Directory.CreateDirectory(Path.Combine(home, node.Name)).FullName;

    // One per start: a janitor that outlived its process would kill whoever has that id by then.
    private Janitor? janitor;
    private Process? process;
    private GrpcChannel? channel;

    public string Name => node.Name;

    public Cluster.ClusterClient Cluster => new(channel);

    public Attachments.AttachmentsClient Attachments => new(channel);

    public CallOptions Call => new(deadline: DateTime.UtcNow.AddMinutes(1), cancellationToken: stop);

    public ProcessUsage Usage => new(RunningId());

    public double LedgerMiB => SizeMiB("data");

    public double AttachmentsMiB => SizeMiB("data/attachments");

    private string LogPath => Path.Combine(folder, "rasd.log");

    public void Start(bool isNewBoot)
    {
        var bootId = Path.Combine(folder, "boot_id");
        if (isNewBoot)
        {
            File.WriteAllText(bootId, $"{Guid.NewGuid()}\n");
        }

        const string Script = """
            exec "$1" --topology "$2/topology.json" --node "$3" --data "$2/$3/data" --boot-id-file "$4" >>"$5" 2>&1 </dev/null
            """;
        janitor = new Janitor();
        process = janitor.Start(new("/bin/sh", ["-c", Script, "sh", rasd, home, Name, bootId, LogPath]));
    }

    public async Task StopAsync()
    {
        Posix.Terminate(RunningId());
        await process!.WaitForExitAsync(stop).WaitAsync(TimeSpan.FromMinutes(1), stop);
        Kill();
    }

    public void Kill()
    {
        janitor?.Dispose();
        channel?.Dispose();
        (janitor, process, channel) = (null, null, null);
    }

    /// <summary>Connects if necessary. Null: it does not answer yet.</summary>
    public async Task<Status?> StatusAsync()
    {
        _ = RunningId();
        channel ??= Wire.DirectChannel.ForAddress($"http://{node.Dies[0].Grpc}");
        try
        {
            return await Cluster.GetStatusAsync(new(), Call);
        }
        catch (RpcException) when (!stop.IsCancellationRequested)
        {
            // The channel's reconnect backoff would count as start time.
            channel.Dispose();
            channel = null;
            return null;
        }
    }

    /// <summary>Reports a memory fault, which opens an incident of its own, and returns its id after the ack.</summary>
    public Task<ulong> ReportAsync() => ReportAsync(EventKind.MemoryFault, this);

    public async Task<ulong> ReportAsync(EventKind kind, Daemon victim)
    {
        var request = new ReportRequest
        {
            Kind = kind,
            NodeName = victim.Name,
            WindowMs = WindowMs,
        };
        var reply = await new Events.EventsClient(channel).ReportAsync(request, Call);
        return reply.Ending == ReportEnding.Acked
            ? reply.Incident
            : throw new BenchFailedException($"a report at {Name} ended with {reply.Ending}: {reply.Message}");
    }

    public void Dispose() => Kill();

    private int RunningId() =>
        process is { HasExited: false }
            ? process.Id
            : throw new BenchFailedException($"rasd of {Name} has exited: {File.ReadLines(LogPath).LastOrDefault()}");

    private double SizeMiB(string path) =>
        new DirectoryInfo(Path.Combine(folder, path)) is { Exists: true } directory
            ? directory.EnumerateFiles().Sum(file => file.Exists ? file.Length : 0) / 1048576.0
            : 0;
}
