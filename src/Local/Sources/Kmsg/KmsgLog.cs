namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Log events of the kmsg source.</summary>
internal static partial class KmsgLog
{
    /// <summary group="Host events">rasd has read the kernel log's backlog and follows new records.</summary>
    [LoggerMessage(
        EventName = "kmsg.ready",
        Level = LogLevel.Information,
        Message = "Following the kernel log from record {Sequence}"
    )]
    public static partial void Ready(ILogger log, long sequence);

    /// <summary group="Host events">The kernel log cannot be read. rasd retries every 5 seconds.</summary>
    /// <remarks>Give rasd CAP_SYSLOG and access to /dev/kmsg (no ProtectKernelLogs or PrivateDevices).</remarks>
    [LoggerMessage(
        EventName = "kmsg.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot read the kernel log: {Reason}; rasd needs read access to it and CAP_SYSLOG; retrying"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    /// <summary group="Host events">The kernel's ring buffer overwrote records that rasd had not read.</summary>
    /// <remarks>Find what floods the log, or boot with a larger log_buf_len.</remarks>
    [LoggerMessage(
        EventName = "kmsg.overrun",
        Level = LogLevel.Warning,
        Message = "The kernel overwrote {Count} log records before they were read; any events in them are lost"
    )]
    public static partial void Overrun(ILogger log, long count);

    /// <summary group="Host events">A kernel log rule exceeded its rate limit. Its next report says how many events
    /// were suppressed.</summary>
    /// <remarks>journalctl -k on that node shows all of them.</remarks>
    [LoggerMessage(
        EventName = "kmsg.rate_limited",
        Level = LogLevel.Warning,
        Message = "Too many {Rule} events; reporting one every {Seconds} s and counting the rest"
    )]
    public static partial void Limited(ILogger log, string rule, int seconds);

    /// <summary group="Host events">The position in the kernel log could not be read or saved. Reporting
    /// continues.</summary>
    /// <remarks>Check the free space and permissions of the data directory.</remarks>
    [LoggerMessage(
        EventName = "kmsg.cursor_failed",
        Level = LogLevel.Warning,
        Message = "Cannot use {Path}: {Reason}; events of this boot may be reported again"
    )]
    public static partial void CursorFailed(ILogger log, string path, string reason);
}
