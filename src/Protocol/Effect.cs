using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>When and in which term the core decided on an externally visible action. If the action is too old by the time it would be
/// carried out, as after a pause of the process, the I/O layer hands it back by <see cref="Input.Returned"/>.</summary>
public readonly record struct Decision(Term Term, Instant At);

/// <summary>What the core asks the I/O layer to do. The effects for one link, and those for the ledger, are carried out in order.</summary>
public closed record Effect
{
    /// <summary>Send a frame, which may be lost. Its instants mean nothing on another machine, so the transport turns them into durations
    /// when it encodes the frame.</summary>
    public sealed record Send(LinkId Link, Frame Frame) : Effect;

    /// <summary>Dial a second connection on this link at once, beside the one that may be dead.</summary>
    public sealed record Relink(LinkId Link) : Effect;

    /// <summary>Close this link's connections: the peer was refused.</summary>
    public sealed record CloseLink(LinkId Link, string Reason) : Effect;

    /// <summary>The topology has changed, or a removed node was disconnected. The transport must keep exactly these links.</summary>
    /// <param name="Links">Sorted. A link to a node that is being removed keeps its previous address.</param>
    public sealed record TopologyTaken(
        Topology Topology,
        long Version,
        EquatableArray<FormerNode> Former,
        EquatableArray<LinkId> Links
    ) : Effect;

    /// <summary>Write to disk and fsync, after all earlier ones; answered by <see cref="Input.Persisted"/>.</summary>
    public sealed record Persist(Ticket Ticket, DiskWrite Write) : Effect
    {
        /// <summary>A follower's reply, which the I/O layer may send as soon as the write is on disk, without waiting for another step.</summary>
        /// <remarks>It must queue <see cref="Input.Persisted"/> first. Otherwise the next beat could overtake that input, and the reply to
        /// the beat would report fewer entries than this one, like a disk that was rolled back (B5).</remarks>
        public Send? Reply { get; init; }
    }

    /// <summary>Send to the external store (etcd); answered by <see cref="Input.FromStore"/>.</summary>
    public sealed record ToStore(StoreRequest Request) : Effect;

    /// <summary>Call <paramref name="Run"/> on another thread; answered by <see cref="Input.JobDone"/>, also if it throws.</summary>
    public sealed record RunJob(JobKind Kind, Action Run) : Effect;

    /// <summary>These entries are committed; the ledger notes it, and all watchers may show them.</summary>
    public sealed record Committed(EquatableArray<Entry> Entries, LogIndex CommitIndex) : Effect;

    /// <summary>The state was replaced by a snapshot. Readers of the committed entries, such as the archive, must continue from
    /// it.</summary>
    public sealed record Restored(Snapshot Snapshot) : Effect;

    /// <summary>Ack a report, which releases the kernel or the API caller that waits for it.</summary>
    /// <param name="Device">Null if the report came from an API caller.</param>
    public sealed record Release(
        ReportId Report,
        DeviceRef? Device,
        IncidentId? Incident,
        Verdict Verdict,
        ulong Result,
        Decision Decision
    ) : Effect;

    /// <summary>The report's window has ended without an answer; tell a waiting caller. The report is still delivered.</summary>
    public sealed record WindowOver(ReportId Report) : Effect;

    /// <summary>The cluster has recorded a report that needs no ack, or no longer does; tell the caller if it is still there.</summary>
    /// <param name="IsLate">The report had a window, which had already ended.</param>
    public sealed record Delivered(ReportId Report, IncidentId? Incident, Verdict Verdict, ulong Result, bool IsLate)
        : Effect;

    /// <summary>Start a handler that is connected here.</summary>
    public sealed record StartHandler(HandlerCall Call, Decision Decision) : Effect;

    /// <summary>Log the alarm. The master does this once per incident, after the commit.</summary>
    public sealed record Alarm(IncidentId Incident, NodeId Victim, EventKind Kind, Decision Decision) : Effect;

    /// <summary>A request has ended, and has succeeded if the refusal is empty. For a proposal, success means committed. Other requests
    /// ask for a bootstrap, a recovery or a proof of death.</summary>
    public sealed record Granted(ulong Nonce, string Refusal, RefusalCode Code = RefusalCode.Final) : Effect;

    /// <summary>An event for logs, metrics and tests. The protocol does not depend on it.</summary>
    public sealed record Note(DiagnosticEvent Diagnostic) : Effect;
}

/// <summary>One atomic write. A null or empty part changes nothing.</summary>
/// <param name="HardState">Term and vote.</param>
/// <param name="TruncateFrom">Drop log entries from here on, before appending.</param>
/// <param name="Append">Entries to append, in order.</param>
/// <param name="Snapshot">Replaces the log up to the snapshot's last index. It is written before <paramref name="Append"/> if it ends
/// before the first appended entry, as one from the master does, and otherwise afterwards.</param>
/// <param name="OutboxPut">Reports to keep until a master has answered them.</param>
/// <param name="OutboxDrop">Reports that no longer need to be kept.</param>
public sealed record DiskWrite(
    HardState? HardState,
    LogIndex? TruncateFrom,
    EquatableArray<Entry> Append,
    Snapshot? Snapshot,
    EquatableArray<StoredReport> OutboxPut,
    EquatableArray<ReportId> OutboxDrop
)
{
    /// <summary>Changes nothing.</summary>
    public static readonly DiskWrite Nothing = new(null, null, [], null, [], []);
}

/// <summary>Raft's persistent state beside the log, with the cluster that this disk belongs to.</summary>
/// <param name="Vote">The voter chosen in this term; null: none.</param>
public sealed record HardState(ClusterId Cluster, Term Term, Voter? Vote)
{
    /// <summary>In <see cref="RetiredBy"/>: this disk has committed entries that the master lacks. No recovery has this number.</summary>
    public const int Diverged = int.MaxValue;

    /// <summary>The recovery that excluded this disk, or <see cref="Diverged"/>. It no longer votes or takes entries. 0: it takes part.</summary>
    public long RetiredBy { get; init; }
}

/// <summary>A report in the outbox. Its times are valid only in this boot; after the witness has rebooted, the window counts as
/// over.</summary>
public sealed record StoredReport(Report Report, DeviceRef? Device);

/// <summary>The state that is read from the disk at startup.</summary>
/// <param name="CommitIndex">A lower bound, because the commit index is saved after the fact.</param>
public sealed record StoredState(
    DiskId Disk,
    HardState HardState,
    Snapshot? Snapshot,
    EquatableArray<Entry> Entries,
    EquatableArray<StoredReport> Outbox,
    LogIndex CommitIndex
)
{
    public static StoredState Empty(DiskId disk) =>
        new(disk, new HardState(default, default, null), null, [], [], default);
}
