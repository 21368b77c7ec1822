using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Power;

/// <summary>Log events of BMCs and power recovery.</summary>
internal static partial class PowerLog
{
    /// <summary group="BMCs">How many other nodes' BMCs have passed their test. rasctl health shows the rest.</summary>
    [LoggerMessage(EventName = "bmc.following", Level = LogLevel.Information, Message = "Working BMCs: {Count}")]
    public static partial void Following(ILogger log, int count);

    /// <summary group="BMCs">A test has shown something new about whether a BMC or serial console is the node's own.</summary>
    [LoggerMessage(
        EventName = "bmc.verification",
        Level = LogLevel.Information,
        Message = "The {Kind} of {Target} is {State}: {Reason} ({Location})"
    )]
    public static partial void Tested(
        ILogger log,
        string kind,
        string target,
        string state,
        string reason,
        string location
    );

    /// <summary group="BMCs">What power recovery did about a failed node, or why it did not act.</summary>
    /// <remarks>If it waits for a node that will not return, close that node's incident with rasctl events
    /// close.</remarks>
    [LoggerMessage(
        EventName = "bmc.recovery",
        Level = LogLevel.Warning,
        Message = "Power recovery for {Target}, incident {Incident}: {Decision}"
    )]
    public static partial void Recovery(ILogger log, string target, IncidentId incident, string decision);
}
