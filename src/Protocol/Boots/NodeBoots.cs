using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A node's lives as the log knows them.</summary>
/// <param name="Current">The life it is in.</param>
/// <param name="Previous">The one before; null: none known.</param>
/// <param name="JoinedAt">When this process saw the current life registered. Local.</param>
/// <param name="CurrentIndex">The entry that registered it.</param>
/// <param name="PreviousIndex">The entry of the life before.</param>
public sealed record NodeBoots(
    BootIdentity Current,
    BootIdentity? Previous,
    Instant JoinedAt,
    LogIndex CurrentIndex,
    LogIndex? PreviousIndex
)
{
    /// <summary>The disk with which the current life has registered: it keeps the count of tags.</summary>
    public DiskId Disk { get; init; }

    /// <summary>The newest map without this node; null: it has said since that it is there.</summary>
    public LogIndex? LeftAt { get; init; }

    /// <summary>The entry by which it was there again in the same life; null: there is none.</summary>
    public LogIndex? ReturnedAt { get; init; }

    /// <summary>The map in force when it said last that it is there; null: none was applied yet.</summary>
    /// <remarks>Without it a snapshot may have an older one just there, which was without this node and is kept for another's sake.</remarks>
    public LogIndex? JoinedUnder { get; private init; }

    internal IEnumerable<LogIndex> Retained =>
        new[] { CurrentIndex, PreviousIndex, LeftAt, ReturnedAt, JoinedUnder }.OfType<LogIndex>();

    /// <summary>Both lives have this tag, each from another disk.</summary>
    internal bool ShareBootCounter(int bootCounter) =>
        Current.Counter == bootCounter && Previous?.Counter == bootCounter;

    /// <summary>These lives of a node, once it has said under this map that it is there.</summary>
    public NodeBoots Under(TopologyRecord topologyRecord, NodeId node) =>
        this with
        {
            JoinedUnder = topologyRecord.Newest?.Index,
            LeftAt = topologyRecord.IsFormer(node) ? topologyRecord.Newest?.Index : null,
        };
}
