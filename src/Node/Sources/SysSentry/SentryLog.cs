namespace ClusterRas.Node.Sources;

/// <summary>Log messages about the sysSentry drivers and xalarm.</summary>
internal static partial class SentryLog
{
    /// <summary group="sysSentry">The drivers' armed state changed. The line lists each problem with its fix.</summary>
    /// <remarks>rasctl get shows the state and all settings.</remarks>
    [LoggerMessage(EventName = "sentry.state", Message = "sysSentry drivers: {State}")]
    public static partial void State(ILogger log, LogLevel level, string state);

    /// <summary group="sysSentry">A reporter driver is not loaded. Stopping sysSentry or its monitor task unloads
    /// both.</summary>
    /// <remarks>With --sentry, rasd loads and arms it again by itself.</remarks>
    [LoggerMessage(
        EventName = "sentry.unloaded",
        Level = LogLevel.Error,
        Message = "Driver {Driver} is not loaded, so its events are not reported. Stopping sysSentry unloads it. {Next}"
    )]
    public static partial void Unloaded(ILogger log, string driver, string next);

    /// <summary group="sysSentry">rasd changed a driver setting.</summary>
    /// <remarks>If this repeats, another program keeps changing the setting. Use rasctl set instead.</remarks>
    [LoggerMessage(
        EventName = "sentry.written",
        Level = LogLevel.Information,
        Message = "Set /proc/{File} to \"{Value}\""
    )]
    public static partial void Written(ILogger log, string file, string value);

    /// <summary group="sysSentry">A process that maps faulty UB memory was sent SIGBUS, because ub_mem_fault_with_kill
    /// is on.</summary>
    [LoggerMessage(
        EventName = "sentry.sigbus",
        Level = LogLevel.Warning,
        Message = "Sent SIGBUS to process {Process}, which maps faulty memory of memid {MemId} at 0x{Address:x}"
    )]
    public static partial void Sigbus(ILogger log, int process, ulong memId, ulong address);

    /// <summary group="sysSentry">Some users of faulty UB memory may not have been signalled.</summary>
    /// <remarks>Fix the cause in the line, and stop the affected processes yourself.</remarks>
    [LoggerMessage(
        EventName = "sentry.fault_unhandled",
        Level = LogLevel.Error,
        Message = "Memory fault at 0x{Address:x}: {Reason}"
    )]
    public static partial void FaultUnhandled(ILogger log, ulong address, string reason);

    /// <summary group="sysSentry">The BMC's log lacks the result of a power-off request. The ack is not
    /// affected.</summary>
    /// <remarks>Check that ipmitool is installed and works.</remarks>
    [LoggerMessage(
        EventName = "sentry.bmc_failed",
        Level = LogLevel.Warning,
        Message = "The power-off result did not reach the BMC: {Reason}"
    )]
    public static partial void BmcFailed(ILogger log, string reason);

    /// <summary group="sysSentry">rasd serves the xalarm sockets, or has connected to xalarmd.</summary>
    [LoggerMessage(
        EventName = "xalarm.ready",
        Level = LogLevel.Information,
        Message = "Running as xalarm {Role} in {Directory}"
    )]
    public static partial void Ready(ILogger log, string role, string directory);

    /// <summary group="sysSentry">The xalarm sockets cannot be used, so subscribers get no events. rasd keeps
    /// trying.</summary>
    /// <remarks>Use --xalarm without xalarmd, or --xalarm-client with it.</remarks>
    [LoggerMessage(
        EventName = "xalarm.unavailable",
        Level = LogLevel.Error,
        Message = "Cannot use the xalarm sockets in {Directory}: {Reason}; retrying"
    )]
    public static partial void Unavailable(ILogger log, string directory, string reason);

    /// <summary group="sysSentry">Acks now wait for xalarm subscribers, under this handler name.</summary>
    [LoggerMessage(
        EventName = "xalarm.handler",
        Level = LogLevel.Information,
        Message = "xalarm subscribers now count as handler {Handler}"
    )]
    public static partial void Handler(ILogger log, string handler);

    /// <summary group="sysSentry">A subscriber acked the failure of a machine outside the topology, and rasd passed
    /// the ack to the kernel.</summary>
    [LoggerMessage(
        EventName = "xalarm.relayed",
        Level = LogLevel.Information,
        Message = "{Kind} of {Address}, which is not in the topology, was {Ack}"
    )]
    public static partial void Relayed(ILogger log, Protocol.EventKind kind, string address, string ack);

    /// <summary group="sysSentry">A new xalarm socket did not get the owner, group, mode or ACL of the one that it
    /// replaced, so a subscriber may be locked out.</summary>
    /// <remarks>Set them again, or restart the subscriber that does.</remarks>
    [LoggerMessage(
        EventName = "xalarm.access_lost",
        Level = LogLevel.Warning,
        Message = "The permissions of {Path} were not kept: {Reason}"
    )]
    public static partial void AccessLost(ILogger log, string path, string reason);

    /// <summary group="sysSentry">A client's report, ack or connection was refused.</summary>
    /// <remarks>The line names the process and the reason.</remarks>
    [LoggerMessage(
        EventName = "xalarm.refused",
        Level = LogLevel.Warning,
        Message = "Refused xalarm input from process {Process}: {Reason}"
    )]
    public static partial void Refused(ILogger log, int process, string reason);

    /// <summary group="sysSentry">A client is 1,024 alarms behind and is losing the oldest. Other clients are not
    /// affected.</summary>
    /// <remarks>Check the process that the line names.</remarks>
    [LoggerMessage(
        EventName = "xalarm.slow",
        Level = LogLevel.Warning,
        Message = "Process {Process} is not reading its alarms; dropped the oldest ({Count} so far)"
    )]
    public static partial void Slow(ILogger log, int process, long count);
}
