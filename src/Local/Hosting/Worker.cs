namespace ClusterRas.Local;

/// <summary>A hosted service that runs one task while the daemon is up.</summary>
/// <remarks>Unlike <see cref="BackgroundService"/>, it starts only if the listeners are bound, and a stop waits for it.</remarks>
internal sealed class Worker(Func<CancellationToken, Task> run, IHostApplicationLifetime lifetime, ProcessExit exit)
    : IHostedService,
        IDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private Task running = Task.CompletedTask;

    /// <summary>Runs up to its first wait before systemd is told that the daemon is ready, whether or not the listeners are bound.</summary>
    public bool StartsBeforeReady { get; init; }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (StartsBeforeReady)
        {
            running = RunAsync();
        }
        else
        {
            lifetime.ApplicationStarted.Register(() => running = Task.Run(RunAsync, CancellationToken.None));
        }

        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await stopping.CancelAsync();
        await running;
    }

    public void Dispose() => stopping.Dispose();

    private async Task RunAsync()
    {
        try
        {
            await run(stopping.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The daemon is stopping.
        }
        catch (Exception error)
        {
            exit.Fail($"a background service failed: {error}");
        }
    }
}
