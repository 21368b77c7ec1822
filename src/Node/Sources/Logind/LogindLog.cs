namespace ClusterRas.Node.Sources.Logind;

/// <summary>Log events of the logind source.</summary>
internal static partial class LogindLog
{
    [LoggerMessage(
        EventName = "logind.ready",
        Level = LogLevel.Information,
        Message = "Holding a logind delay lock; a shutdown waits up to {WindowMs} ms for its ack"
    )]
    public static partial void Ready(ILogger log, long windowMs);

    [LoggerMessage(
        EventName = "logind.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot use logind: {Reason}; shutdowns are not reported until it is back"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    [LoggerMessage(
        EventName = "logind.window_capped",
        Level = LogLevel.Warning,
        Message = "logind delays a shutdown by {LimitMs} ms at most, but kernel_reboot_ms is {WindowMs}; raise InhibitDelayMaxSec in /etc/systemd/logind.conf.d/90-clusterras.conf"
    )]
    public static partial void Capped(ILogger log, long limitMs, int windowMs);

    [LoggerMessage(
        EventName = "logind.released",
        Level = LogLevel.Information,
        Message = "Letting the {Type} continue: {Outcome}"
    )]
    public static partial void Released(ILogger log, string type, string outcome);

    [LoggerMessage(
        EventName = "logind.cancelled",
        Level = LogLevel.Information,
        Message = "The shutdown was cancelled; taking a new delay lock"
    )]
    public static partial void Cancelled(ILogger log);
}
