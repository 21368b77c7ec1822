namespace ClusterRas.Protocol;

/// <summary>What a node learns from the external store.</summary>
public closed record StoreEvent
{
    /// <summary>Some node has replaced the head with a <see cref="StoreRequest.Swap"/>. These events may be lost, repeated or
    /// late.</summary>
    public sealed record Changed(StoreHead Head, EquatableArray<Entry> Entries) : StoreEvent;

    /// <summary>The result of a read.</summary>
    /// <param name="Head">Null: the store has no log of this cluster.</param>
    /// <param name="Snapshot">Set if the store no longer has all entries that the node lacks.</param>
    public sealed record Loaded(
        StoreHead? Head,
        Snapshot? Snapshot,
        EquatableArray<Entry> Entries,
        EquatableArray<StoreSignal> Signals
    ) : StoreEvent;

    /// <summary>Some node's signal was committed.</summary>
    public sealed record Signalled(StoreSignal Signal) : StoreEvent;

    /// <summary>A snapshot is stored completely.</summary>
    public sealed record Uploaded(StoreSnapshot Snapshot) : StoreEvent;

    /// <summary>The node may have missed a change: its watch has restarted, or its swap found another head.</summary>
    public sealed record Missed : StoreEvent;

    /// <summary>A request has ended.</summary>
    /// <param name="Problem">Null: success. A failed write may have been applied, or may be applied later.</param>
    public sealed record Finished(StoreOperation Operation, string? Problem) : StoreEvent;
}
