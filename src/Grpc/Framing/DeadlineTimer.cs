using System.Diagnostics;

namespace Grpc.Framing;

/// <summary>The time that a call has, from now on. It tells when that is over, and never before.</summary>
/// <remarks>A timer goes by the coarse clock and may fire some milliseconds too soon, so the fine one is asked each time.</remarks>
internal sealed class DeadlineTimer : IDisposable
{
    // A timer takes at most 2^32 - 2 ms; a longer deadline is waited for in pieces.
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(40);

    private readonly long startedAt = Stopwatch.GetTimestamp();
    private readonly TimeSpan timeout;
    private readonly Action over;
    private readonly Timer timer;

    /// <param name="timeout">From now.</param>
    /// <param name="over">Called once at most, and not before <see cref="Start" />; it may still come beside <see cref="Dispose" />.</param>
    public DeadlineTimer(TimeSpan timeout, Action over)
    {
        this.timeout = timeout;
        this.over = over;
        timer = new Timer(static self => ((DeadlineTimer)self!).Start(), this, Timeout.Infinite, Timeout.Infinite);
    }

    /// <summary>Zero or less: it is over.</summary>
    public TimeSpan Left => timeout - Stopwatch.GetElapsedTime(startedAt);

    /// <summary>Waits for what is left; where that is nothing, it tells so at once.</summary>
    public void Start()
    {
        var left = Left;
        if (left <= TimeSpan.Zero)
        {
            over();
            return;
        }

        var wait = left < TimerMax ? TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)) : TimerMax;
        timer.Change(wait, Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => timer.Dispose();
}
