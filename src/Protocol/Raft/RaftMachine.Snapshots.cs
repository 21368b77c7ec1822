using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Snapshots of the log: made, sent to whom the log no longer reaches, and taken.</summary>
internal sealed partial class RaftMachine
{
    // Each is held whole until it is written, and a disk may be full for days (S12).
    private const int SnapshotsUnwrittenMax = 8;
    private const int BatchesBeforeCompactionMax = 4;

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
        SendWhatIsToGo();
        log.Install(snapshot);
        step.WriteSnapshot(snapshot);
    }

    /// <summary>A link to that node has ended, and with it, perhaps, a snapshot that no link watches.</summary>
    public void NoteCutOff(NodeId node) => progress.GetValueOrDefault(node)?.DoubtSnapshot(step.Now);

    /// <summary>Who has no vote is sent only what is committed, so it always lacks the entry that fills the log, and would need a snapshot for it.</summary>
    private void SendWhatIsToGo()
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
            // As with entries: a leader that does not hear of the later term would send this for ever, and never fill us.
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
            // As if it were lost: the leader tries again, and soon once this disk has told that it writes.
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
