using System.CommandLine;
using System.Runtime.InteropServices;
using ClusterRas.Master;
using ClusterRas.Node;
using ClusterRas.Options;

var topology = new Option<string?>("--topology") { Description = "The cluster's map, the same file on every node." };
var node = new Option<string?>("--node") { Description = "Which node this is. Default: this machine's name." };
var data = new Option<string?>("--data") { Description = "Folder of this node's ledger; made if missing." };
var device = new Option<string[]>("--device")
{
    Description =
        "sysSentry's device, or a FIFO that stands for it (made if missing; acks go to PATH.ack). May be repeated.",
};
var events = new Option<string?>("--events")
{
    Description = "Kinds to raise: all, or some of poweroff,oom,panic,reboot,memory,link. Default: none.",
};
var handler = new Option<string[]>("--handler")
{
    Description =
        "NAME:KINDS:DEADLINE_MS[:required][:idempotent][:silence]=PROGRAM [ARG…], started for each incident. May be repeated.",
};
var listen = new Option<string[]>("--listen")
{
    Description = "DIE=HOST:PORT: listen there instead of the topology's address. May be repeated.",
};
var notifications = new Option<string?>("--notifications")
{
    Description = "File of channels by which people are told of incidents, the same on every node that can be master.",
};
var bootIdFile = new Option<string?>("--boot-id-file")
{
    Description = "File with this boot's id. Default: /proc/sys/kernel/random/boot_id",
};
var config = new Option<string?>("--config")
{
    Description =
        $"File with these options, for editors and for keeping; what is said here wins. Default: {NodeFile.PathDefault}, if it is there.",
};
var insecure = new Option<bool>("--insecure") { Description = "Allow addresses that are not loopback without TLS." };
var record = new Option<string?>("--record")
{
    Description =
        "New file for all that the core is given, with a digest of what it decides; at most 1 GiB. Replayed by './x replay FILE'.",
};
var wires = new Option<string?>("--wires")
{
    Description = "Wires that may carry links, best first, grpc last: e.g. urma,uvb,grpc. Default: grpc.",
};
var urmaLibrary = new Option<string?>("--urma-library")
{
    Description = "The file of liburma, where it is not the installed one (a simulated one is told as such).",
};
var uvbLibrary = new Option<string?>("--uvb-library")
{
    Description = "The file of libcras_uvb, where the loader does not find it (always told as simulated).",
};
var restore = new Option<string?>("--restore")
{
    Description = "Make this node's ledger of a copy that was kept elsewhere, with a disk id of its own, and end.",
};
var check = new Option<bool>("--check") { Description = "Check the options and the map, and end." };
var verbose = new Option<bool>("--verbose") { Description = "Log what is ordinary, too." };

var root = new RootCommand("ClusterRas reporter: takes this node's last words to the cluster, and the answer back.")
{
    config,
    topology,
    node,
    data,
    device,
    events,
    handler,
    listen,
    notifications,
    bootIdFile,
    insecure,
    record,
    restore,
    check,
    verbose,
    wires,
    urmaLibrary,
    uvbLibrary,
};
root.SetAction(async parsed =>
{
    var raw = new RawOptions(
        parsed.GetValue(topology),
        parsed.GetValue(node),
        parsed.GetValue(data),
        parsed.GetValue(device) ?? [],
        parsed.GetValue(listen) ?? [],
        parsed.GetValue(events),
        parsed.GetValue(handler) ?? [],
        parsed.GetValue(bootIdFile),
        parsed.GetValue(insecure),
        parsed.GetValue(record)
    )
    {
        FilePath = parsed.GetValue(config),
        Verbose = parsed.GetValue(verbose),
        Notifications = parsed.GetValue(notifications),
        Wires = parsed.GetValue(wires),
        UrmaLibrary = parsed.GetValue(urmaLibrary),
        UvbLibrary = parsed.GetValue(uvbLibrary),
    };
    var (options, problems) = NodeOptionsReader.Read(raw);
    if (options is null)
    {
        foreach (var problem in problems)
        {
            await Console.Error.WriteLineAsync($"rasd: {problem}").ConfigureAwait(false);
        }

        return 2;
    }

    if (parsed.GetValue(check))
    {
        foreach (var warning in options.TopologyWarnings)
        {
            await Console.Error.WriteLineAsync($"rasd: {warning}").ConfigureAwait(false);
        }

        return 0;
    }

    return parsed.GetValue(restore) is { } copy
        ? await RestoreAsync(options, copy).ConfigureAwait(false)
        : await RunAsync(options).ConfigureAwait(false);
});

