using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Urma;

/// <summary>The log lines of ports and sessions; what becomes of links is said by the core.</summary>
internal static partial class UrmaLog
{
    /// <summary group="Links">This node opened its URMA jetty on one DIE.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "urma.port.open",
        Message = "URMA on {Die}: jetty {Jetty} of eid {Eid} is open through {Library}"
    )]
    public static partial void PortOpen(this ILogger log, Die die, JettyId jetty, Eid eid, string library);

    /// <summary group="Links">URMA is unavailable on a DIE. rasd uses other transports and retries.</summary>
    /// <remarks>Check that liburma is installed and that the topology's eid belongs to a local device. Without the
    /// hardware, use only the grpc transport.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "urma.port.none",
        Message = "URMA on {Die} is not used: {Reason}. Using the other transports and retrying."
    )]
    public static partial void PortNone(this ILogger log, Die die, string reason);

    /// <summary group="Links">A DIE's URMA device disappeared. rasd uses other transports.</summary>
    /// <remarks>Look for device errors in journalctl -k.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "urma.port.lost",
        Message = "URMA on {Die}: the device is lost: {Reason}"
    )]
    public static partial void PortLost(this ILogger log, Die die, string reason);

    /// <summary group="Links">A URMA session with a peer is established.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "urma.session.open",
        Message = "Link {Link}: session {Tag} with {PeerTag} is open"
    )]
    public static partial void SessionOpen(this ILogger log, LinkId link, uint tag, uint peerTag);

    /// <summary group="Links">A URMA session ended.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "urma.session.end",
        Message = "Link {Link}: session {Tag} has ended; {Reason}"
    )]
    public static partial void SessionEnd(this ILogger log, LinkId link, uint tag, string reason);

    /// <summary group="Links">A URMA session could not be established. rasd retries.</summary>
    /// <remarks>Check that the peer has URMA enabled with the same jetty. rasctl status --links shows the transport in
    /// use.</remarks>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "urma.attempt.failed",
        Message = "Link {Link}: no session ({Loss}); {Reason}"
    )]
    public static partial void AttemptFailed(this ILogger log, LinkId link, LinkLoss loss, string reason);

    /// <summary group="Links">This node closed a URMA link.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "urma.link.closing",
        Message = "Link {Link} is closed: {Reason}"
    )]
    public static partial void LinkClosing(this ILogger log, LinkId link, string reason);

    /// <summary group="Links">A URMA message came from neither a peer nor a sysSentry kernel. It was counted and
    /// ignored.</summary>
    /// <remarks>Use the logged eid to find what else uses this jetty.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "urma.stranger",
        Message = "URMA on {Die}: {Reason} from eid {Eid}, jetty {Jetty}; {Count} such messages so far"
    )]
    public static partial void Stranger(this ILogger log, Die die, string reason, Eid eid, uint jetty, long count);
}
