using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What <see cref="RaftMachine"/> needs to know about the voters beyond its own log.</summary>
internal interface IRaftHost
{
    /// <summary>This node's disk takes no writes.</summary>
    bool IsDiskStalled { get; }

    /// <summary>Extra time before an unheard master is replaced. It is zero unless so many nodes have open incidents that an election would
    /// only add to the servers' load.</summary>
    TimeSpan MasterGrace { get; }

    /// <summary>A report known here that the node's current boot is ending, such as a panic; null: none.</summary>
    Report? ReportOn(NodeId node);

    /// <summary>Whether the report says that the node's current boot is ending.</summary>
    bool IsAbout(Report report, NodeId node);

    /// <summary>A frame has come from the node within the heartbeat timeout.</summary>
    bool IsHeard(NodeId node);

    /// <summary>Heard within the heartbeat timeout, by a frame that was delayed for less than an election timeout.</summary>
    /// <remarks>A congested master is replaced only if a majority is heard this promptly. Otherwise no other master would do better.</remarks>
    bool IsHeardInTime(NodeId node);

    /// <summary>The committed log declares this disk lost.</summary>
    bool IsLost(Voter voter);

    /// <summary>The node is being drained or removed, or is to have no vote.</summary>
    bool IsStopping(NodeId node);

    string NameOf(NodeId node);
}
