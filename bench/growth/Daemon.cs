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

    private ChildProcess? process;
    private GrpcChannel? channel;

    public string Name => node.Name;

    public Cluster.ClusterClient Cluster => new(channel);

    public Attachments.AttachmentsClient Attachments => new(channel);

    public CallOptions Call => new(deadline: DateTime.UtcNow.AddMinutes(1), cancellationToken: stop);

    public ProcessUsage Usage => new(RunningId());

    public double DataMiB => SizeMiB("data");

    public double AttachmentsMiB => SizeMiB("data/attachments");

    public void Start(bool isNewBoot)
    {
        var bootId = Path.Combine(folder, "boot_id");
        if (isNewBoot)
        {
            Rasd.NewBootId(bootId);
        }

        process = Rasd.Start(
            [
                "--topology",
                $"{home}/topology.json",
                "--node",
                Name,
                "--data",
                $"{folder}/data",
                "--boot-id-file",
                bootId,
            ],
            new() { LogFile = Path.Combine(folder, "rasd.log") },
            rasd
        );
    }

    public async Task StopAsync()
    {
        Posix.Signal(RunningId(), Posix.Terminate);
        await process!.Exited.WaitAsync(TimeSpan.FromMinutes(1), stop);
        Kill();
    }

    public void Kill()
    {
        process?.Dispose();
        channel?.Dispose();
        channel = null;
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
            : throw new FixtureFailedException($"a report at {Name} ended with {reply.Ending}: {reply.Message}");
    }

    public void Dispose() => Kill();

    private int RunningId() =>
        process is { HasExited: false }
            ? process.Id
            : throw new FixtureFailedException($"rasd of {Name} has exited: {process?.LastLine}");

    private double SizeMiB(string path) =>
        new DirectoryInfo(Path.Combine(folder, path)) is { Exists: true } directory
            ? directory.EnumerateFiles().Sum(file => file.Exists ? file.Length : 0) / 1048576.0
            : 0;
}
