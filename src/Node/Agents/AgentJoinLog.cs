using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

internal static partial class AgentJoinLog
{
    /// <summary group="Agents">An agent has joined through this server: for the first time, after a boot, or with new
    /// addresses.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agents.admitted",
        Message = "Agent {Name} joined from {Address} in boot {Boot}, version {Version}"
    )]
    public static partial void AgentAdmitted(
        this ILogger log,
        string name,
        string address,
        BootId boot,
        string version
    );

    /// <summary group="Agents">A machine has a token or credential of this cluster, but may not join with this name and these
    /// addresses.</summary>
    /// <remarks>See rasctl nodes refused. If the node has moved, run rasctl nodes approve. If the token is too narrow or has
    /// expired, create another.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "agents.refused",
        Message = "Refused to let {Name} join from {Address}: {Reason}"
    )]
    public static partial void AgentRefused(this ILogger log, string name, string address, string reason);
}
