using System.CommandLine;
using System.Runtime.InteropServices;
using ClusterRas.Master;
using ClusterRas.Node;

var root = new RootCommand(
    "The ClusterRas daemon: reports this node's panics, reboots and other events to the cluster."
);
var commandLine = new NodeCommandLine(root);
var restore = new Option<string?>("--restore")
{
    HelpName = "BACKUP",
    Description = "Restore this node's ledger from a backup, give it a new disk id, and exit.",
};
var check = new Option<bool>("--check") { Description = "Check the options and the topology, and exit." };
root.Add(restore);
root.Add(check);
root.SetAction(async parsed =>
{
    var (options, problems) = NodeOptionsReader.Read(commandLine.Read(parsed));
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
