namespace ClusterRas.Protocol;

/// <summary>Replaces the committed log by a snapshot that is built in a job, and then drops from the book what the snapshot lacks.</summary>
/// <param name="drop">Removes closed incidents from the books.</param>
internal sealed class LogCompactor(
    SnapshotSchedule schedule,
    ProtocolOptions options,
    ILogReplica log,
    ClusterState state,
    Outlet outlet,
    Action<IEnumerable<IncidentId>> drop
)
{
    internal const int DropsPerStep = 512;

    private readonly Queue<IncidentId[]> drops = new();
    private Job<(Snapshot Snapshot, IncidentId[] Dropped)>? building;
    private bool isSuperseded;

    public Instant NextWake => drops.Count > 0 ? outlet.Now : Instant.Never;

    public void OnCommitted(EquatableArray<Entry> entries)
    {
        if (entries.Any(static entry => entry.Payload is EntryPayload.Opened))
        {
            schedule.NoteIncident(outlet.Now);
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
        if (building is { } job && !isSuperseded)
        {
            log.Compact(job.Result.Snapshot);
            foreach (var part in job.Result.Dropped.Chunk(DropsPerStep))
            {
                drops.Enqueue(part);
            }
        }

        (building, isSuperseded) = (null, false);
        Continue();
    }

    public void Wake()
    {
        if (drops.Count > 0)
        {
            Continue();
        }
    }

    /// <param name="entries">All that made the book.</param>
    private static (Snapshot, IncidentId[]) Build(IncidentBook book, IEnumerable<Entry> entries, int closedMax)
    {
        var (kept, retained) = book.Retain(RetentionRule.Limit(book, closedMax));
        var keptIds = kept.Incidents.Keys.ToHashSet();
        var needed = entries.Where(entry =>
            (IncidentBook.IncidentOf(entry) is { } id && keptIds.Contains(id)) || retained.Contains(entry.Index)
        );
        var last = entries.Last();
        return (
            new Snapshot(last.Index, last.Term, [.. needed]),
            [.. book.Incidents.Keys.Where(id => !keptIds.Contains(id))]
        );
    }

    private void Continue()
    {
        if (drops.TryDequeue(out var part))
        {
            drop(part);
        }

        if (drops.Count == 0)
        {
            state.Committed = state.Committed.WithoutUnusedRecords();
            StartIfDue();
        }
    }

    private void StartIfDue()
    {
        var book = state.Committed;
        if (
            building is null
            && drops.Count == 0
            && log.CommittedInMemory > schedule.EntriesMax(book.Agents.Active.Count, outlet.Now)
        )
        {
            var (entries, closedMax) = (log.EntriesUpTo(log.CommitIndex), options.ClosedIncidentsMax);
            building = new(JobKind.BuildSnapshot, outlet, () => Build(book, entries, closedMax));
        }
    }
}
