using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Log events of links and peers.</summary>
internal static partial class PeerLines
{
    /// <summary group="Links">A link to a peer is up on one rail.</summary>
    [LoggerMessage(Level = LogLevel.Debug, EventName = "link.up", Message = "Link to {Peer} die {Die} is up")]
    public static partial void LinkUp(this ILogger log, string peer, int die);

    /// <summary group="Links">A link lost its connection. Traffic uses other links or a relay.</summary>
    /// <remarks>If it stays down, run rasctl topology probe and check that rail's cable, switch and firewall.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "link.down",
        Message = "Link to {Peer} die {Die} is down: {Loss}"
    )]
    public static partial void LinkDown(this ILogger log, string peer, int die, LinkLoss loss);

    /// <summary group="Links">A frame was not acknowledged in time. rasd uses another route and opens a second
    /// connection.</summary>
    /// <remarks>If it recurs on one link, look for packet loss with rasctl status --links.</remarks>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "link.suspect",
        Message = "Link to {Peer} die {Die} did not acknowledge within {WaitedMs} ms; using another route and reconnecting"
    )]
    public static partial void LinkSuspect(this ILogger log, string peer, int die, long waitedMs);

    /// <summary group="Links">A suspect link is acknowledging frames again.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "link.sound",
        Message = "Link to {Peer} die {Die} has recovered"
    )]
    public static partial void LinkSound(this ILogger log, string peer, int die);

    /// <summary group="Links">This node rejected a peer with another cluster id, an unknown topology or an outdated
    /// boot.</summary>
    /// <remarks>Compare topologies with rasctl topology diff, and check whether the peer's data directory was
    /// replaced.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "peer.refused",
        Message = "{Peer} on rail {Die} is rejected: {Reason}"
    )]
    public static partial void PeerRefused(this ILogger log, string peer, int die, string reason);

    /// <summary group="Links">A peer rejected this node. An isolated node cannot get its reports acked.</summary>
    /// <remarks>Check that this node's topology and data directory belong to the cluster.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "peer.refuses",
        Message = "{Peer} on rail {Die} rejected this node: {Reason}"
    )]
    public static partial void RefusedByPeer(this ILogger log, string peer, int die, string reason);

    /// <summary group="Links">Names the transport that delivered the first copy of a report.</summary>
    [LoggerMessage(
        Level = LogLevel.Debug,
        EventName = "wire.brought",
        Message = "{Report} arrived first over {Wire} from {Peer} die {Die}"
    )]
    public static partial void ReportBrought(this ILogger log, ReportId report, string wire, string peer, int die);

    /// <summary group="Nodes">This node is processing messages late. Peer timeouts are extended by the delay.</summary>
    /// <remarks>Check for CPU or memory pressure.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "loop.starved",
        Message = "This node is overloaded: a heartbeat to itself took {ForMs} ms. Peer timeouts are extended to match"
    )]
    public static partial void Starved(this ILogger log, long forMs);

    /// <summary group="Nodes">A node's heartbeats stopped. Other nodes probe it before it is declared
    /// unresponsive.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.suspected",
        Message = "No heartbeat from {Node} for {ForMs} ms; probing it through {Peers}"
    )]
    public static partial void NodeSuspected(this ILogger log, string node, long forMs, string peers);

    /// <summary group="Nodes">A suspected node is responding again.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.refuted",
        Message = "{Node} is responding again{Through}"
    )]
    public static partial void SuspicionRefuted(this ILogger log, string node, string through);

    /// <summary group="Nodes">rasd was suspended, for example by a VM snapshot or a debugger. The pause does not count
    /// against peers.</summary>
    /// <remarks>On a virtual machine, check whether the host is overcommitted.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "loop.paused",
        Message = "This process did not run for {ForMs} ms"
    )]
    public static partial void Paused(this ILogger log, long forMs);

    /// <summary group="Nodes">A peer's reachability changed, as seen from this node.</summary>
    /// <remarks>Degraded: check the failed rail. AgentDown: the machine is up, so start rasd on it.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.health",
        Message = "{Node} looks {Health} from here"
    )]
    public static partial void HealthChanged(this ILogger log, string node, NodeHealth health);

    /// <summary group="Nodes">The ledger recorded a node's current boot.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "node.joined",
        Message = "{Node} joined with boot {Boot}, boot counter {Tag} (entry {Index})"
    )]
    public static partial void NodeJoined(this ILogger log, string node, BootId boot, int tag, long index);

    /// <summary group="Links">An invalid frame was counted and dropped.</summary>
    /// <remarks>If it recurs for one peer, compare the rasd versions.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "frame.dropped",
        Message = "A frame on {Link} was dropped: {Reason}"
    )]
    public static partial void FrameDropped(this ILogger log, Fabric.LinkId link, string reason);
}
