using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Holds the incidents in a node's archive against its book, which oracles hold against the log.</summary>
internal static class ArchiveMatchesState
{
    /// <summary>What differs; null: nothing.</summary>
    public static string? Difference(IReadOnlyDictionary<IncidentId, Incident> stored, ClusterState state)
    {
        foreach (var (id, incident) in state.Incidents)
        {
            var (shown, known) = (stored.GetValueOrDefault(id) is { } file ? Of(file) : null, Of(incident));
            if (shown != known)
            {
                return $"incident {id} is {shown?.ToString() ?? "not"} in the archive, and {known} in the book";
            }
        }

        // The archive keeps more, but only of what is over.
        return stored
            .Values.Where(row => row.IsOpen && !state.Incidents.ContainsKey(row.Id))
            .Select(row => $"incident {row.Id} is open in the archive, and not in the book")
            .FirstOrDefault();
    }

    private static Story Of(Incident incident) =>
        new(
            (incident.Victim.Value, incident.Boot, incident.SurvivedIncidents),
            (incident.Kind, incident.IsDrill),
            (incident.Verdict, incident.Result),
            (incident.IsOpen, $"{incident.Closed}", incident.ClosedBy, incident.ClosedAt),
            (incident.Reports.Count, incident.Releases.Count)
        );

    private sealed record Story(
        (int Victim, BootIdentity Boot, int Claim) About,
        (EventKind Kind, bool IsDrill) Reported,
        (Verdict Verdict, ulong Result) Answer,
        (bool IsOpen, string Reason, string By, LogIndex? At) End,
        (long Reports, int Releases) Counts
    );
}
