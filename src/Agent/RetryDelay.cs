namespace ClusterRas.Agent;

/// <summary>Exponential back-off with jitter, so that a site's agents do not retry in step.</summary>
internal static class RetryDelay
{
    /// <summary>Between half and all of <paramref name="firstMs"/> doubled for each earlier failure.</summary>
    public static long Ms(int failures, long firstMs, long longestMs)
    {
        var limit = Math.Min(longestMs, firstMs << Math.Min(failures, 20));
        return Random.Shared.NextInt64(limit / 2, limit + 1);
    }
}
