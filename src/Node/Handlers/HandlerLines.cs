namespace ClusterRas.Node;

/// <summary>The log lines about handlers that cannot start.</summary>
internal static partial class HandlerLines
{
    /// <summary group="Incidents">A handler could not be registered. rasd retries; acks do not wait for it
    /// meanwhile.</summary>
    /// <remarks>Check that there is a master and that the handler limit is not reached.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.refused",
        Message = "Cannot register handler {Handler} yet: {Reason}; retrying"
    )]
    public static partial void HandlerRefused(this ILogger log, string handler, string reason);

    /// <summary group="Operators">More nodes than silent_nodes_max became unresponsive together, so their handlers and the hang
    /// policy wait.</summary>
    /// <remarks>Check the network. If the nodes are really down: rasctl events release --all.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.held",
        Message = "Many nodes became unresponsive together; holding the handlers and the hang policy of incident {Incidents} (entry {Index})"
    )]
    public static partial void ActionsHeld(this ILogger log, string incidents, long index);

    /// <summary group="Operators">An operator released held actions.</summary>
    /// <remarks>rasctl audit.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.release",
        Message = "{By} released the actions of incident {Incidents}: {Why} (entry {Index})"
    )]
    public static partial void ActionsReleased(this ILogger log, string by, string incidents, string why, long index);

    /// <summary group="Incidents">More than 256 handlers are connected to this node. Those that sort last by name are
    /// not called.</summary>
    /// <remarks>Stop unused handlers and remove them with rasctl handlers drop NAME.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "handler.untold",
        Message = "This node has reached the limit of {Told} handlers; {Others} more will not be called"
    )]
    public static partial void HandlersUnannounced(this ILogger log, int told, int others);
}
