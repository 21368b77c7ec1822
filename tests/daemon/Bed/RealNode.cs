using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Sentry;
using Grpc.Core;
using Grpc.Net.Client;
using Probe = Grpc.Health.V1.Health;
using Status = ClusterRas.Wire.V1.Status;

namespace ClusterRas.Daemon.Tests;

/// <summary>One machine: a kernel, a boot, a disk, and a rasd that comes and goes.</summary>
internal sealed class RealNode : IDisposable
{
    private static readonly TimeSpan CallWithin = TimeSpan.FromSeconds(5);

    private readonly string folder;
    private readonly List<string> log = [];
    private GrpcChannel channel;
    private ChildProcess? rasd;
    private string killAt = "";
    private bool isDisposed;

    public RealNode(string parent, string topologyPath, TopologyNode node)
    {
        TopologyPath = topologyPath;
        Node = node;
        folder = Path.Combine(parent, node.Name);
        Data = Path.Combine(folder, "data");
        Directory.CreateDirectory(folder);

        // Both layouts in one cluster, as with kernels of before and after the change.
        Kernel = new KernelDevice(
            Path.Combine(folder, "sentry"),
            Number % 2 == 0 ? DeviceRecordLayout.B : DeviceRecordLayout.A
        );
        channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{node.Dies[0].Grpc}");
        NewBoot();
    }

    public TopologyNode Node { get; }

    public string Name => Node.Name;

    /// <summary>7 of n7.</summary>
    public int Number => Node.Id.Value + 1;

    public KernelDevice Kernel { get; }

    /// <summary>Folder of the ledger; may be changed between two runs.</summary>
    public string Data { get; set; }

    /// <summary>The map of the next start.</summary>
    public string TopologyPath { get; set; }

    /// <summary>Kinds that are on.</summary>
    public string Kinds { get; set; } = "all";

    /// <summary>Further options of the next start.</summary>
    public List<string> Options { get; } = [];

    /// <summary>A command around the daemon of the next start.</summary>
    public IReadOnlyList<string> Around { get; set; } = [];

    /// <summary>Simulated wires of the next start, where the options name none; null: gRPC alone.</summary>
    public NativeTransports? Transports { get; set; }

    public Cluster.ClusterClient Operator => new(channel);

    public Nodes.NodesClient Inventory => new(channel);

    public Events.EventsClient Programs => new(channel);

    public Attachments.AttachmentsClient Texts => new(channel);

    public Restore.RestoreClient Restore => new(channel);

    public Probe.HealthClient Health => new(channel);

    /// <summary>The process is there, frozen or not.</summary>
    public bool IsRunning => rasd is { HasExited: false };

    public bool IsFrozen { get; private set; }

    /// <summary>It was started, not stopped by anybody, and is gone.</summary>
    public bool HasFailed => rasd is { HasExited: true };

    public int? ExitCode => rasd?.ExitCode;

    public int ProcessId => rasd?.Id ?? throw new InvalidOperationException($"{Name} does not run.");

    /// <summary>Bounds one call.</summary>
    public static CallOptions Soon => new(deadline: DateTime.UtcNow + CallWithin);

    private NativeTransports? UsedTransports => Options.Contains("--wires") ? null : Transports;

    private string BootIdPath => Path.Combine(folder, "boot_id");

    private string LogPath => Path.Combine(folder, "rasd.log");

    /// <summary>From now on the test talks to this node over TLS.</summary>
    public void Connect(HttpMessageHandler tls) =>
        Interlocked
            .Exchange(
                ref channel,
                GrpcChannel.ForAddress(
                    $"https://{Node.Dies[0].Grpc}",
                    new() { HttpHandler = tls, DisposeHttpClient = true }
                )
            )
            .Dispose();

    /// <summary>Another boot id for the next start.</summary>
    public void NewBoot() => Rasd.NewBootId(BootIdPath);

    /// <summary>The command line of a start.</summary>
    public string[] Arguments() =>
        [
            "--topology",
            TopologyPath,
            "--node",
            Name,
            "--data",
            Data,
            "--device",
            Kernel.Path,
            "--events",
            Kinds,
            "--boot-id-file",
            BootIdPath,
            .. Options,
            .. UsedTransports?.Options ?? [],
        ];

    public void Start()
    {
        rasd?.Dispose();
        IsFrozen = false;
        Say("--- start");
        var launch = new Launch { Wrapper = [.. UsedTransports?.Around ?? [], .. Around], OnLine = Say };

        // These live for seconds: to start quickly counts for more than to run quickly.
        rasd = Rasd.Start(Arguments(), launch.With("TMPDIR", folder).With("DOTNET_TieredCompilation", "1"));
    }

