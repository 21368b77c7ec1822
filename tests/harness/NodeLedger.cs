using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Harness;

/// <summary>The ledger of one node, from outside.</summary>
/// <param name="Name">The node's.</param>
/// <param name="DataPath">Its data folder, where we see it.</param>
public sealed record NodeLedger(string Name, string DataPath)
{
    /// <summary>The incidents of its committed log, and from the archive those that a snapshot has dropped. Oldest first.</summary>
    public IReadOnlyList<Incident> Read()
    {
        using var ledger = SqliteConnection.OpenForReading(new LedgerFiles(DataPath).Database, TimeSpan.FromSeconds(5));
        ledger.Execute("BEGIN");
        var logged = Replay(ledger).Incidents;
        if (
            ledger.Number("SELECT last_index FROM snapshot") is not { } last
            || !File.Exists(ArchiveFile.PathIn(DataPath))
        )
        {
            return [.. logged.Values];
        }

        using var archive = new ArchiveReader(DataPath);
        var dropped = archive
            .Select(new() { Before = last + 1 })
            .Where(id => !logged.ContainsKey(new(new(id))))
            .Select(id => archive.Find(id)!.Incident);
        return [.. logged.Values.Concat(dropped).OrderBy(incident => incident.Id)];
    }

    private static ClusterState Replay(SqliteConnection ledger)
    {
        var rows = ledger.Statement(
            "SELECT log_index, term, payload FROM snapshot_entries UNION ALL "
                + "SELECT log_index, term, payload FROM entries WHERE log_index <= (SELECT shown_index FROM meta) ORDER BY 1"
        );
        var state = ClusterState.Empty;
        while (rows.Step())
        {
            state = state.Apply(LedgerCodec.Read(new(rows.Long(0)), new(rows.Long(1)), rows.Blob(2)), Instant.Zero);
        }

        return state;
    }
}
