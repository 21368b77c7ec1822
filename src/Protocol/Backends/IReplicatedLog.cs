using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What the master needs of a replicated log: the embedded <see cref="RaftMachine"/>, or <see cref="StoreLog"/> on etcd.</summary>
internal interface IReplicatedLog
{
    Term Term { get; }

    bool IsLeader { get; }

    /// <summary>This node leads, and its first entry of the term is committed.</summary>
    bool IsReady { get; }

    /// <summary>Another leader may have been elected without this one knowing, for example while this process was paused.</summary>
    bool MayBeReplaced { get; }

    /// <summary>A handover is being prepared. Entries that can wait should stay out of the log, so that the successor can catch
    /// up.</summary>
    bool AwaitsSuccessor { get; }

    LogIndex CommitIndex { get; }

    LogIndex LastIndex { get; }

    EquatableArray<Entry> Uncommitted { get; }

    int UncommittedCount { get; }

    /// <summary>Appends an entry as leader; false: not now, and nothing has changed.</summary>
    bool Propose(EntryPayload payload);

    /// <summary>
    /// Whether a majority, or etcd, has confirmed this leader since that instant, as in Raft's ReadIndex. If so, this log has every entry
    /// that was committed by then.
    /// </summary>
    bool HasLedAt(Instant then);

    /// <summary>The nodes that can be elected, this one included, each with why it cannot take over now.</summary>
    /// <param name="isBegun">Whether the handover has begun. Before that, a node that has all committed entries counts as caught
    /// up.</param>
    /// <remarks>IsBehind: its only obstacle is that its log is behind.</remarks>
    IEnumerable<(NodeId Node, string? Obstacle, bool IsBehind)> Successors(bool isBegun);

    /// <summary>Prepares a handover.</summary>
    void AwaitSuccessor();

    /// <summary>Starts a handover to that node, or to any; false: none can take over.</summary>
    bool TransferAway(NodeId? requested = null);
}
