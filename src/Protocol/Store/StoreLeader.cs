using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One term as master on an external store: the uncommitted entries, snapshot uploads and handover.</summary>
internal sealed class StoreLeader(
    NodeId self,
    LogIndex firstIndex,
    ProtocolOptions options,
    StepContext step,
    StoreSession session,
    StoreCandidates candidates
)
{
    private readonly List<Entry> uncommitted = [];

    /// <summary>When the store last committed entries, or when the oldest waiting entry was appended if that is later.</summary>
    private Instant progressAt;
    private (NodeId Node, Instant Until)? transfer;

    /// <summary>The first and latest of a run of signals from nodes that reach more of the cluster than this master does.</summary>
    private (Instant Since, Instant Last)? outreached;

    /// <summary>The index of this term's no-op. The master is ready once it is committed.</summary>
    public LogIndex FirstIndex => firstIndex;

    public IReadOnlyList<Entry> Uncommitted => uncommitted;

    /// <summary>The newest snapshot that was stored in this term.</summary>
    public StoreSnapshot Uploaded { get; set; }

    /// <summary>An upload was started in this term. One from an earlier term is ignored, because another master may have deleted parts of
    /// it.</summary>
    public bool HasSentUpload { get; private set; }

    /// <summary>The node that is being asked to take over, by naming it in the head; null if no handover is running.</summary>
    public NodeId? Successor => transfer is var (node, until) && step.Now < until ? node : null;

    /// <summary>How long the store has been failing, or has committed none of the waiting entries.</summary>
    public TimeSpan StalledFor =>
        step.Now - Instant.Min(session.FailingSince ?? step.Now, uncommitted.Count > 0 ? progressAt : step.Now);

    /// <summary>A handover blocks proposals, so one that failed is not repeated at once.</summary>
    public bool MayRetryTransfer =>
        transfer is not var (_, until) || step.Now >= until + (options.ElectionTimeoutMax * 2);

    public void Append(Entry entry)
    {
        progressAt = uncommitted.Count == 0 ? step.Now : progressAt;
        uncommitted.Add(entry);
    }

    public void OnCommitted(int count)
    {
        uncommitted.RemoveRange(0, count);
        progressAt = step.Now;
    }

    public void OnPaused(TimeSpan pause) => progressAt = Instant.Min(progressAt + pause, step.Now);

    public bool TransferAway(NodeId? requested)
    {
        var fit = candidates
            .InOrder.Where(node => node != self && (requested ?? node) == node && candidates.Obstacle(node) is null)
            .ToList();
        if (Successor is not null || fit.Count == 0)
        {
            return false;
        }

        // Take the candidates in rotation, because the one that was tried last may have no access to the store.
        var next = fit[(fit.FindIndex(node => node == transfer?.Node) + 1) % fit.Count];
        TransferTo(next, candidates.IsReported(self) ? HandoverReason.GoingDown : HandoverReason.Requested);
        return true;
    }

    /// <summary>Reports travel on the links, so a master that is cut off from most nodes yields to the larger partition.</summary>
    public void OnSignal(StoreSignal signal)
    {
        if (signal.Node == self || !candidates.IsOutreachedBy(signal))
        {
            return;
        }

        // The two sides notice a partition at different times. Hand over only if the signals continue for a whole heartbeat timeout.
        // After a gap of three timeouts, that wait starts again.
        var since = outreached is var (first, last) && step.Now - last <= options.SilentAfter * 3 ? first : step.Now;
        outreached = (since, step.Now);
        if (step.Now - since >= options.SilentAfter && MayRetryTransfer)
        {
            TransferTo(signal.Node, HandoverReason.CutOff);
        }
    }

    /// <summary>Writes what the store still lacks. A retry expects the same head as the failed attempt, so at most one of them is
    /// applied.</summary>
    public void Flush(StoreHead head, Snapshot? snapshot, string topology)
    {
        var stored = Uploaded.LastIndex.Value > head.Snapshot.LastIndex.Value ? Uploaded : head.Snapshot;

        // Start no upload until the head names the last one, because the swap that names a snapshot deletes all others.
        var needsUpload = stored == head.Snapshot && snapshot?.LastIndex.Value > stored.LastIndex.Value;
        if (session.ShouldSend(StoreOperation.Upload, needsUpload))
        {
            HasSentUpload = true;
            session.Send(new StoreRequest.Upload(snapshot!));
        }

        // Only one transaction is in flight, so its size bounds the throughput.
        var count = Math.Min(uncommitted.Count, 2 * options.EntriesPerAppendMax);

        // The successor campaigns as soon as the head names it, which would discard our uncommitted entries. Commit those first.
        var successor = count == 0 ? Successor : null;
        var differs = count > 0 || (successor, stored, topology) != (head.Successor, head.Snapshot, head.Topology);
        if (session.ShouldSend(StoreOperation.Swap, differs))
        {
            var next = head with
            {
                Serial = head.Serial + 1,
                LastIndex = count > 0 ? uncommitted[count - 1].Index : head.LastIndex,
                Successor = successor,
                Snapshot = stored,
                Topology = topology,
            };
            session.Send(new StoreRequest.Swap(head, next, [.. uncommitted.Take(count)]));
        }
    }

    private void TransferTo(NodeId node, HandoverReason reason)
    {
        transfer = (node, step.Now + options.ElectionTimeoutMin);
        step.Note(new DiagnosticEvent.HandingOver(node, reason));
    }
}
