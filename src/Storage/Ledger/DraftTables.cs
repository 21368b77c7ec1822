using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Lets a table be replaced in many small transactions: its draft is filled, takes its place, and the old rows are deleted.</summary>
/// <remarks>No reader looks at a draft or an old table, so a crash may leave them in any state. Every call runs inside the caller's
/// transaction.</remarks>
internal sealed class DraftTables(SqliteConnection connection)
{
    private static readonly string[] Leftovers =
    [
        .. from table in (string[])["snapshot_entries", "entries", "unarchived"]
        from name in (string[])[DraftOf(table), OldOf(table)]
        select name,
    ];

    /// <summary>There is a draft or an old table.</summary>
    internal bool HasLeftovers => Leftovers.Any(connection.HasTable);

    internal static string DraftOf(string table) => $"draft_{table}";

    /// <summary>Removes the drafts and old tables from a scratch copy of a ledger.</summary>
    internal static void RemoveFrom(string path)
    {
        using var database = SqliteConnection.Open(path, create: false, LedgerWriter.BusyTimeout);
        if (new DraftTables(database).HasLeftovers)
        {
            database.Execute("PRAGMA journal_mode=OFF; PRAGMA synchronous=OFF; PRAGMA secure_delete=OFF");
            database.Execute(
                string.Concat(Leftovers.Select(static name => $"DROP TABLE IF EXISTS {name};")) + "VACUUM"
            );
        }
    }

    /// <summary>Creates an empty draft with the table's columns.</summary>
    internal void Create(string table)
    {
        var definition = connection.Text(
            $"SELECT substr(sql, instr(sql, '(')) FROM sqlite_schema WHERE name = '{table}'"
        );
        connection.Execute($"CREATE TABLE {DraftOf(table)}{definition}");
    }

    /// <summary>The index of the draft's last row; 0: it is empty.</summary>
    internal long LastIndex(string table) => connection.Number($"SELECT max(log_index) FROM {DraftOf(table)}") ?? 0;

    /// <summary>Continues a draft with the rows of <paramref name="source"/> after one index and up to another.</summary>
    /// <returns>How many rows it copied.</returns>
    internal long Copy(string table, string source, string columns, long after, long upTo, long rowsMax)
    {
        var from = Math.Max(after, LastIndex(table));
        connection
            .Statement(
                $"INSERT INTO {DraftOf(table)} SELECT {columns} FROM {source} "
                    + "WHERE log_index > ?1 AND log_index <= ?2 ORDER BY log_index LIMIT ?3"
            )
            .Bind(1, from)
            .Bind(2, upTo)
            .Bind(3, rowsMax)
            .Run();
        return Changes();
    }

    /// <summary>Drops the draft's rows from an index on, if there is a draft.</summary>
    internal void Truncate(string table, long from)
    {
        if (connection.HasTable(DraftOf(table)))
        {
            connection.Statement($"DELETE FROM {DraftOf(table)} WHERE log_index >= ?1").Bind(1, from).Run();
        }
    }

    /// <summary>Puts the draft in the table's place. This takes the same time for any number of rows.</summary>
    /// <remarks>Without legacy_alter_table, SQLite would point an operator's view at the old table.</remarks>
    internal void Swap(string table) =>
        connection.Execute(
            $"PRAGMA legacy_alter_table=ON; ALTER TABLE {table} RENAME TO {OldOf(table)}; "
                + $"ALTER TABLE {DraftOf(table)} RENAME TO {table}; PRAGMA legacy_alter_table=OFF"
        );

    /// <summary>Deletes rows of the drafts and old tables, and drops those that are then empty.</summary>
    /// <returns>True: more is left.</returns>
    internal bool DeleteLeftovers(long rowsMax)
    {
        foreach (var table in Leftovers.Where(connection.HasTable))
        {
            connection
                .Statement($"DELETE FROM {table} WHERE log_index IN (SELECT log_index FROM {table} LIMIT ?1)")
                .Bind(1, rowsMax)
                .Run();
            rowsMax -= Changes();
            if (rowsMax == 0)
            {
                return true;
            }

            connection.Execute($"DROP TABLE {table}");
        }

        return false;
    }

    private static string OldOf(string table) => $"old_{table}";

    private long Changes() => connection.Number("SELECT changes()") ?? 0;
}
