namespace ClusterRas.Protocol;

/// <summary>A workload that was on the crashing CPU of several nodes, each time with the same signature.</summary>
/// <param name="Workload">The <see cref="Workload.Family"/>.</param>
/// <param name="Incidents">Oldest first.</param>
/// <param name="IsListed">The scheduler too had it on one of the nodes, so it is more than the name of a cgroup.</param>
internal sealed record RepeatSuspect(Workload Workload, IReadOnlyList<Incident> Incidents, int NodeCount, bool IsListed)
{
    private const int IncidentsShown = 5;

    /// <summary><c>job 7 was running in this same crash on 2 nodes (incidents 40, 52)</c>.</summary>
    public string Text =>
        $"{(Workload.Kind == Workload.Pod ? $"a pod of {Workload.Id}" : Workload.Text)} was running in this same crash on {NodeCount} nodes"
        + $" (incidents {(Incidents.Count > IncidentsShown ? "..., " : "")}{string.Join(", ", Incidents.TakeLast(IncidentsShown).Select(static one => one.Id))})";
}

/// <summary>Finds repeat suspects. Having been on the failed nodes never makes one: a large job is on most.</summary>
/// <remarks>It reads the book once, and only when asked about an incident that has a suspect. Thread-safe.</remarks>
internal sealed class RepeatSuspects(IncidentBook book)
{
    // Job numbers are used again, and a service is replaced under the same name.
    private const long GapMsMax = 7 * TimeSpan.MillisecondsPerDay;

    private readonly Lazy<Dictionary<IncidentId, RepeatSuspect>> byIncident = new(() => Index(book));

    /// <summary>Null: the incident has none.</summary>
    public RepeatSuspect? Of(Incident incident) =>
        KeyOf(incident) is null ? null : byIncident.Value.GetValueOrDefault(incident.Id);

    private static Dictionary<IncidentId, RepeatSuspect> Index(IncidentBook book)
    {
        var index = new Dictionary<IncidentId, RepeatSuspect>();
        foreach (var same in book.Incidents.Values.GroupBy(KeyOf).Where(static same => same.Key is not null))
        {
            foreach (var series in Series(same))
            {
                if (series.DistinctBy(static one => one.Victim).Count() is > 1 and var nodes)
                {
                    var suspect = new RepeatSuspect(same.Key!.Family, series, nodes, series.Exists(IsListed));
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
            if (all.Count == 0 || incident.OpenedUnixMs - all[^1][^1].OpenedUnixMs > GapMsMax)
            {
                all.Add([]);
            }

            all[^1].Add(incident);
        }

        return all;
    }

    private static bool IsListed(Incident incident) =>
        Casualties.Of(incident) is { } lost
        && RunningTask.Of(incident)?.WorkloadIn(lost) is { } running
        && lost.Listed.Contains(running);

    private static Key? KeyOf(Incident incident) =>
        incident is { Attachments.Count: > 0, IsDrill: false, Kind: not EventKind.OutOfMemory }
        && RunningTask.Of(incident)?.WorkloadIn(Casualties.Of(incident))?.Family() is { } family
        && Diagnosis.Of(incident).Signature is { Length: > 0 } signature
            ? new(family, signature)
            : null;

    private sealed record Key(Workload Family, string Signature);
}
