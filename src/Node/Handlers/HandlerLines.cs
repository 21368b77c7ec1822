namespace ClusterRas.Node;

/// <summary>The log lines of handlers that the cluster does not know of.</summary>
internal static partial class HandlerLines
{
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.refused",
        Message = "Handler {Handler} could not be declared yet: {Reason}; trying again"
    )]
    public static partial void HandlerRefused(this ILogger log, string handler, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.untold",
        Message = "The cluster is told of {Told} handlers here, the most that there may be: {Others} more are not called"
    )]
    public static partial void HandlersUntold(this ILogger log, int told, int others);
}
