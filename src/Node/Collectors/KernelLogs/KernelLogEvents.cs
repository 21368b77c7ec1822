namespace ClusterRas.Node.Collectors.KernelLogs;

/// <summary>Log events of netconsole and pstore.</summary>
internal static partial class KernelLogEvents
{
    [LoggerMessage(
        EventName = "netconsole.listening",
        Level = LogLevel.Information,
        Message = "Receiving netconsole on UDP port {Port}"
    )]
    public static partial void Listening(ILogger log, int port);

    [LoggerMessage(
        EventName = "netconsole.listen_failed",
        Level = LogLevel.Warning,
        Message = "Cannot receive netconsole on UDP port {Port}: {Reason}; retrying"
    )]
    public static partial void ListenFailed(ILogger log, int port, string reason);

    [LoggerMessage(
        EventName = "netconsole.unknown_node",
        Level = LogLevel.Warning,
        Message = "The netconsole options name {Name}, which is not in the topology; it is ignored until it is"
    )]
    public static partial void UnknownNode(ILogger log, string name);

    [LoggerMessage(
        EventName = "netconsole.sending",
        Level = LogLevel.Information,
        Message = "The kernel sends its messages to {Name} at {Address} through {Device}"
    )]
    public static partial void Sending(ILogger log, string name, string address, string device);

    [LoggerMessage(
        EventName = "netconsole.setup_failed",
        Level = LogLevel.Warning,
        Message = "Cannot configure netconsole: {Reason}; retrying"
    )]
    public static partial void SetupFailed(ILogger log, string reason);

    [LoggerMessage(EventName = "pstore.unreadable", Level = LogLevel.Warning, Message = "Skipped {Path}: {Reason}")]
    public static partial void Unreadable(ILogger log, string path, string reason);
}
