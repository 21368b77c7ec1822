using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Tells the core the wall clock as an input, so that recordings replay exactly.</summary>
internal sealed class WallClockWatch(TimeProvider wall, Func<Instant> monotonic)
{
    private const long ToleranceMs = 5;

    private long? offsetMs;

    /// <summary>Null: the clock has not been set since the last call.</summary>
    public Input.WallClockSet? Poll()
    {
        // The thread may be preempted between the readings, so they only bound the offset.
        var before = monotonic().Nanoseconds / 1_000_000;
        var unixMs = wall.GetUtcNow().ToUnixTimeMilliseconds();
        var after = monotonic().Nanoseconds / 1_000_000;
        if (offsetMs >= unixMs - after - ToleranceMs && offsetMs <= unixMs - before + ToleranceMs)
        {
            return null;
        }

        offsetMs = unixMs - before;
        return new Input.WallClockSet(offsetMs.Value);
    }
}
