using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Simulator.World;

/// <summary>Holds the tables of a real ledger against the book of its node, which oracles hold against the log.</summary>
internal static class TableStory
{
    /// <summary>What an operator's query would say otherwise than <c>rasctl</c>; null: nothing.</summary>
    public static string? Difference(LedgerReader tables, IncidentBook book)
    {
        foreach (var (id, incident) in book.Incidents)
        {
            var (shown, known) = (tables.Find(id) is { } file ? Of(file) : null, Of(incident));
            if (shown != known)
            {
                return $"incident {id} is {shown?.ToString() ?? "not"} in the tables, and {known} in the book";
            }
        }

        // The tables keep more, but only of what is over.
        return tables
            .Incidents(int.MaxValue, before: null)
            .Where(row => row.IsOpen && !book.Incidents.ContainsKey(row.Id))
            .Select(row => $"incident {row.Id} is open in the tables, and not in the book")
            .FirstOrDefault();
    }

    private static Story Of(IncidentFile file)
    {
        var row = file.Incident;
        return new Story(
            (row.Victim.Value, row.Life, row.Claim),
            (row.Kind, row.IsDrill),
            (row.Verdict, row.Result),
            (row.IsOpen, row.CloseReason, row.ClosedBy, row.ClosedAt),
            // An ending that is in the log twice has two rows.
            (row.Reports, file.Releases.DistinctBy(release => (release.Report, release.Outcome)).Count())
        );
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
