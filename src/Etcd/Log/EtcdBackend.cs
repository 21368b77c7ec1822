using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Etcd;

/// <summary>Connects one protocol core to etcd: runs its requests in the background and keeps its watch open.</summary>
public sealed class EtcdBackend : IAsyncDisposable
{
    private const int WatchRetryMsMin = 20;
    private const int WatchRetryMsMax = 1000;

    private readonly CancellationTokenSource stopping = new();
    private readonly Task[] running = [.. Enum.GetValues<StoreOperation>().Select(_ => Task.CompletedTask)];
    private readonly EtcdConnection connection;
    private readonly EtcdLog log;
    private Task watching = Task.CompletedTask;

    /// <summary>Does not connect yet.</summary>
    public EtcdBackend(EtcdSettings settings, string cluster, ProtocolOptions options, EtcdLogCodec codec)
    {
        var timeout = TimeSpan.FromSeconds(Math.Max(1, options.ElectionTimeoutMin.TotalSeconds));
        connection = new EtcdConnection(settings) { Timeout = timeout };
        log = new EtcdLog(connection, cluster, codec);
    }

    /// <summary>Hands an event to the core; called on any thread.</summary>
    public required Action<StoreEvent> Post { get; init; }

    /// <summary>Starts the watch.</summary>
    public void Start() => watching = Task.Run(() => WatchAsync(stopping.Token));

    /// <summary>Starts a request and returns at once.</summary>
    public void Send(StoreRequest request) => running[(int)request.Operation] = Task.Run(() => RunAsync(request));

    /// <summary>Call after the last <see cref="Send"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await Task.WhenAll([.. running, watching]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        connection.Dispose();
        stopping.Dispose();
    }

    private async Task RunAsync(StoreRequest request)
    {
        string? problem = null;
        try
        {
            Post(await log.ExecuteAsync(request, stopping.Token));
        }
        catch (Exception error)
        {
            // Whatever went wrong, the core waits for the end of this request.
            problem = error.Message;
        }

        Post(new StoreEvent.Finished(request.Operation, problem));
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var retryMs = WatchRetryMsMin;
        while (true)
        {
            // The core's periodic read reports why etcd fails.
            await log.WatchAsync(Receive, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(retryMs, stop);
            retryMs = Math.Min(retryMs * 2, WatchRetryMsMax);
        }

        void Receive(StoreEvent news)
        {
            retryMs = WatchRetryMsMin;
            Post(news);
        }
    }
}
