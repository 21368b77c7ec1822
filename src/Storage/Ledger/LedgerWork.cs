using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>What waits for the ledger's thread.</summary>
internal abstract record LedgerWork
{
    // A node on etcd catches up in one batch, whatever its size, and takes no more until that is written.
    private const int EntriesCountedMax = 4096;

    private LedgerWork() { }

    /// <summary>Entries plus one: what it counts against the limits.</summary>
    internal abstract int Weight { get; }

    /// <summary>Must be fsynced and answered.</summary>
    internal virtual bool IsDurable => false;

    /// <summary>What the protocol wants on disk.</summary>
    internal sealed record Write(Ticket Ticket, DiskWrite Change) : LedgerWork
    {
        internal override int Weight => 1 + Math.Min(Change.Append.Count, EntriesCountedMax);

        /// <summary>Words that leave the outbox wait for the next write: where that is lost they are said again.</summary>
        internal override bool IsDurable =>
            Change.HardState is not null
            || Change.TruncateFrom is not null
            || Change.Snapshot is not null
            || Change.Append.Count > 0
            || Change.OutboxPut.Count > 0;
    }

    /// <summary>The log is committed up to this entry.</summary>
    internal sealed record Committed(LogIndex Index) : LedgerWork
    {
        internal override int Weight => 1;
    }

    /// <summary>Makes all earlier work due, and completes when that is in the database.</summary>
    internal sealed record Flush(TaskCompletionSource<bool> Done) : LedgerWork
    {
        internal override int Weight => 0;
    }
}
