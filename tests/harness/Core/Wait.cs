using System.Diagnostics;

namespace ClusterRas.Harness.Core;

/// <summary>Polls a condition: at once, and then after each interval until the limit has passed.</summary>
public sealed record Wait(TimeSpan Limit, int IntervalMs = 50, CancellationToken Stop = default)
{
    /// <summary>If set, the interval grows by half each time, up to this.</summary>
    public int MaxIntervalMs { get; init; }

    /// <returns>False: the limit has passed.</returns>
    public async Task<bool> TryAsync(Func<Task<bool>> condition)
    {
        var clock = Stopwatch.StartNew();
        for (
            var pause = IntervalMs;
            !await condition();
            pause = Math.Max(pause, Math.Min(pause * 3 / 2, MaxIntervalMs))
        )
        {
            if (clock.Elapsed > Limit)
            {
                return false;
            }

            await Task.Delay(pause, Stop);
        }

        return true;
    }

    /// <returns>The probe's first result that is not null, or null at the limit.</returns>
    public async Task<T?> TryAsync<T>(Func<Task<T?>> probe)
        where T : class
    {
        T? found = null;
        await TryAsync(async () => (found = await probe()) is not null);
        return found;
    }

    /// <exception cref="TimeoutException">The limit has passed.</exception>
    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        if (!await TryAsync(condition))
        {
            throw new TimeoutException($"Timed out after {Limit.TotalSeconds:0} s waiting until {what}.");
        }
    }

    /// <summary>Repeats an assertion while it throws what <paramref name="isRetried"/> accepts. Throws its last failure.</summary>
    public Task EventuallyAsync(Func<Task> assert, Func<Exception, bool> isRetried)
    {
        var clock = Stopwatch.StartNew();
        return (this with { Limit = TimeSpan.MaxValue }).TryAsync(async () =>
        {
            try
            {
                await assert();
                return true;
            }
            catch (Exception error) when (clock.Elapsed < Limit && isRetried(error))
            {
                return false;
            }
        });
    }
}
