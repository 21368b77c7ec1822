using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Log events of serial consoles and the hang policy.</summary>
internal static partial class SerialLog
{
    /// <summary group="Serial consoles">How many nodes' consoles rasd reads from a conmand or from log files.</summary>
    [LoggerMessage(
        EventName = "serial.following",
        Level = LogLevel.Information,
        Message = "Serial consoles followed at {Location}: {Count}"
    )]
    public static partial void Following(ILogger log, string location, int count);

    /// <summary group="Serial consoles">A conmand or a console log cannot be read, or no console has a node's name.
    /// rasd retries.</summary>
    /// <remarks>Check the options conman and conman_logs, and compare conman -q with the node names.</remarks>
    [LoggerMessage(
        EventName = "serial.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot follow serial consoles: {Reason}; retrying"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    /// <summary group="Serial consoles">This node sent a SysRq key for an operator.</summary>
    [LoggerMessage(
        EventName = "serial.sysrq",
        Level = LogLevel.Information,
        Message = "{Target}: {Summary}; sent by {By}"
    )]
    public static partial void Sent(ILogger log, string target, string summary, string by);

    /// <summary group="Serial consoles">What the hang policy did about an unresponsive node, or why it did not act.</summary>
    /// <remarks>If it waits for a node that will not return, close that node's incident with rasctl events
    /// close.</remarks>
    [LoggerMessage(
        EventName = "serial.hang_policy",
        Level = LogLevel.Warning,
        Message = "Hang policy for {Target}, incident {Incident}: {Decision}"
    )]
    public static partial void Policy(ILogger log, string target, IncidentId incident, string decision);
}
