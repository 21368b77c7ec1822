using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The one value in an external store that every change of the log or the master must compare and swap.</summary>
/// <param name="Serial">Counts the changes.</param>
public sealed record StoreHead(ClusterId Cluster, long Serial, Term Term, LogIndex LastIndex)
{
    /// <summary>Null after <c>rasctl ledger migrate</c> has copied a ledger into the store, until a node is elected.</summary>
    public NodeId? Master { get; init; }

    /// <summary>Distinguishes the master's process from earlier and later ones on the same node.</summary>
    public ulong Process { get; init; }

    /// <summary>The node that the master asks to take over.</summary>
    public NodeId? Successor { get; init; }

    /// <summary>The digest of the master's topology; empty after a migration.</summary>
    public string Topology { get; init; } = "";

    /// <summary>The snapshot that replaces the start of the log.</summary>
    public StoreSnapshot Snapshot { get; init; }
}

/// <summary>Identifies a snapshot in the store by its last index and the hash of its bytes. The default value means no snapshot.</summary>
public readonly record struct StoreSnapshot(LogIndex LastIndex, UInt128 Hash);

/// <summary>Shows through the store that a node is alive. Signals are written only when some node is silent on the links.</summary>
/// <param name="Asks">The nodes that should answer with a signal.</param>
/// <param name="Reach">How many nodes the sender has two-way contact with, itself included. After a partition, a master that reaches at
/// most half of the nodes hands over to a sender that reaches more.</param>
/// <param name="Revision">Its position among the store's writes; 0 until it is written.</param>
public sealed record StoreSignal(NodeId Node, EquatableArray<NodeId> Asks, int Reach, long Revision = 0);

/// <param name="Problem">Why this node cannot use the external store, or null if it can.</param>
public sealed record StoreStatus(string? Problem)
{
    /// <summary>The reason given for refusing a quorum recovery.</summary>
    public const string NoRecovery =
        "this cluster runs on etcd: it has no voters to recover, and any node that reaches etcd can be master";
}
