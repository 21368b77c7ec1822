using ClusterRas.Local;
using ClusterRas.Node.Sources;
using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>Runs the core, replaces it when the cluster's timing or its disk id changes, and hands over mastership before a stop.</summary>
/// <remarks>The lifecycle phases give the order: it starts after the listeners, disconnects before any service stops, and closes the ledger last.</remarks>
internal sealed class CoreService(
    IServiceProvider services,
    NodeOptions options,
    ArchiveProgress archive,
    IEnumerable<RegisteredSource> registered,
    CoreGateway gateway,
    ProposalRegistry requests,
    StopSignal signal,
    ProcessExit exit
) : IHostedLifecycleService, IAsyncDisposable
{
    private static readonly TimeSpan StepLimit = TimeSpan.FromSeconds(10);

    private readonly IEventSource[] sources = [.. registered.Select(one => one.Source)];
    private readonly ILogger log = services.Logger("rasd");
    private CoreInstance? current;
    private Task supervising = Task.CompletedTask;

    private CoreInstance Core => current ?? throw new InvalidOperationException("No core is prepared.");

    /// <summary>Creates a core without starting it.</summary>
    public void Prepare(CoreState state) => current = new CoreInstance(state, sources, services);

    /// <inheritdoc cref="Ledger.FlushAsync"/>
    public Task<bool> FlushLedgerAsync(CancellationToken stop) =>
        current?.FlushLedgerAsync(stop) ?? Task.FromResult(false);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        Core.Start();
        foreach (var source in sources)
        {
            source.Start(gateway.Post);
        }

        // After the sources: a faulty driver can delay this, and a kernel may send as soon as a port is open.
        await Core.ConnectAsync();
        supervising = SuperviseAsync();
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await supervising;
        await Core.DisconnectAsync();
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        foreach (var source in sources)
        {
            await source.DisposeAsync();
        }
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref current, null)?.DisposeAsync() ?? default;

    private async Task SuperviseAsync()
    {
        try
        {
            while (await WaitForRestartAsync())
            {
                await RestartAsync();
            }
        }
        catch (Exception error) when (error is LedgerException or IOException or UnauthorizedAccessException)
        {
            exit.Fail(error.Message, exitCode: 1);
        }
        catch (Exception error)
        {
            exit.Fail($"the core could not be restarted or stopped: {error}");
        }
    }

    /// <returns>False: the daemon is stopping.</returns>
    private async Task<bool> WaitForRestartAsync()
    {
        await Task.WhenAny(signal.Received, Core.Failure, Core.OtherTiming, Core.DiskRenewalDue);
        var restarts = !signal.Received.IsCompleted;

        // A node that restarts on time does not hand over: all the others are restarting too.
        if (!Core.Failure.IsCompleted && (!restarts || Core.IsLate))
        {
            await HandOverAsync(restarts ? "rasd is restarting to apply new timing" : "rasd is stopped");
        }

        if (Core.Failure.IsCompleted)
        {
            await Core.EndRecordingAsync();
            exit.Fail(await Core.Failure);
        }

        return restarts;
    }

    private async Task HandOverAsync(string why)
    {
        try
        {
            // The handover's own time limits depend on the loop, which may hang.
            await Task.WhenAny(Core.LeaveAsync(why), Core.Failure).Unwrap().WaitAsync(StepLimit);
        }
        catch (Exception error) when (error is TimeoutException or OperationCanceledException)
        {
            log.NotHandedOver("the core did not respond in time");
        }
    }

    /// <summary>Completes even if a stop is requested meanwhile, so that the reports queued in the gateway reach the outbox.</summary>
    private async Task RestartAsync()
    {
        var renewDiskId = Core.DiskRenewalDue.IsCompleted;
        if (Core.OtherTiming.IsCompleted)
        {
            log.TimingChanged();
        }

        // A service manager cannot see a restart that hangs inside the process.
        using (
            var watchdog = new Timer(
                _ => exit.Fail("the core restart timed out"),
                null,
                StepLimit,
                Timeout.InfiniteTimeSpan
            )
        )
        {
            await Core.DisposeAsync();
            requests.Interrupt();

            // A large ledger takes a while to open.
            watchdog.Change(TimeSpan.FromMinutes(1), Timeout.InfiniteTimeSpan);

            // Each core has its own recording, which is replayed from its start.
            var record = options.RecordPath is { } first ? RunRecording.NameAfter(first) : null;
            var next = Core.NextOptions with { RecordPath = record };
            Prepare(CoreState.Open(next, archive, log, signal.Received, renewDiskId));
            Core.Start();
        }

        await Core.ConnectAsync();
    }
}
