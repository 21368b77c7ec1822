using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterRas.Console.View;
using ClusterRas.Protocol;

namespace ClusterRas.Console.Stream;

/// <summary>Keeps the newest picture while somebody looks at it. Nobody looks: nothing is read, nothing is made.</summary>
public sealed class ConsoleFeed(ConsoleSource source, Moments moments, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>A change is followed by the next look no sooner than this.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    /// <summary>Round trips and ages change without any news.</summary>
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

    /// <summary>The picture.</summary>
    public LatestValues Latest { get; } = new();

    /// <summary>Names this process's numbering: numbers of another one mean nothing here.</summary>
    public string Epoch { get; } = Guid.NewGuid().ToString("n")[..12];

    /// <summary>How old the newest picture is; null: there is none yet.</summary>
    public AgeView? Age => age;

    /// <summary>The node no longer gives its status, so the picture must not pass for a live one.</summary>
    public bool IsStuck => clock.GetElapsedTime(Volatile.Read(ref takenAt)) > StuckAfter;

    /// <summary>The look that goes on, or the last one.</summary>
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

    /// <summary>Looks while the returned lease is held.</summary>
    /// <returns>Done when the first picture of this lease is there.</returns>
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

    /// <summary>The first page, as it is now.</summary>
    public async Task<OverviewView> OverviewAsync() => Overview(await source.Read());

    /// <summary>The links of this node, as they are now.</summary>
    public async Task<LinksView> LinksAsync() => LinkViewBuilder.Of(await source.Read(), source.DescribeTransport);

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
        // One at a time: what is remembered of the last look belongs to the loop that made it.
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
            // Whoever waits for the first picture is told; the others see it grow old, and come again.
            ready.TrySetException(error);
        }
    }

    private OverviewView Overview(NodeStatus status) =>
        ClusterViewBuilder.Overview(status, source.Version, source.AheadOfMs);

    private void Take(NodeStatus status)
    {
        var now = Now;
        Put("overview", Overview(status), ConsoleJson.Default.OverviewView);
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

    /// <summary>Round trips change with every frame; nobody reads faster than this.</summary>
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
