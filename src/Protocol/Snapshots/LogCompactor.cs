namespace ClusterRas.Protocol;

/// <summary>Replaces the committed log with a snapshot that a background job builds. It then drops the incidents that the snapshot left out
/// from the cluster state, a few hundred per step.</summary>
/// <param name="drop">Removes closed incidents from every version of the cluster state.</param>
internal sealed class LogCompactor(
    SnapshotSchedule schedule,
    ProtocolOptions options,
    ILogReplica log,
    StateVersions states,
    StepContext step,
    Action<IEnumerable<IncidentId>> drop
)
{
    internal const int DropsPerStep = 512;

    // A snapshot with more entries than this replaces the log only after lagging peers have caught up, or after AwaitPeersFor. Otherwise
    // such a peer would need the snapshot, which takes far longer to send than the entries that it lacks.
    private const int SmallEntriesMax = 4096;
    private static readonly TimeSpan AwaitPeersFor = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckPeersEvery = TimeSpan.FromMilliseconds(250);

    private readonly Queue<IncidentId[]> drops = new();
    private Job<(Snapshot Snapshot, IncidentId[] Dropped)>? building;

    /// <summary>Another node's snapshot arrived during the job, so its result is discarded.</summary>
    private bool isSuperseded;
    private Instant builtAt;
    private Instant checkPeersAt = Instant.Never;

    public Instant NextWake => drops.Count > 0 ? step.Now : checkPeersAt;

    public void OnCommitted(EquatableArray<Entry> entries)
    {
        if (entries.Any(static entry => entry.Payload is EntryPayload.Opened))
        {
            schedule.NoteIncident(step.Now);
        }

        StartIfDue();
    }

    /// <summary>Another node's snapshot has replaced the log and the state, so the snapshot being built is obsolete.</summary>
    public void OnRestored()
    {
        drops.Clear();
        isSuperseded = building is not null;
    }

    public void OnBuilt()
    {
        builtAt = step.Now;
        Install();
    }

    public void Wake()
    {
        if (drops.Count > 0)
        {
            Continue();
        }
        else if (step.Now >= checkPeersAt)
        {
            Install();
        }
    }

    private void Install()
    {
        checkPeersAt = Instant.Never;
        if (building is { } job && !isSuperseded)
        {
            var (snapshot, dropped) = job.Result;
            if (
                snapshot.Entries.Count > SmallEntriesMax
                && step.Now - builtAt < AwaitPeersFor
                && log.IsAwaited(snapshot.LastIndex)
            )
            {
                checkPeersAt = step.Now + CheckPeersEvery;
                return;
            }

            log.Compact(snapshot);
            foreach (var part in dropped.Chunk(DropsPerStep))
            {
                drops.Enqueue(part);
            }
        }

        (building, isSuperseded) = (null, false);
        Continue();
    }

    private void Continue()
    {
        if (drops.TryDequeue(out var part))
        {
            drop(part);
        }

        if (drops.Count == 0)
        {
            states.Committed = states.Committed.WithoutUnusedRecords();
            StartIfDue();
        }
    }

    private void StartIfDue()
    {
        var state = states.Committed;
        if (
            building is null
            && drops.Count == 0
            && log.CommittedInMemory > schedule.EntriesMax(state.Agents.Active.Count, step.Now)
        )
        {
            var (entries, closedMax) = (log.EntriesUpTo(log.CommitIndex), options.ClosedIncidentsMax);
            building = new(JobKind.BuildSnapshot, step, () =>
                SnapshotContent.Of(state, entries, RetentionRule.Limit(state, closedMax))
            );
        }
    }
}
