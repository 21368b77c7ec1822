namespace ClusterRas.Local.Conditions;

/// <summary>Log events of the sources of conditions.</summary>
internal static partial class FaultLog
{
    /// <summary group="Host events">The cluster did not accept a change to a condition of this node.</summary>
    /// <remarks>Look at the node's conditions with rasctl nodes conditions, and clear those that are resolved.</remarks>
    [LoggerMessage(
        EventName = "condition.not_recorded",
        Level = LogLevel.Warning,
        Message = "Cannot update the condition {Type}: {Reason}; retrying every minute"
    )]
    public static partial void Refused(ILogger log, string type, string reason);

    /// <summary group="Host events">The node's own record of its conditions could not be read or saved. Reporting
    /// continues.</summary>
    /// <remarks>Check the free space and permissions of the data directory.</remarks>
    [LoggerMessage(
        EventName = "condition.file_failed",
        Level = LogLevel.Warning,
        Message = "Cannot use {Path}: {Reason}; a restart may set cleared conditions of this boot again"
    )]
    public static partial void FileFailed(ILogger log, string path, string reason);

    /// <summary group="Host events">watch_processes is set, but rasd cannot learn of crashes.</summary>
    /// <remarks>Install systemd-coredump, and let rasd run journalctl on the system journal.</remarks>
    [LoggerMessage(
        EventName = "coredump.unavailable",
        Level = LogLevel.Warning,
        Message = "Crashes of the watched processes are not seen: {Reason}"
    )]
    public static partial void NoCoreDumps(ILogger log, string reason);
}
