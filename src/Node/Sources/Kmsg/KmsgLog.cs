namespace ClusterRas.Node.Sources.Kmsg;

/// <summary>Log events of the kmsg source.</summary>
internal static partial class KmsgLog
{
    [LoggerMessage(
        EventName = "kmsg.ready",
        Level = LogLevel.Information,
        Message = "Following the kernel log from record {Sequence}"
    )]
    public static partial void Ready(ILogger log, long sequence);

    [LoggerMessage(
        EventName = "kmsg.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot read the kernel log: {Reason}; rasd needs read access to it and CAP_SYSLOG; retrying"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    [LoggerMessage(
        EventName = "kmsg.overrun",
        Level = LogLevel.Warning,
        Message = "The kernel overwrote {Count} log records before they were read; any events in them are lost"
    )]
    public static partial void Overrun(ILogger log, long count);

    [LoggerMessage(
        EventName = "kmsg.rate_limited",
        Level = LogLevel.Warning,
        Message = "Too many {Rule} events; reporting one every {Seconds} s and counting the rest"
    )]
    public static partial void Limited(ILogger log, string rule, int seconds);

    [LoggerMessage(
        EventName = "kmsg.cursor_failed",
        Level = LogLevel.Warning,
        Message = "Cannot use {Path}: {Reason}; events of this boot may be reported again"
    )]
    public static partial void CursorFailed(ILogger log, string path, string reason);
}
