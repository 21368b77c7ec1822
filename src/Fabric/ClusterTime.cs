namespace ClusterRas.Fabric;

/// <summary>The wall clock for times that enter the log, or are compared with times from it. Like the system's, there is one per process.</summary>
public static class ClusterTime
{
    /// <summary>A member sets it once at its start, to a clock that a majority of the members can overrule.</summary>
    public static TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>The present time.</summary>
    public static DateTimeOffset Now => Clock.GetUtcNow();

    /// <summary>The same in Unix milliseconds.</summary>
    public static long UnixMs => Now.ToUnixTimeMilliseconds();
}
