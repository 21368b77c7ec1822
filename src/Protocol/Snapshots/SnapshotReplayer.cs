namespace ClusterRas.Protocol;

/// <summary>Holds back another node's large snapshot until a job has replayed it. To the log, it merely arrives later.</summary>
internal sealed class SnapshotReplayer(ProtocolOptions options, IReplicatedLog log, Outlet outlet)
{
    private const int EntriesInOneStepMax = 4096;

    private (Snapshot Snapshot, Action Deliver, Job<IncidentBook> Book)? replaying;
    private (Snapshot? Snapshot, Action Deliver)? next;

    /// <summary>Delivers an input once its snapshot, and the one before it, is replayed. Only the newest input waits for its turn.</summary>
    /// <param name="snapshot">Null: it has none to replay.</param>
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
            var now = outlet.Now;
            replaying = (snapshot, deliver, new(JobKind.ReplaySnapshot, outlet, () => Replay(snapshot, now)));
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

    /// <summary>The state that a snapshot being delivered stands for.</summary>
    public IncidentBook BookOf(Snapshot snapshot) =>
        replaying is var (replayed, _, book) && ReferenceEquals(replayed, snapshot)
            ? book.Result
            : Replay(snapshot, outlet.Now);

    private static IncidentBook Replay(Snapshot snapshot, Instant now) =>
        snapshot.Entries.Aggregate(IncidentBook.Empty, (book, entry) => book.Apply(entry, now));
}
