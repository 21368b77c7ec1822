namespace ClusterRas.Local.Sources.Logind;

/// <summary>Log events of the logind source.</summary>
internal static partial class LogindLog
{
    /// <summary group="Host events">rasd holds a delay lock and will report the next shutdown.</summary>
    [LoggerMessage(
        EventName = "logind.ready",
        Level = LogLevel.Information,
        Message = "Holding a logind delay lock; a shutdown waits up to {WindowMs} ms for its ack"
    )]
    public static partial void Ready(ILogger log, long windowMs);

    /// <summary group="Host events">The system bus or logind is absent or refused the lock. rasd retries every 2
    /// seconds.</summary>
    /// <remarks>Expected late in a shutdown. Otherwise: systemctl status dbus systemd-logind.</remarks>
    [LoggerMessage(
        EventName = "logind.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot use logind: {Reason}; shutdowns are not reported until it is back"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    /// <summary group="Host events">logind's delay limit is shorter than the reboot window, so handlers get less
    /// time.</summary>
    /// <remarks>Raise InhibitDelayMaxSec. systemd-analyze cat-config systemd/logind.conf shows which file sets it
    /// last.</remarks>
    [LoggerMessage(
        EventName = "logind.window_capped",
        Level = LogLevel.Warning,
        Message = "logind delays a shutdown by {LimitMs} ms at most, but kernel_reboot_ms is {WindowMs}; raise InhibitDelayMaxSec in /etc/systemd/logind.conf.d/90-clusterras.conf"
    )]
    public static partial void Capped(ILogger log, long limitMs, int windowMs);

    /// <summary group="Host events">rasd no longer delays a shutdown; the line says whether the cluster acknowledged
    /// it.</summary>
    [LoggerMessage(
        EventName = "logind.released",
        Level = LogLevel.Information,
        Message = "Letting the {Type} continue: {Outcome}"
    )]
    public static partial void Released(ILogger log, string type, string outcome);

    /// <summary group="Host events">logind cancelled a shutdown that it had announced.</summary>
    /// <remarks>Its incident closes later as contradicted; rasctl events close ID closes it now.</remarks>
    [LoggerMessage(
        EventName = "logind.cancelled",
        Level = LogLevel.Information,
        Message = "The shutdown was cancelled; taking a new delay lock"
    )]
    public static partial void Cancelled(ILogger log);
}
