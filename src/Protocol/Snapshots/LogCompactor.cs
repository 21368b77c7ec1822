namespace ClusterRas.Protocol;

/// <summary>Replaces the committed log by a snapshot that is built in a job, and then drops from the book what the snapshot lacks.</summary>
/// <param name="drop">Removes closed incidents from the books.</param>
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

    // Sending a larger snapshot to a busy peer takes far longer than sending the entries that it lacks.
    private const int SmallEntriesMax = 4096;
    private static readonly TimeSpan AwaitPeersFor = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckPeersEvery = TimeSpan.FromMilliseconds(250);

    private readonly Queue<IncidentId[]> drops = new();
    private Job<(Snapshot Snapshot, IncidentId[] Dropped)>? building;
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

    /// <summary>Another node's snapshot has replaced the log and the book.</summary>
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

    /// <param name="entries">All that made the book.</param>
    private static (Snapshot, IncidentId[]) Build(ClusterState state, IEnumerable<Entry> entries, int closedMax)
    {
        var (kept, retained) = state.Retain(RetentionRule.Limit(state, closedMax));
        var keptIds = kept.Incidents.Keys.ToHashSet();
        var needed = entries.Where(entry =>
            (ClusterState.IncidentOf(entry) is { } id && keptIds.Contains(id)) || retained.Contains(entry.Index)
        );
        var last = entries.Last();
        return (
            new Snapshot(last.Index, last.Term, [.. needed]),
            [.. state.Incidents.Keys.Where(id => !keptIds.Contains(id))]
        );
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
            building = new(JobKind.BuildSnapshot, step, () => Build(state, entries, closedMax));
        }
    }
}
