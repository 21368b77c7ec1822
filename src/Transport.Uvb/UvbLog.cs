using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Uvb;

/// <summary>The log lines of windows and sessions; what becomes of links is said by the core.</summary>
internal static partial class UvbLog
{
    /// <summary group="Links">This node opened its simulated UVB windows.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "uvb.port.open",
        Message = "UVB: CNA {Cna} is open through {Library}; simulated"
    )]
    public static partial void PortOpen(this ILogger log, Cna cna, string library);

    /// <summary group="Links">UVB is unavailable. rasd uses other transports and retries.</summary>
    /// <remarks>Disable the uvb transport: user-space UVB exists only in tests.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "uvb.port.none",
        Message = "UVB of CNA {Cna} is not used: {Reason}. Using the other transports and retrying."
    )]
    public static partial void PortNone(this ILogger log, Cna cna, string reason);

    /// <summary group="Links">A UVB session with a peer is established.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "uvb.session.open",
        Message = "Link {Link}: session {Tag} with {PeerTag} is open"
    )]
    public static partial void SessionOpen(this ILogger log, LinkId link, uint tag, uint peerTag);

    /// <summary group="Links">A UVB session ended.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "uvb.session.end",
        Message = "Link {Link}: session {Tag} has ended; {Reason}"
    )]
    public static partial void SessionEnd(this ILogger log, LinkId link, uint tag, string reason);

    /// <summary group="Links">A UVB session could not be established. rasd retries.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "uvb.attempt.failed",
        Message = "Link {Link}: no session ({Loss}); {Reason}"
    )]
    public static partial void AttemptFailed(this ILogger log, LinkId link, LinkLoss loss, string reason);

    /// <summary group="Links">This node closed a UVB link.</summary>
    [LoggerMessage(Level = LogLevel.Debug, EventName = "uvb.link.closing", Message = "Link {Link} is closed: {Reason}")]
    public static partial void LinkClosing(this ILogger log, LinkId link, string reason);

    /// <summary group="Links">A UVB call from an unknown sender was ignored.</summary>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "uvb.stranger",
        Message = "UVB of CNA {Cna}: {Reason} from CNA {From}; {Count} such calls so far"
    )]
    public static partial void Stranger(this ILogger log, Cna cna, string reason, Cna from, long count);
}
