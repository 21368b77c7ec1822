namespace ClusterRas.Node.Schedulers;

/// <summary>Wakes a loop at once for a change after a quiet time, and 20 times a second in a storm. Each look costs the core a status.</summary>
internal sealed class ChangePacer(TimeProvider time)
{
    // One fault is a few changes in a row, and its commit is not the first.
    private const int Burst = 8;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private double tokens = Burst;
    private long countedAt = time.GetTimestamp();

    /// <summary>Returns once <paramref name="changed"/> is done, or after the timeout.</summary>
    public async Task WaitAsync(Task changed, TimeSpan timeout, CancellationToken stop)
    {
        // Timers count whole milliseconds, and would not wait at all for less.
        var whole = TimeSpan.FromMilliseconds(Math.Ceiling(timeout.TotalMilliseconds));
        await changed.WaitAsync(whole, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        tokens = Math.Min(Burst, tokens + (time.GetElapsedTime(countedAt) / Pace)) - 1;
        countedAt = time.GetTimestamp();
        if (tokens < 0)
        {
            await Task.Delay(Pace * -tokens, time, stop);
        }
    }
}
