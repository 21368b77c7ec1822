namespace ClusterRas.Node.Sources;

/// <summary>Log messages about the sysSentry drivers and xalarm.</summary>
internal static partial class SentryLog
{
    [LoggerMessage(EventName = "sentry.state", Message = "sysSentry drivers: {State}")]
    public static partial void State(ILogger log, LogLevel level, string state);

    [LoggerMessage(
        EventName = "sentry.unloaded",
        Level = LogLevel.Error,
        Message = "Driver {Driver} is not loaded, so its events are not reported. Stopping sysSentry unloads it. {Next}"
    )]
    public static partial void Unloaded(ILogger log, string driver, string next);

    [LoggerMessage(
        EventName = "sentry.written",
        Level = LogLevel.Information,
        Message = "Set /proc/{File} to \"{Value}\""
    )]
    public static partial void Written(ILogger log, string file, string value);

    [LoggerMessage(
        EventName = "sentry.sigbus",
        Level = LogLevel.Warning,
        Message = "Sent SIGBUS to process {Process}, which maps faulty memory of memid {MemId} at 0x{Address:x}"
    )]
    public static partial void Sigbus(ILogger log, int process, ulong memId, ulong address);

    [LoggerMessage(
        EventName = "sentry.fault_unhandled",
        Level = LogLevel.Error,
        Message = "Memory fault at 0x{Address:x}: {Reason}"
    )]
    public static partial void FaultUnhandled(ILogger log, ulong address, string reason);

    [LoggerMessage(
        EventName = "sentry.bmc_failed",
        Level = LogLevel.Warning,
        Message = "The power-off result did not reach the BMC: {Reason}"
    )]
    public static partial void BmcFailed(ILogger log, string reason);

    [LoggerMessage(
        EventName = "xalarm.ready",
        Level = LogLevel.Information,
        Message = "Running as xalarm {Role} in {Directory}"
    )]
    public static partial void Ready(ILogger log, string role, string directory);

    [LoggerMessage(
        EventName = "xalarm.unavailable",
        Level = LogLevel.Error,
        Message = "Cannot use the xalarm sockets in {Directory}: {Reason}; retrying"
    )]
    public static partial void Unavailable(ILogger log, string directory, string reason);

    [LoggerMessage(
        EventName = "xalarm.handler",
        Level = LogLevel.Information,
        Message = "xalarm subscribers now count as handler {Handler}"
    )]
    public static partial void Handler(ILogger log, string handler);

    [LoggerMessage(
        EventName = "xalarm.refused",
        Level = LogLevel.Warning,
        Message = "Refused xalarm input from process {Process}: {Reason}"
    )]
    public static partial void Refused(ILogger log, int process, string reason);

    [LoggerMessage(
        EventName = "xalarm.slow",
        Level = LogLevel.Warning,
        Message = "Process {Process} is not reading its alarms; dropped the oldest ({Count} so far)"
    )]
    public static partial void Slow(ILogger log, int process, long count);
}
