using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>The log lines of connections; what becomes of links is said by the core.</summary>
internal static partial class LinkLog
{
    /// <summary group="Links">A connection to a peer opened. A link can briefly have two.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "connection.open",
        Message = "Link {Link}: connection {Number} is open, dialled here: {IsDialled}"
    )]
    public static partial void ConnectionOpen(this ILogger log, LinkId link, ulong number, bool isDialled);

    /// <summary group="Links">A connection to a peer closed.</summary>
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

    /// <summary group="Links">A connection attempt failed. rasd retries.</summary>
    /// <remarks>Check that rasd runs on the peer and that its address is right: rasctl topology probe.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "link.attempt",
        Message = "Link {Link}: cannot connect ({Loss}): {Reason}"
    )]
    public static partial void AttemptFailed(this ILogger log, LinkId link, LinkLoss loss, string reason);

    /// <summary group="Links">A listen address is not assigned to this machine. Its links stay down until it
    /// is.</summary>
    /// <remarks>Compare ip address with the topology and --listen.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "address.missing",
        Message = "This machine does not have the address of {Door}; its links come up as soon as it does"
    )]
    public static partial void AddressMissing(this ILogger log, IPEndPoint door);

    /// <summary group="Links">The UDP heartbeat port cannot be opened. Heartbeats use TCP, which costs more
    /// CPU.</summary>
    /// <remarks>Find what holds the port: ss -ulpn.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "beats.streamed",
        Message = "Cannot open UDP port {Door}: {Reason}. Heartbeats use TCP instead, and kernel module reports are not received there"
    )]
    public static partial void NoHeartbeatSocket(this ILogger log, IPEndPoint door, string reason);

    /// <summary group="Links">An incoming peer connection was rejected.</summary>
    /// <remarks>If it came from a cluster member, check that node's topology file.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "stream.refused",
        Message = "Refused a peer connection from {Peer}: {Reason}"
    )]
    public static partial void StreamRefused(this ILogger log, string peer, string reason);

    /// <summary group="Links">A peer's host name does not resolve. Its last known address stays in use.</summary>
    /// <remarks>Check DNS and /etc/hosts before rasd restarts: the address is kept only in memory.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "dns.failed",
        Message = "Cannot resolve {Host} ({Cause}); {Action}"
    )]
    public static partial void NameUnresolved(this ILogger log, string host, string cause, string action);

    /// <summary group="Security">UDP heartbeats had a wrong signature and were dropped. Logged each time the count
    /// doubles.</summary>
    /// <remarks>Check that all nodes have the same cluster key.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "beats.forged",
        Message = "Dropped {Count} heartbeats with a wrong signature on rail {Die}; check that all nodes have the same cluster key"
    )]
    public static partial void HeartbeatForged(this ILogger log, int die, long count);
}
