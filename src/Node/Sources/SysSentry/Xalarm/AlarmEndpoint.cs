using System.Net.Sockets;

namespace ClusterRas.Node.Sources;

/// <summary>One side of the two xalarm sockets. Starts over whenever they fail.</summary>
internal abstract class AlarmEndpoint(string directory, ILogger log)
{
    private volatile string? failure = "they are not open yet";

    /// <summary>Why the sockets cannot be used; null: they work.</summary>
    public string? Failure => failure;

    public TimeSpan RetryEvery { get; init; } = TimeSpan.FromSeconds(2);

    protected ILogger Log => log;
    protected string SocketDirectory => directory;
    protected string AlarmPath => Path.Combine(directory, "alarm");
    protected string ReportPath => Path.Combine(directory, "report");

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await RunOnceAsync(stop);
            }
            catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException)
            {
                if (failure != error.Message && !stop.IsCancellationRequested)
                {
                    failure = error.Message;
                    SentryLog.Unavailable(log, directory, error.Message);
                }
            }

            await Task.Delay(RetryEvery, stop);
        }
    }

    protected static Socket NewSocket(SocketType type) => new(AddressFamily.Unix, type, ProtocolType.Unspecified);

    /// <summary>Runs loops until one ends, stops the others, and ends as that one did.</summary>
    protected static async Task RaceAsync(Func<CancellationToken, Task[]> start, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var loops = start(end.Token);
        var first = await Task.WhenAny(loops);
        await end.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    protected void Ready(string role)
    {
        failure = null;
        SentryLog.Ready(log, role, directory);
    }

    protected abstract Task RunOnceAsync(CancellationToken stop);
}
