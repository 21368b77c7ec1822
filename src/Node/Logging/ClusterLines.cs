using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Log events of the control group and the topology.</summary>
internal static partial class ClusterLines
{
    /// <summary group="Master and control group">This node became follower, candidate or leader.</summary>
    [LoggerMessage(Level = LogLevel.Debug, EventName = "raft.role", Message = "This node is {Role} in term {Term}")]
    public static partial void RoleChanged(this ILogger log, RaftRole role, long term);

    /// <summary group="Master and control group">The master or the term changed.</summary>
    /// <remarks>If it is frequent, look for master.handover, loop.starved, storage.stalled and link problems between voters.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "master.changed",
        Message = "Master is {Master} in term {Term}"
    )]
    public static partial void MasterChanged(this ILogger log, string master, long term);

    /// <summary group="Master and control group">This master asked another voter to take over. The line gives the
    /// reason.</summary>
    /// <remarks>If its disk has stalled, check the disk's latency and free space.</remarks>
    [LoggerMessage(EventName = "master.handover", Message = "Handing over to {Successor}, because {Reason}")]
    public static partial void HandingOver(this ILogger log, LogLevel level, string successor, string reason);

    /// <summary group="Master and control group">This node has not joined a cluster yet. Bootstrap needs all control
    /// nodes and more than half of all nodes, and never follows a lost ledger by itself.</summary>
    /// <remarks>Start rasd on every server, then follow the fix that rasctl health gives.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "cluster.waits",
        Message = "Waiting for a cluster: {Reason}; see rasctl health"
    )]
    public static partial void FirstStartWaits(this ILogger log, string reason);

    /// <summary group="Master and control group">This node wrote the first entry of a new cluster.</summary>
    /// <remarks>Expected once. If it happens again, find out why the data directories were emptied.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "cluster.founded",
        Message = "Bootstrapped cluster {Cluster}"
    )]
    public static partial void ClusterBootstrapped(this ILogger log, ClusterId cluster);

    /// <summary group="Master and control group">This node joined a cluster and bound its data directory to
    /// it.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "cluster.adopted",
        Message = "This data directory now belongs to cluster {Cluster}"
    )]
    public static partial void ClusterAdopted(this ILogger log, ClusterId cluster);

    /// <summary group="Master and control group">The master is adding or removing a voter.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "group.changing",
        Message = "Voter {Node} is being {Step} ({Cause})"
    )]
    public static partial void GroupChanging(this ILogger log, string node, string step, string cause);

    /// <summary group="Master and control group">A voter was added or removed. The line lists the current
    /// voters.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "group.changed",
        Message = "Voters are now {Voters}: {Node} {Step} ({Cause})"
    )]
    public static partial void GroupChanged(this ILogger log, string voters, string node, string step, string cause);

    /// <summary group="Master and control group">A voter change is postponed because it would risk the quorum or no
    /// candidate is reachable.</summary>
    /// <remarks>Fault tolerance may be reduced. Check rasctl status and bring the missing nodes back.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "group.waits",
        Message = "Cannot change the voting membership of {Node} yet: {Reason}"
    )]
    public static partial void GroupChangeWaits(this ILogger log, string node, string reason);

    /// <summary group="Master and control group">A node lost log entries that it had confirmed, so it no longer counts
    /// towards a quorum.</summary>
    /// <remarks>Check whether its data directory was restored or its disk loses writes. The node takes a new disk id
    /// and votes again by itself.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "disk.went_back",
        Message = "The log of {Node} went back from entry {Known} to {Said} (restored or faulty disk); it no longer counts towards a quorum"
    )]
    public static partial void DiskWentBack(this ILogger log, string node, long known, long said);

    /// <summary group="Topology">This node started using a topology version.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "map.taken",
        Message = "Using topology version {Version}: {NodeCount} nodes, digest {Digest}"
    )]
    public static partial void TopologyTaken(this ILogger log, long version, string digest, int nodeCount);

    /// <summary group="Topology">The topology file is outdated. rasd uses the newer version in its ledger.</summary>
    /// <remarks>Update the file with rasctl topology get.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.file_outdated",
        Message = "{Path} is outdated; using topology version {Version} from the ledger (digest {Digest}). Update the file with rasctl topology get"
    )]
    public static partial void TopologyFileOutdated(this ILogger log, string path, long version, string digest);

    /// <summary group="Topology">The topology file matches no version in the ledger and is ignored.</summary>
    /// <remarks>Apply it with rasctl topology apply, or replace it with rasctl topology get.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.file_unknown",
        Message = "{Path} matches no topology in this node's ledger; using version {Version} (digest {Digest}) unless the master has a newer one. To apply the file, run rasctl topology apply"
    )]
    public static partial void TopologyFileUnknown(this ILogger log, string path, long version, string digest);

    /// <summary group="Topology">This node was removed from the topology, and its peers reject it.</summary>
    /// <remarks>To undo that, add it again with rasctl topology apply.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.removed",
        Message = "{Node} is not in topology version {Version}, so its peers reject it. Add it again with rasctl topology apply"
    )]
    public static partial void NotInTopology(this ILogger log, string node, long version);

    /// <summary group="Topology">This node was removed from the topology but is still a voter.</summary>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "map.leaving",
        Message = "{Node} is not in topology version {Version} but is still a voter; keep it running until the master removes it from the voters"
    )]
    public static partial void TopologyLeaving(this ILogger log, string node, long version);

    /// <summary group="Topology">This node cannot read the new topology and keeps the previous one.</summary>
    /// <remarks>Upgrade rasd on this node.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "map.unreadable",
        Message = "Cannot read topology version {Version}: {Problem}. Keeping the previous one; check that this node runs the same rasd version as the master"
    )]
    public static partial void TopologyUnreadable(this ILogger log, long version, string problem);

    /// <summary group="Master and control group">rasd was paused between making a decision and acting on it, so it
    /// decides again.</summary>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "decision.stale",
        Message = "Re-evaluating a decision that expired before it was carried out: {What}"
    )]
    public static partial void DecisionStale(this ILogger log, string what);

    /// <summary group="Topology">A new topology changed timing or limits. Every node restarts its protocol core, so
    /// there is no master for a few seconds.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "timing.changed",
        Message = "The topology changed timing or limits; restarting the protocol core to apply them"
    )]
    public static partial void TimingChanged(this ILogger log);

    /// <summary group="Operators">An operator recovered the quorum, and this node follows the surviving node.</summary>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "recovery.learned",
        Message = "Quorum recovery {Epoch} was run on {Survivor}; this node now follows its log"
    )]
    public static partial void RecoveryLearned(this ILogger log, long epoch, string survivor);

    /// <summary group="Operators">The quorum was recovered without this node, so it has left the cluster.</summary>
    /// <remarks>To rejoin, move its data directory aside and restart rasd.</remarks>
    [LoggerMessage(
        Level = LogLevel.Critical,
        EventName = "recovery.retired",
        Message = "This node has left the cluster: {Reason}"
    )]
    public static partial void Retired(this ILogger log, string reason);

    /// <summary group="Topology">The topology is valid but has a questionable setting.</summary>
    /// <remarks>rasctl topology check gives details.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "map.warning", Message = "Topology warning: {Problem}")]
    public static partial void TopologyWarning(this ILogger log, string problem);

    /// <summary group="Operators">The cluster has committed a higher feature level.
    /// Releases that do not support it can no longer join.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "feature.raised",
        Message = "The cluster is now at feature level {FeatureLevel} (entry {Index})"
    )]
    public static partial void FeatureLevelRaised(this ILogger log, int featureLevel, long index);
}
