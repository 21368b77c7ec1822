using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Compacts the log, sends snapshots to followers that are behind its start, and installs received ones.</summary>
internal sealed partial class RaftMachine
{
    // Each snapshot stays in memory until it is written, and a disk may be full for days (S12).
    private const int SnapshotsUnwrittenMax = 8;
    private const int BatchesBeforeCompactionMax = 4;

    /// <summary>A compaction waits for a lagging peer only if that peer has replied within this time.</summary>
    private static readonly TimeSpan BusyPeerAnswersWithin = TimeSpan.FromSeconds(5);

    private readonly Queue<Ticket> snapshotsUnwritten = new();

    /// <summary>Entries in memory that a snapshot could replace.</summary>
    public int CommittedInMemory => log.CountBetween(log.SnapshotIndex, CommitIndex);

    public bool IsAwaited(LogIndex last) =>
        IsLeader
        && progress.Values.Any(peer =>
            peer.Match.CompareTo(last) < 0
            && peer.Next.CompareTo(log.SnapshotIndex) > 0
            && peer.IsAnswering(step.Now, BusyPeerAnswersWithin)
        );

    public void Compact(Snapshot snapshot)
    {
        FlushToNonVoters();
        log.Install(snapshot);
        step.WriteSnapshot(snapshot);
    }

    /// <summary>A link to the node has closed, and a snapshot may have been lost with it. Links do not track the delivery of large
    /// snapshots.</summary>
    public void NoteCutOff(NodeId node) => progress.GetValueOrDefault(node)?.DoubtSnapshot(step.Now);

    /// <summary>Sends non-voters the entries that are about to be compacted.</summary>
    /// <remarks>They get only committed entries, so they always lack the one whose commit triggered the compaction, and would need a
    /// snapshot for it.</remarks>
    private void FlushToNonVoters()
    {
        if (!IsLeader)
        {
            return;
        }

        foreach (var (node, peer) in progress)
        {
            for (var batch = 0; batch < BatchesBeforeCompactionMax && !IsVoterNode(node) && KeepsUp(peer); batch++)
            {
                SendAppend(node, peer);
            }
        }
    }

    /// <summary>The peer lacks committed entries that are still in the log, and is answering and accepting requests.</summary>
    private bool KeepsUp(Progress peer) =>
        peer.Next.CompareTo(log.SnapshotIndex) > 0
        && peer.Next.CompareTo(CommitIndex) <= 0
        && peer.Refused is null
        && IsAnswering(peer);

    private void SendSnapshot(NodeId to, Progress peer)
    {
        peer.NoteSnapshot(probe + 1, step.Now, log.Snapshot!);
        Say(to, new Message.InstallSnapshot(term, disk, log.Snapshot!, ++probe));
    }

    private void OnInstallSnapshot(NodeId from, Message.InstallSnapshot install)
    {
        if (install.Term.CompareTo(term) < 0)
        {
            // Reply with our term. Otherwise the stale leader would resend this snapshot for ever.
            Say(from, new Message.AppendEntriesReply(term, disk, false, log.LastIndex, 0));
            return;
        }

        if (!FollowLeader(from, install.Term))
        {
            return;
        }

        while (snapshotsUnwritten.TryPeek(out var oldest) && oldest.CompareTo(step.Persisted) <= 0)
        {
            snapshotsUnwritten.Dequeue();
        }

        if (snapshotsUnwritten.Count == SnapshotsUnwrittenMax)
        {
            // Drop it. The leader will resend it, and sooner once this node reports that its disk is writing again.
            return;
        }

        var snapshot = install.Snapshot;
        if (HasDiverged(snapshot.Entries, snapshot.LastIndex, snapshot.LastTerm, unixMs: null))
        {
            return;
        }

        lastProbeSeen = install.Probe;
        if (snapshot.LastIndex.CompareTo(CommitIndex) > 0)
        {
            // The snapshot replaces a log that is shorter or conflicts with it, so nothing counts as durable until it is written.
            if (log.TermAt(snapshot.LastIndex) != snapshot.LastTerm)
            {
                step.WriteTruncate(snapshot.LastIndex.Next);
                durableIndex = default;
                appendsInFlight.Clear();
            }

            log.Install(snapshot);
            CommitIndex = snapshot.LastIndex;
            step.WriteSnapshot(snapshot);
            snapshotsUnwritten.Enqueue(step.Latest);
            appendsInFlight.Enqueue((step.Latest, snapshot.LastIndex));
            listener.OnRestored(snapshot);
        }

        verifiedIndex = LogIndex.Max(verifiedIndex, snapshot.LastIndex);
        TellDurable(from, install.Probe);
    }
}