    /// <summary>SIGKILL: as a power cut, but for what the kernel has in its pipes.</summary>
    public void Kill()
    {
        rasd?.Dispose();
        rasd = null;
        Say("--- killed");
    }

    /// <summary>SIGKILL at the very moment when it says this; waits for it, and for the end.</summary>
    public async Task KillAtAsync(string text, Action act)
    {
        var dying = rasd ?? throw new InvalidOperationException($"{Name} does not run.");
        Volatile.Write(ref killAt, text);
        act();
        await dying.WaitAsync();
        Kill();
    }

    /// <summary>SIGSTOP, and waits for it: until one thread gets a processor to take the signal, the others run on.</summary>
    public void Freeze()
    {
        IsFrozen = true;
        rasd?.Signal(Posix.Freeze);
        SpinWait
            .SpinUntil(() => Posix.Stat(ProcessId, Posix.StateField) == "T", RealCluster.Patience)
            .ShouldBeTrue($"{Name} has stopped");
        Say("--- frozen");
    }

    /// <summary>SIGCONT.</summary>
    public void Thaw()
    {
        IsFrozen = false;
        Say("--- thawed");
        rasd?.Signal(Posix.Continue);
    }

    /// <summary>Signals it, and waits for the end.</summary>
    /// <returns>The exit status.</returns>
    public Task<int> StopAsync(int signal = Posix.Terminate)
    {
        rasd?.Signal(signal);
        return EndAsync();
    }

    public void Reload() => rasd!.Signal(Posix.HangUp);

    /// <summary>Waits for an end that comes by itself.</summary>
    public async Task<int> EndAsync()
    {
        var ending = rasd ?? throw new InvalidOperationException($"{Name} does not run.");
        var status = await ending.WaitAsync();
        ending.Dispose();
        rasd = null;
        Say(string.Create(CultureInfo.InvariantCulture, $"--- ended with {status}"));
        return status;
    }

    /// <summary>Everything that its daemons have said, or what came after a mark.</summary>
    public IReadOnlyList<string> Log(int since = 0)
    {
        lock (log)
        {
            return log[since..];
        }
    }

    /// <summary>A place in the log: what is said from now on comes after it.</summary>
    public int LogMark => Log().Count;

    public bool HasSaid(string text, int since = 0) =>
        Log(since).Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Null: it does not answer.</summary>
    public Task<Status?> StatusAsync() => AskAsync(() => Operator.GetStatusAsync(new GetStatusRequest(), Soon));

    /// <summary>All told incidents as this node knows them, oldest first; null: it does not answer.</summary>
    public async Task<IReadOnlyList<Incident>?> IncidentsAsync()
    {
        var all = new List<Incident>();
        var request = new ListIncidentsRequest { Count = 1000 };
        while (true)
        {
            if (await AskAsync(() => Operator.ListIncidentsAsync(request, Soon)) is not { } reply)
            {
                return null;
            }

            all.AddRange(reply.Incidents);
            if (!reply.More)
            {
                all.Reverse();
                return [.. all.Where(incident => incident.Kind != EventKind.Silent).Select(WithoutClocks)];
            }

            request.Before = all[^1].Id;
        }
    }

    /// <summary>Null: it does not know of it, or does not answer.</summary>
    public async Task<Incident?> IncidentAsync(ulong id)
    {
        var incident = await AskAsync(() => Operator.GetIncidentAsync(new GetIncidentRequest { Id = id }, Soon));
        return incident is null ? null : WithoutClocks(incident);
    }

    public void Dispose()
    {
        rasd?.Dispose();
        channel.Dispose();
        Kernel.Dispose();
        lock (log)
        {
            isDisposed = true;
        }
    }

    /// <summary>The wall clock is each node's own; all else is the same on every node.</summary>
    private static Incident WithoutClocks(Incident incident)
    {
        incident.ClearOpenedUnixMs();
        incident.ClearClosedUnixMs();
        return incident;
    }

    private static async Task<T?> AskAsync<T>(Func<AsyncUnaryCall<T>> call)
        where T : class
    {
        try
        {
            return await call();
        }
        catch (RpcException)
        {
            return null;
        }
    }

    private void Say(string line)
    {
        if (killAt.Length > 0 && line.Contains(killAt, StringComparison.Ordinal))
        {
            killAt = "";
            rasd?.Signal(Posix.Kill);
        }

        lock (log)
        {
            log.Add(line);

            // The last lines of a killed daemon are still read from its pipe while the folder is being removed.
            if (!isDisposed)
            {
                File.AppendAllText(LogPath, line + "\n");
            }
        }
    }
}
