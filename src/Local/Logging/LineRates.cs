using System.Threading.RateLimiting;

namespace ClusterRas.Local;

/// <summary>Rate-limits log lines by event name, and counts the suppressed ones.</summary>
/// <remarks>Names are never forgotten, but the source code has only a fixed number of them. Not thread-safe.</remarks>
internal sealed class LineRates
{
    /// <summary>Enough lines of one name for an incident that affects a whole cluster.</summary>
    public const int Burst = 1000;

    /// <summary>Lines of one name in a second, once the burst is used up.</summary>
    public const int PerSecond = 100;

    // Replenished on use, because a timer would wake an idle daemon.
    private static readonly TokenBucketRateLimiterOptions Rate = new()
    {
        TokenLimit = Burst,
        TokensPerPeriod = 1,
        ReplenishmentPeriod = TimeSpan.FromSeconds(1) / PerSecond,
        AutoReplenishment = false,
    };

    private readonly Dictionary<string, TokenBucketRateLimiter> buckets = [];
    private readonly Dictionary<string, long> held = [];

    /// <summary>Whether there are suppressed lines that have not been reported yet.</summary>
    public bool IsHolding => held.Count > 0;

    /// <summary>Returns false, and counts the line, if it exceeds the rate.</summary>
    public bool TryTake(string name)
    {
        if (!buckets.TryGetValue(name, out var bucket))
        {
            buckets[name] = bucket = new(Rate);
        }

        bucket.TryReplenish();
        using var lease = bucket.AttemptAcquire();
        if (!lease.IsAcquired)
        {
            held[name] = held.GetValueOrDefault(name) + 1;
        }

        return lease.IsAcquired;
    }

    /// <summary>Returns and resets the number of suppressed lines for each name.</summary>
    public IReadOnlyList<(string Name, long Count)> TakeHeld()
    {
        List<(string, long)> counts = [.. held.Select(static one => (one.Key, one.Value))];
        held.Clear();
        return counts;
    }
}
