using System.Threading.RateLimiting;

namespace ClusterRas.Local;

/// <summary>How many lines of one name may be written: a burst, then a steady rate; what is held back is counted.</summary>
/// <remarks>A name costs a few bytes for ever; there are as many as there are in the sources. Not safe for two threads.</remarks>
internal sealed class LineRates
{
    /// <summary>Lines of one name at once: an incident of a whole cluster fits in.</summary>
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

    /// <summary>Some line was held back and is not told yet.</summary>
    public bool IsHolding => held.Count > 0;

    /// <summary>Takes one line.</summary>
    /// <returns>False: it is over the rate, and counted.</returns>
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

    /// <summary>The names of which lines were held back, and how many, since this was asked last.</summary>
    public IReadOnlyList<(string Name, long Count)> TakeHeld()
    {
        List<(string, long)> counts = [.. held.Select(static one => (one.Key, one.Value))];
        held.Clear();
        return counts;
    }
}
