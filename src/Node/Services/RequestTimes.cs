using ClusterRas.Fabric;

namespace ClusterRas.Node.Services;

/// <summary>Dates operators' requests. A caller finds its entry by its warrant, so two equal requests need different times.</summary>
internal static class RequestTimes
{
    // Further ahead, the clock has been set back.
    private const long AheadMsMax = 1000;

    private static readonly Lock Gate = new();
    private static long last;

    /// <summary>Unix milliseconds.</summary>
    public static long Next()
    {
        lock (Gate)
        {
            var now = ClusterTime.UnixMs;
            return last = last - now is >= 0 and < AheadMsMax ? last + 1 : now;
        }
    }
}
