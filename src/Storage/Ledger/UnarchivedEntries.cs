using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Table unarchived: committed entries that a snapshot replaced before the archive had them. It is created on first need.</summary>
internal static class UnarchivedEntries
{
    internal const string Columns = "log_index, term, payload";

    internal static void Create(SqliteConnection connection) =>
        connection.Execute(
            "CREATE TABLE IF NOT EXISTS unarchived(log_index INTEGER PRIMARY KEY, term INTEGER NOT NULL, payload BLOB NOT NULL)"
        );

    /// <summary>Drops what the archive has, and copies what it lacks from table entries, inside the caller's transaction.</summary>
    /// <param name="archived">The archive's last entry.</param>
    /// <param name="committed">The last entry to copy.</param>
    /// <param name="rowsMax">Beyond it the newest are left out. The archive then finds a gap, and copies from a peer.</param>
    internal static void Keep(SqliteConnection connection, long archived, long committed, int rowsMax)
    {
        if (committed <= archived && !connection.HasTable("unarchived"))
        {
            return;
        }

        Create(connection);
        connection.Statement("DELETE FROM unarchived WHERE log_index <= ?1").Bind(1, archived).Run();
        var room = Math.Max(0, rowsMax - (connection.Number("SELECT count(*) FROM unarchived") ?? 0));
        connection
            .Statement(
                $"INSERT OR REPLACE INTO unarchived SELECT {Columns} FROM entries "
                    + "WHERE log_index > ?1 AND log_index <= ?2 ORDER BY log_index LIMIT ?3"
            )
            .Bind(1, archived)
            .Bind(2, committed)
            .Bind(3, room)
            .Run();
    }
}
