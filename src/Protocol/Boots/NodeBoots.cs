using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A node's current and previous boot, as registered by <see cref="EntryPayload.Joined"/>.</summary>
/// <param name="Previous">Null if the log has no earlier boot.</param>
/// <param name="JoinedAt">When this process applied the current boot's registration. It differs between nodes.</param>
/// <param name="CurrentIndex">The entry that registered the current boot.</param>
/// <param name="PreviousIndex">The entry that registered the previous boot.</param>
public sealed record NodeBoots(
    BootIdentity Current,
    BootIdentity? Previous,
    Instant JoinedAt,
    LogIndex CurrentIndex,
    LogIndex? PreviousIndex
)
{
    /// <summary>The disk that the current boot registered with. The boot counter is stored there, so it restarts with a new disk.</summary>
    public DiskId Disk { get; init; }

    /// <summary>
    /// The newest topology change that lists this node as removed; null if there is none, or the node has been added again and has rejoined
    /// since. A join that is applied while the node is still removed does not clear it.
    /// </summary>
    public LogIndex? LeftAt { get; init; }

    /// <summary>
    /// The entry with which the node rejoined without a reboot, after it was removed and added again; null if it did not.
    /// </summary>
    public LogIndex? ReturnedAt { get; init; }

    /// <summary>The topology change that was in force when the node last joined; null if there had been none.</summary>
    /// <remarks>A snapshot must keep that entry. It may also keep an older topology without this node, for another node's sake, and a
    /// replay would otherwise register this node under that one and mark it as removed.</remarks>
    public LogIndex? JoinedUnder { get; private init; }

    internal IEnumerable<LogIndex> Retained =>
        new[] { CurrentIndex, PreviousIndex, LeftAt, ReturnedAt, JoinedUnder }.OfType<LogIndex>();

    /// <summary>Both boots have this counter, which happens when a new disk restarts it.</summary>
    internal bool ShareBootCounter(int bootCounter) =>
        Current.Counter == bootCounter && Previous?.Counter == bootCounter;

    /// <summary>This record after the node has joined under the given topology.</summary>
    public NodeBoots Under(TopologyRecord topologyRecord, NodeId node) =>
        this with
        {
            JoinedUnder = topologyRecord.Newest?.Index,
            LeftAt = topologyRecord.IsFormer(node) ? topologyRecord.Newest?.Index : null,
        };
}
