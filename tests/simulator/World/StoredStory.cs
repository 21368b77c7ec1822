using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Holds the incidents in a node's files against its book, which oracles hold against the log.</summary>
internal static class StoredStory
{
    /// <summary>What differs; null: nothing.</summary>
    public static string? Difference(IncidentBook stored, IncidentBook book)
    {
        foreach (var (id, incident) in book.Incidents)
        {
            var (shown, known) = (stored.Incidents.GetValueOrDefault(id) is { } file ? Of(file) : null, Of(incident));
            if (shown != known)
            {
                return $"incident {id} is {shown?.ToString() ?? "not"} on disk, and {known} in the book";
            }
        }

        // The disk keeps more, but only of what is over.
        return stored
            .Incidents.Values.Where(row => row.IsOpen && !book.Incidents.ContainsKey(row.Id))
            .Select(row => $"incident {row.Id} is open on disk, and not in the book")
            .FirstOrDefault();
    }

    private static Story Of(Incident incident) =>
        new(
            (incident.Victim.Value, incident.Life, incident.Claim),
            (incident.Kind, incident.IsDrill),
            (incident.Verdict, incident.Result),
            (incident.IsOpen, $"{incident.Closed}", incident.ClosedBy, incident.ClosedAt),
            (incident.Reports.Count, incident.Releases.Count)
        );

    private sealed record Story(
        (int Victim, Life Life, int Claim) About,
        (EventKind Kind, bool IsDrill) Said,
        (Verdict Verdict, ulong Result) Answer,
        (bool IsOpen, string Reason, string By, LogIndex? At) End,
        (long Reports, int Releases) Counts
    );
}
