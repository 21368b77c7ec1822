namespace ClusterRas.Node;

/// <summary>The log lines of handlers that the cluster does not know of.</summary>
internal static partial class HandlerLines
{
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.refused",
        Message = "Cannot register handler {Handler} yet: {Reason}; retrying"
    )]
    public static partial void HandlerRefused(this ILogger log, string handler, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.untold",
        Message = "This node has reached the limit of {Told} handlers; {Others} more will not be called"
    )]
    public static partial void HandlersUntold(this ILogger log, int told, int others);
}
