using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What the master knows about whether a monitored node is alive. None of it is in the log.</summary>
internal interface ILiveness
{
    /// <summary>The nodes worth checking for silence: all members, and the agents that this server has not heard lately.</summary>
    IEnumerable<NodeId> Suspects();

    /// <summary>The node was heard within its silence timeout. Pauses of this process do not count.</summary>
    bool IsHeard(NodeId node);

    /// <summary>Whether we or a peer hear the node, or its machine answers although its rasd is down. Null if it is too early to
    /// say.</summary>
    bool? IsThere(NodeId node);

    /// <summary>The machine answers, but its rasd does not run. Despite the name, this applies to members too.</summary>
    bool IsAgentDown(NodeId node);

    /// <summary>A link to the node is up, or it is this node. Agents have no links.</summary>
    bool IsLinked(NodeId node);

    /// <summary>Whether the master and the nodes that it can reach have all stopped hearing the node.</summary>
    SilenceVerdict Silence(NodeId node);

    /// <summary>A cheap precheck. If it is false, <c>Silence</c> would not return <c>Silent</c>.</summary>
    bool MayBeSilent(NodeId node) => true;

    /// <summary>The silence timeout for this kind of node, by our own timing. A live node is heard at least this often.</summary>
    TimeSpan SilentAfter(NodeId node);

    /// <summary>The longest silence timeout that the node, or an observer of it, uses.</summary>
    TimeSpan LongestSilence(NodeId node);

    /// <summary>The observations on which the node is declared unresponsive.</summary>
    EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node);

    /// <summary>The boot that the node last announced; null: none.</summary>
    BootIdentity? AnnouncedBoot(NodeId node);

    /// <summary>The disk that it announced with that boot.</summary>
    DiskId AnnouncedDisk(NodeId node);

    /// <summary>The nonce of the member's running rasd; null if the member is not heard, and for every agent.</summary>
    ulong? ProcessOf(NodeId node);

    /// <summary>The latest instant at which this boot is known to have been alive, or null.</summary>
    Instant? LivedAt(NodeId node, BootIdentity boot);

    /// <summary>Like <c>LivedAt</c>, but ignoring hellos, whose age may be unknown. Only this can contradict a failure report.</summary>
    Instant? SpokeAt(NodeId node, BootIdentity boot);

    /// <summary>A lower bound of <c>SpokeAt</c>, so that a delayed heartbeat from before a panic is not taken for one sent after
    /// it.</summary>
    Instant? SpokeNotBefore(NodeId node, BootIdentity boot) => SpokeAt(node, boot);

    /// <summary>A cheap precheck. If it is false, <c>SpokeNotBefore</c> is not later than this instant for any boot.</summary>
    bool MayHaveSpokenAfter(NodeId node, Instant at) => true;
}
