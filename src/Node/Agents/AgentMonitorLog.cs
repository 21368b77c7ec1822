namespace ClusterRas.Node.Agents;

internal static partial class AgentMonitorLog
{
    /// <summary group="Agents">This server hears no agent, and declares none unresponsive.</summary>
    /// <remarks>Stop the program that has the port.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "agents.port_failed",
        Message = "Cannot open UDP port {Port} for agents: {Reason}"
    )]
    public static partial void AgentPortFailed(this ILogger log, int port, string reason);
}
