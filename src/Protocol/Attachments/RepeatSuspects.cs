namespace ClusterRas.Protocol;

/// <summary>A workload that was on the crashing CPU of several nodes, each time with the same signature.</summary>
/// <param name="Workload">The <see cref="Workload.Family"/>.</param>
/// <param name="Incidents">Oldest first.</param>
/// <param name="ProvenJob">The latest run of the job, if the job lists that Slurm gave for the incidents prove that the same job, and not
/// just one with its number, ran on two of the nodes; otherwise null.</param>
public sealed record RepeatSuspect(
    Workload Workload,
    IReadOnlyList<Incident> Incidents,
    int NodeCount,
    Workload? ProvenJob
)
{
    private const int IncidentsShown = 5;

    /// <summary><c>job 7 was running in this same crash on 2 nodes (incidents 40, 52)</c>.</summary>
    public string Text =>
        $"{(Workload.Kind == Workload.Pod ? $"a pod of {Workload.Id}" : Workload.Text)} was running in this same crash on {NodeCount} nodes"
        + $" (incidents {(Incidents.Count > IncidentsShown ? "..., " : "")}{string.Join(", ", Incidents.TakeLast(IncidentsShown).Select(static one => one.Id))})";
}

/// <summary>
/// Finds workloads that were on the crashing CPU in the same crash on several nodes. Merely running on the failed nodes is not enough,
/// because a large job runs on most nodes.
/// </summary>
/// <remarks>It scans the incidents once, when first asked about one that has a workload and a signature. Thread-safe.</remarks>
public sealed class RepeatSuspects(ClusterState state)
{
    // Crashes further apart than this are separate series, because job numbers and service names are reused.
    private const long GapMsMax = 7 * TimeSpan.MillisecondsPerDay;

    // How far a requeued job's SubmitTime may be from when its node was marked as failed in Slurm. Slurm resets that time only after the
    // job's epilogs have ended, and by its own clock.
    private const long RequeueMsMax = 15 * TimeSpan.MillisecondsPerMinute;

    private readonly Lazy<Dictionary<IncidentId, RepeatSuspect>> byIncident = new(() => Index(state));

    /// <summary>Null: the incident has none.</summary>
    public RepeatSuspect? Of(Incident incident) =>
        KeyOf(incident) is null ? null : byIncident.Value.GetValueOrDefault(incident.Id);

    private static Dictionary<IncidentId, RepeatSuspect> Index(ClusterState state)
    {
        var index = new Dictionary<IncidentId, RepeatSuspect>();
        foreach (var same in state.Incidents.Values.GroupBy(KeyOf).Where(static same => same.Key is not null))
        {
            foreach (var series in Series(same))
            {
                if (series.DistinctBy(static one => one.Victim).Count() is > 1 and var nodes)
                {
                    var suspect = new RepeatSuspect(same.Key!.Family, series, nodes, ProvenJob(series));
                    series.ForEach(one => index[one.Id] = suspect);
                }
            }
        }

        return index;
    }

    private static List<List<Incident>> Series(IEnumerable<Incident> incidents)
    {
        var all = new List<List<Incident>>();
        foreach (var incident in incidents)
        {
            var series = all.FindLast(one =>
                !(incident.OpenedUnixMs - one[^1].OpenedUnixMs > GapMsMax) && MayContinue(one, incident)
            );
            if (series is null)
            {
                all.Add(series = []);
            }

            series.Add(incident);
        }

        return all;
    }

    // Slurm reuses a job number after it wraps around or loses its state. Compare Slurm's data on the two jobs, or else their users.
    private static bool MayContinue(List<Incident> series, Incident next)
    {
        if (ListedJob(next) is { } job && series.FindLast(static one => ListedJob(one) is not null) is { } listed)
        {
            return job.Continues(ListedJob(listed)!);
        }

        var task = RunningTask.Of(next)!;
        return task.WorkloadIn(null)!.Kind != Workload.Job || task.Uid == RunningTask.Of(series[^1])!.Uid;
    }

    private static Workload? ProvenJob(List<Incident> series)
    {
        var later = series[^1];
        if (ListedJob(later) is not { } job)
        {
            return null;
        }

        foreach (var earlier in series.SkipLast(1).Reverse().Where(static one => ListedJob(one) is not null))
        {
            // It is the same job only if it was already submitted at the earlier crash, or that crash requeued it.
            var submitted = ListedJob(later)!.SubmittedUnixMs;
            var markedAt = earlier
                .Attachments.Last(static one => one.Attachment.Casualties is not null)
                .Attachment.UnixMs;
            if (submitted > ListedJob(earlier)!.SubmittedUnixMs && Math.Abs(submitted - markedAt) > RequeueMsMax)
            {
                return null;
            }

            if (earlier.Victim != later.Victim)
            {
                return job;
            }

            later = earlier;
        }

        return null;
    }

    // The job that was on the crashing CPU, if Slurm's list of lost jobs has its SubmitTime.
    private static Workload? ListedJob(Incident incident) =>
        RunningTask.Of(incident)?.WorkloadIn(Casualties.Of(incident)) is { SubmittedUnixMs: > 0 } job ? job : null;

    private static Key? KeyOf(Incident incident) =>
        incident is { Attachments.Count: > 0, IsDrill: false, Kind: not EventKind.OutOfMemory }
        && RunningTask.Of(incident)?.WorkloadIn(Casualties.Of(incident))?.Family() is { } family
        && Diagnosis.Of(incident).Signature is { Length: > 0 } signature
            ? new(family, signature)
            : null;

    private sealed record Key(Workload Family, string Signature);
}
