namespace ClusterRas.Protocol;

/// <summary>The kinds of <see cref="StoreRequest"/>. At most one of each is in flight.</summary>
public enum StoreOperation
{
    /// <summary>See <see cref="StoreRequest.Read"/>.</summary>
    Read,

    /// <summary>See <see cref="StoreRequest.Swap"/>.</summary>
    Swap,

    /// <summary>See <see cref="StoreRequest.Signal"/>.</summary>
    Signal,

    /// <summary>See <see cref="StoreRequest.Upload"/>.</summary>
    Upload,
}

/// <summary>A request to the external store. Each ends with one <see cref="StoreEvent.Finished"/>, after its result.</summary>
public closed record StoreRequest(StoreOperation Operation)
{
    /// <summary>A linearizable read; results in <see cref="StoreEvent.Loaded"/>.</summary>
    /// <param name="Known">If the head equals this, the log is not read.</param>
    /// <param name="From">The last entry that this node has. It is read again, for comparison.</param>
    /// <param name="WithSignals">Also reads the nodes' signals, to see which of them have answered a <c>RollCall</c>.</param>
    public sealed record Read(StoreHead? Known, LogIndex From, bool WithSignals) : StoreRequest(StoreOperation.Read);

    /// <summary>Atomically replaces the head and appends entries, if the head is still the expected one. It results in
    /// <see cref="StoreEvent.Changed"/>, or in <see cref="StoreEvent.Missed"/> if the head was another.</summary>
    /// <remarks>A store may take only the first entries, and then lowers the head's last index to match.</remarks>
    /// <param name="Expected">Null: there must be no head.</param>
    public sealed record Swap(StoreHead? Expected, StoreHead Head, EquatableArray<Entry> Entries)
        : StoreRequest(StoreOperation.Swap);

    /// <summary>Replaces this node's signal; results in <see cref="StoreEvent.Signalled"/>.</summary>
    public sealed record Signal(StoreSignal Value) : StoreRequest(StoreOperation.Signal);

    /// <summary>Stores a snapshot, which counts once a head names it; results in <see cref="StoreEvent.Uploaded"/>.</summary>
    public sealed record Upload(Snapshot Snapshot) : StoreRequest(StoreOperation.Upload);
}