var result = root.Parse(args);
if (result.Errors.Count > 0)
{
    foreach (var error in result.Errors)
    {
        await Console.Error.WriteLineAsync($"rasd: {error.Message}").ConfigureAwait(false);
    }

    return 2;
}

// Signals are ours: by default the process would be ended, with 143, two seconds after SIGTERM, whatever it still has to do.
var invocation = new InvocationConfiguration { ProcessTerminationTimeout = null };
return await result.InvokeAsync(invocation).ConfigureAwait(false);

static async Task<int> RestoreAsync(NodeOptions options, string copy)
{
    try
    {
        var state = LedgerRestore.Run(copy, new LedgerOptions { Folder = options.DataFolder }, LedgerWire.Codec);
        await Console
            .Out.WriteLineAsync(
                $"{options.Node.Name} has the ledger of cluster {state.HardState.Cluster}, with disk id {state.Disk}: start rasd"
            )
            .ConfigureAwait(false);
        return 0;
    }
    catch (LedgerException error)
    {
        await Console.Error.WriteLineAsync($"rasd: {error.Message}").ConfigureAwait(false);
        return 1;
    }
}

static async Task<int> RunAsync(NodeOptions options)
{
    ProcessLimits.StartWorkers();
    using var logs = LineLog.NewFactory(options.IsVerbose);
    var log = logs.CreateLogger("rasd");
    foreach (var warning in options.TopologyWarnings)
    {
        log.MapWarning(warning.ToString());
    }

    var stopped = new TaskCompletionSource();
    using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
    using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);

    var (status, next) = await RunOnceAsync(options, logs, log, stopped.Task).ConfigureAwait(false);
    while (next is not null && !stopped.Task.IsCompleted)
    {
        // Each core has a recording of its own: it is replayed from its start.
        var record = options.RecordPath is { } first ? RunRecording.NameAfter(first) : null;
        (status, next) = await RunOnceAsync(next with { RecordPath = record }, logs, log, stopped.Task)
            .ConfigureAwait(false);
    }

    return status;

    void Stop(PosixSignalContext context)
    {
        context.Cancel = true;
        stopped.TrySetResult();
    }
}

// Next: the map has other timing now, and this node is to begin anew with it.
static async Task<(int Status, NodeOptions? Next)> RunOnceAsync(
    NodeOptions options,
    ILoggerFactory logs,
    ILogger log,
    Task stopped
)
{
    Daemon daemon;
    try
    {
        daemon = new Daemon(options, logs, stopped);
    }
    catch (Exception error) when (error is LedgerException or IOException or UnauthorizedAccessException)
    {
        log.Failed(error.Message);
        return (1, null);
    }

    // A service manager kills what does not end in time, but does not know of an end within the process.
    using var ending = new Timer(_ =>
    {
        log.Failed("it could not begin anew");
        EndFailed(logs);
    });
    await using (daemon.ConfigureAwait(false))
    {
        try
        {
            await daemon.StartAsync().ConfigureAwait(false);
        }
        catch (IOException error)
        {
            log.Failed($"cannot listen: {error.Message}");
            return (1, null);
        }

        await Task.WhenAny(stopped, daemon.Failure, daemon.OtherTiming).ConfigureAwait(false);
        var beginsAnew = !stopped.IsCompleted;

        // Who begins anew in time asks nobody to take over: all others do the same now.
        if (!daemon.Failure.IsCompleted && (!beginsAnew || daemon.IsLate))
        {
            var why = beginsAnew ? "rasd begins anew with other timing" : "rasd is stopped";
            try
            {
                // Its own limits are kept by the loop, which may hang; and nobody else times a new beginning.
                await Task.WhenAny(daemon.LeaveAsync(why), daemon.Failure)
                    .Unwrap()
                    .WaitAsync(TimeSpan.FromSeconds(10))
                    .ConfigureAwait(false);
            }
            catch (Exception error) when (error is TimeoutException or OperationCanceledException)
            {
                log.NotHandedOver("this process is too busy to say whether it is master");
            }
        }

        if (daemon.Failure.IsCompleted)
        {
            // What is on disk is not known, or a rule was broken: say it and be gone, a restart begins from the disk.
            log.Failed(await daemon.Failure.ConfigureAwait(false));
            await daemon.EndRecordingAsync().ConfigureAwait(false);
            EndFailed(logs);
        }

        if (beginsAnew)
        {
            log.TimingChanged();
            ending.Change(TimeSpan.FromSeconds(10), Timeout.InfiniteTimeSpan);
            return (0, options with { ListensAlready = daemon.Listening });
        }
    }

    return (0, null);
}

// The log has a thread of its own, for which an exit does not wait: the last line says why.
static void EndFailed(ILoggerFactory logs)
{
    logs.Dispose();
    Environment.Exit(3);
}
