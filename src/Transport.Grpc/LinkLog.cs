using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>The log lines of connections; what becomes of links is said by the core.</summary>
internal static partial class LinkLog
{
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "connection.open",
        Message = "Link {Link}: connection {Number} is open, dialled here: {IsDialled}"
    )]
    public static partial void ConnectionOpen(this ILogger log, LinkId link, ulong number, bool isDialled);

    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "connection.end",
        Message = "Link {Link}: connection {Number} has ended, dialled here: {IsDialled}; {Reason}"
    )]
    public static partial void ConnectionEnd(
        this ILogger log,
        LinkId link,
        ulong number,
        bool isDialled,
        string reason
    );

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "link.attempt",
        Message = "Link {Link}: cannot connect ({Loss}): {Reason}"
    )]
    public static partial void AttemptFailed(this ILogger log, LinkId link, LinkLoss loss, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "address.missing",
        Message = "This machine does not have the address of {Door}; its links come up as soon as it does"
    )]
    public static partial void AddressMissing(this ILogger log, IPEndPoint door);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "beats.streamed",
        Message = "Cannot open UDP port {Door}: {Reason}. Heartbeats use TCP instead, and kernel module reports are not received there"
    )]
    public static partial void NoBeatDoor(this ILogger log, IPEndPoint door, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "stream.refused",
        Message = "Refused a peer connection from {Peer}: {Reason}"
    )]
    public static partial void StreamRefused(this ILogger log, string peer, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "dns.failed",
        Message = "Cannot resolve {Host} ({Cause}); {Action}"
    )]
    public static partial void NameUnresolved(this ILogger log, string host, string cause, string action);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "beats.forged",
        Message = "Dropped {Count} heartbeats with a wrong signature on DIE {Die}; check that all nodes have the same cluster key"
    )]
    public static partial void HeartbeatForged(this ILogger log, int die, long count);
}
