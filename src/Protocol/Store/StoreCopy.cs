namespace ClusterRas.Protocol;

/// <summary>This node's copy of the store's committed entries, in memory and in its ledger. No ack waits for it.</summary>
internal sealed class StoreCopy
{
    // The ledger's queue counts entries, and one write can hold a whole etcd transaction of up to 120. So limit the queued entries as
    // well as the queued writes: a full queue may average this many entries per write.
    private const int EntriesPerWriteAllowed = 16;

    private const string Reimport =
        "stop all nodes and import the newest ledger with rasctl ledger migrate (docs/guides/etcd.md)";

    private readonly ProtocolOptions options;
    private readonly StepContext step;
    private readonly Queue<(Ticket Ticket, int Entries)> unwritten = new();
    private long unwrittenEntries;
    private Ticket snapshotWritten;
    private bool hasUnconfirmedTail;

    public StoreCopy(StoredState stored, ProtocolOptions options, StepContext step)
    {
        (this.options, this.step, State) = (options, step, stored.HardState);
        Log = new RaftLog(stored);

        // After a migration from the embedded Raft, the ledger may end with uncommitted entries. Ignore them, but leave them on disk until
        // the store's log replaces them.
        var committed = LogIndex.Max(Log.SnapshotIndex, stored.CommitIndex);
        hasUnconfirmedTail = Log.LastIndex.Value > committed.Value;
        if (hasUnconfirmedTail)
        {
            Log.TruncateFrom(committed.Next);
        }
    }

    public RaftLog Log { get; }

    public HardState State { get; private set; }

    /// <summary>Too many writes, or a snapshot from the store, still wait for this node's disk. The node then takes no more entries from
    /// the store and cannot be master, which bounds the write queue (S12).</summary>
    public bool IsBacklogged =>
        unwritten.Count >= options.UnpersistedMax
        || unwrittenEntries >= (long)options.UnpersistedMax * EntriesPerWriteAllowed
        || snapshotWritten.Value > step.Persisted.Value;

    /// <summary>Why the store's log does not continue this node's copy, or null if it does.</summary>
    public string? Mismatch(StoreRequest.Read read, StoreEvent.Loaded loaded, string topology)
    {
        if (loaded.Head is not { } head)
        {
            return State.Cluster.IsNone
                ? null
                : $"etcd has no log of cluster {State.Cluster}: check etcd_prefix, or {Reimport}";
        }

        var entries = (loaded.Snapshot?.Entries ?? []).Concat(loaded.Entries);
        if (State.Cluster.IsNone)
        {
            // A new node has no cluster id to compare, so it compares topology digests: its own must be the current one or an ancestor.
            // Right after rasctl ledger migrate has filled the store, the head has no digest, so there is nothing to check.
            var isRelated =
                head.Topology.Length == 0
                || head.Topology == topology
                || entries.Any(entry =>
                    entry.Payload is EntryPayload.TopologyChanged change && change.Ancestors.Contains(topology)
                );
            return isRelated
                ? null
                : "etcd holds a cluster of this name with another topology: use its topology file, or another cluster name";
        }

        if (head.Cluster != State.Cluster)
        {
            return $"etcd holds cluster {head.Cluster} under this name, but this node belongs to {State.Cluster}: check etcd_prefix and the data directory";
        }

        // The head's serial counts its changes. Like the last index, it goes back only if etcd has lost data.
        var lacksChanges =
            head.LastIndex.Value < read.From.Value || head.Serial < read.Known?.Serial || entries.Any(Contradicts);
        return lacksChanges
            ? $"etcd lacks changes that this node has committed (up to entry {read.From}), as after a restore: {Reimport}"
            : null;
    }

    /// <summary>Records the cluster id and the term.</summary>
    public void Adopt(StoreHead head)
    {
        var state = head.Term.Value > State.Term.Value ? State with { Term = head.Term, Vote = null } : State;
        if (state != State || State.Cluster.IsNone)
        {
            State = state with { Cluster = head.Cluster };
            step.WriteHardState(State);
            NoteWrite(entries: 0);
        }
    }

    public void Append(EquatableArray<Entry> entries)
    {
        DropTail();
        foreach (var entry in entries)
        {
            Log.Append(entry);
            step.WriteAppend(entry);
        }

        NoteWrite(entries.Count);
    }

    /// <summary>Replaces the log by the store's snapshot. The copy is backlogged until that is on disk, so snapshots cannot pile up.</summary>
    public void Install(Snapshot snapshot)
    {
        DropTail();
        Log.Install(snapshot);
        step.WriteSnapshot(snapshot);
        snapshotWritten = step.Latest;
    }

    /// <summary>Replaces the start of the log by this node's own snapshot. This is no backlog, so a master keeps leading meanwhile.</summary>
    public void Compact(Snapshot snapshot)
    {
        Log.Install(snapshot);
        step.WriteSnapshot(snapshot);
    }

    public void OnPersisted(Ticket ticket)
    {
        while (unwritten.TryPeek(out var first) && first.Ticket.Value <= ticket.Value)
        {
            unwrittenEntries -= unwritten.Dequeue().Entries;
        }
    }

    private void NoteWrite(int entries)
    {
        unwritten.Enqueue((step.Latest, entries));
        unwrittenEntries += entries;
    }

    /// <summary>The store's entry differs from ours in term or time, or it skips over the index of our last entry.</summary>
    /// <remarks>The first entry after a restore skips indexes (ADR 71). If our last entry is in that gap, the store has lost it.</remarks>
    private bool Contradicts(Entry entry) =>
        (Log.TermAt(entry.Index) is { } term && term != entry.Term)
        || (Log.Find(entry.Index) is { } own && own.UnixMs != entry.UnixMs)
        || (entry.Previous.Value < Log.LastIndex.Value && entry.Index.Value > Log.LastIndex.Value);

    private void DropTail()
    {
        if (hasUnconfirmedTail)
        {
            hasUnconfirmedTail = false;
            step.WriteTruncate(Log.LastIndex.Next);
        }
    }
}
