using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Log events of serial consoles and the hang policy.</summary>
internal static partial class SerialLog
{
    [LoggerMessage(
        EventName = "serial.following",
        Level = LogLevel.Information,
        Message = "Serial consoles followed at {Location}: {Count}"
    )]
    public static partial void Following(ILogger log, string location, int count);

    [LoggerMessage(
        EventName = "serial.unavailable",
        Level = LogLevel.Warning,
        Message = "Cannot follow serial consoles: {Reason}; retrying"
    )]
    public static partial void Unavailable(ILogger log, string reason);

    [LoggerMessage(
        EventName = "serial.sysrq",
        Level = LogLevel.Information,
        Message = "{Target}: {Summary}; sent by {By}"
    )]
    public static partial void Sent(ILogger log, string target, string summary, string by);

    [LoggerMessage(
        EventName = "serial.hang_policy",
        Level = LogLevel.Warning,
        Message = "Hang policy for {Target}, incident {Incident}: {Decision}"
    )]
    public static partial void Policy(ILogger log, string target, IncidentId incident, string decision);
}
