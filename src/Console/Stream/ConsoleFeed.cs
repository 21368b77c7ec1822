using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterRas.Console.View;
using ClusterRas.Protocol;

namespace ClusterRas.Console.Stream;

/// <summary>Keeps the console's views up to date while a client is watching, and does no work otherwise.</summary>
public sealed class ConsoleFeed(ConsoleSource source, Moments moments, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>The minimum interval between two refreshes.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    /// <summary>Round trips and ages change without a change notification.</summary>
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource ending = new();
    private CancellationTokenSource? stop;
    private Task running = Task.CompletedTask;
    private TaskCompletionSource<AgeView> first = NewFirst();
    private int watchers;
    private volatile AgeView? age;
    private long takenAt;
    private long linksAt = long.MinValue;

    public LatestValues Latest { get; } = new();

    /// <summary>Identifies this process's sequence numbers, since those of another process are meaningless here.</summary>
    public string Epoch { get; } = Guid.NewGuid().ToString("n")[..12];

    /// <summary>The age of the latest views; null before the first refresh.</summary>
    public AgeView? Age => age;

    /// <summary>Whether the node has stopped answering status reads, so that the views must not be shown as live.</summary>
    public bool IsStuck => clock.GetElapsedTime(Volatile.Read(ref takenAt)) > StuckAfter;

    /// <summary>The current or last refresh loop.</summary>
    internal Task Running
    {
        get
        {
            lock (gate)
            {
                return running;
            }
        }
    }

    /// <summary>Keeps refreshing until the returned lease is disposed. Completes once the views are available.</summary>
    public async Task<IDisposable> WatchAsync(CancellationToken stopAsking)
    {
        Task<AgeView> ready;
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(ending.IsCancellationRequested, this);
            if (++watchers == 1)
            {
                first = NewFirst();
                stop = CancellationTokenSource.CreateLinkedTokenSource(ending.Token);
                running = RunAsync(running, first, stop.Token);
            }

            ready = first.Task;
        }

        var lease = new Lease(this);
        try
        {
            await ready.WaitAsync(stopAsking);
            return lease;
        }
        catch
        {
            lease.Dispose();
            throw;
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await ending.CancelAsync();
        Task last;
        lock (gate)
        {
            last = running;
        }

        await last;
        ending.Dispose();
    }

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    private static TaskCompletionSource<AgeView> NewFirst() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync(Task before, TaskCompletionSource<AgeView> ready, CancellationToken cancel)
    {
        // Wait for the previous loop, because only one may use the cached state at a time.
        await before;
        try
        {
            while (true)
            {
                var next = source.Changed();
                var status = await source.Read().WaitAsync(cancel);
                Take(status);
                ready.TrySetResult(age!);
                await Task.WhenAny(next, Task.Delay(LookEvery, clock, cancel));
                await Task.Delay(Pace, clock, cancel);
            }
        }
        catch (OperationCanceledException)
        {
            ready.TrySetCanceled(CancellationToken.None);
        }
        catch (Exception error)
        {
            // Clients that wait for the first refresh get the error. The others see the views go stale, and reconnect.
            ready.TrySetException(error);
        }
    }

    private void Take(NodeStatus status)
    {
        var now = Now;
        var overview = ClusterViewBuilder.Overview(status, source.Version, source.AheadOfMs);
        Put("overview", overview, ConsoleJson.Default.OverviewView);
        Put("topology", ClusterViewBuilder.Topology(status), ConsoleJson.Default.TopologyView);
        PutElections(status, now);
        if (clock.GetTimestamp() is var stamp && Due(stamp))
        {
            linksAt = stamp;
            Put("links", LinkViewBuilder.Of(status, source.DescribeTransport), ConsoleJson.Default.LinksView);
        }

        age = ClusterViewBuilder.Age(status, now, source.AheadOfEntriesMs) with { Outage = Outage.Of(status) };
        Volatile.Write(ref takenAt, clock.GetTimestamp());
    }

    /// <summary>Round trips change with every frame, so the links view is refreshed at most once a second.</summary>
    private bool Due(long stamp) => linksAt == long.MinValue || clock.GetElapsedTime(linksAt, stamp) >= LookEvery;

    private void PutElections(NodeStatus status, long now) =>
        Put("elections", HistoryViewBuilder.Elections(status, moments, now), ConsoleJson.Default.ElectionsView);

    private void Put<T>(string name, T value, JsonTypeInfo<T> type) =>
        Latest.Put(name, JsonSerializer.SerializeToUtf8Bytes(value, type));

    private void Release()
    {
        lock (gate)
        {
            if (--watchers == 0)
            {
                stop?.Cancel();
                stop = null;
            }
        }
    }

    private sealed class Lease(ConsoleFeed feed) : IDisposable
    {
        private int isReleased;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref isReleased, 1) == 0)
            {
                feed.Release();
            }
        }
    }
}
