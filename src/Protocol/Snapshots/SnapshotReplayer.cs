namespace ClusterRas.Protocol;

/// <summary>Holds back another node's large snapshot until a job has replayed it, that is, applied its entries to an empty state. To the
/// log, the snapshot merely arrives later.</summary>
internal sealed class SnapshotReplayer(ProtocolOptions options, IReplicatedLog log, StepContext step)
{
    // Replaying more entries than this in one step would delay heartbeats. A lower LogEntriesMax lowers this limit too, so that tests
    // with short logs also use the job.
    private const int EntriesInOneStepMax = 4096;

    private (Snapshot Snapshot, Action Deliver, Job<ClusterState> State)? replaying;
    private (Snapshot? Snapshot, Action Deliver)? next;

    /// <summary>Delivers an input once its snapshot, and the one before it, is replayed.</summary>
    /// <remarks>During a replay one input can wait, and a newer one replaces it. To Raft that is a lost message, which the master resends.
    /// With etcd only the end of the current read can arrive, because no other read starts before it is delivered.</remarks>
    /// <param name="snapshot">Null: the input has no snapshot to replay.</param>
    public void Admit(Snapshot? snapshot, Action deliver)
    {
        if (replaying is not null)
        {
            next = (snapshot, deliver);
        }
        else if (
            snapshot?.Entries.Count > Math.Min(EntriesInOneStepMax, options.LogEntriesMax)
            && snapshot.LastIndex.Value > log.CommitIndex.Value
        )
        {
            var now = step.Now;
            replaying = (snapshot, deliver, new(JobKind.ReplaySnapshot, step, () => Replay(snapshot, now)));
        }
        else
        {
            deliver();
        }
    }

    public void OnReplayed()
    {
        replaying?.Deliver();
        var waiting = next;
        (replaying, next) = (null, null);
        if (waiting is var (snapshot, deliver))
        {
            Admit(snapshot, deliver);
        }
    }

    /// <summary>The state that a snapshot replays to, taken from the job if one has computed it.</summary>
    public ClusterState StateOf(Snapshot snapshot) =>
        replaying is var (replayed, _, state) && ReferenceEquals(replayed, snapshot)
            ? state.Result
            : Replay(snapshot, step.Now);

    private static ClusterState Replay(Snapshot snapshot, Instant now) =>
        snapshot.Entries.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, now));
}
