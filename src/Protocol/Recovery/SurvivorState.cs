using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The state that a node reports for planning a quorum recovery.</summary>
/// <param name="Cluster">None: its disk is empty.</param>
/// <param name="Epoch">The number of the newest recovery in its log; 0: none.</param>
/// <param name="EpochHeard">The number of the newest recovery that it has heard of, which its log may lack.</param>
/// <param name="Term">The highest term that it has seen.</param>
/// <param name="Voters">The voters as of its newest entry.</param>
/// <param name="Master">The master that it has heard within twice the maximum election timeout; null: none. A master names itself, unless
/// it is one of two voters and the other has not answered for that long. Such a master may never step down, and must not block the
/// recovery.</param>
/// <param name="Hears">The other nodes that it hears on its links.</param>
/// <param name="IsRetired">Its disk was retired or declared lost, so a recovery cannot continue from it.</param>
public sealed record SurvivorState(
    NodeId Node,
    DiskId Disk,
    ClusterId Cluster,
    long Epoch,
    long EpochHeard,
    Term Term,
    Term LastTerm,
    LogIndex LastIndex,
    LogIndex CommitIndex,
    EquatableArray<Voter> Voters,
    NodeId? Master,
    EquatableArray<NodeId> Hears,
    bool IsRetired
);
