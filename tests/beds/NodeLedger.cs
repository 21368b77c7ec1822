using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Beds;

/// <summary>The ledger of one node, from outside.</summary>
/// <param name="Name">The node's.</param>
/// <param name="DataPath">Its data folder, where we see it.</param>
public sealed record NodeLedger(string Name, string DataPath)
{
    /// <summary>The incidents of its snapshot and committed entries, oldest first.</summary>
    public IReadOnlyList<Incident> Read()
    {
        using var ledger = SqliteConnection.OpenForReading(new LedgerFiles(DataPath).Database, TimeSpan.FromSeconds(5));
        var rows = ledger.Statement(
            "SELECT log_index, term, payload FROM snapshot_entries UNION ALL "
                + "SELECT log_index, term, payload FROM entries WHERE log_index <= (SELECT shown_index FROM meta) ORDER BY 1"
        );
        var book = IncidentBook.Empty;
        while (rows.Step())
        {
            book = book.Apply(LedgerCodec.Read(new(rows.Long(0)), new(rows.Long(1)), rows.Blob(2)), Instant.Zero);
        }

        return [.. book.Incidents.Values];
    }
}
