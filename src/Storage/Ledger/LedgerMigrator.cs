using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Checks a database, first migrating it to the current schema if it is older.</summary>
/// <param name="migrations">See <see cref="LedgerSchema.Migrations"/>.</param>
internal sealed class LedgerMigrator(SqliteConnection connection, IReadOnlyList<string> migrations)
{
    private readonly int current = LedgerSchema.BaseVersion + migrations.Count;

    /// <summary>A line for the log; null if nothing was migrated.</summary>
    internal string? Note { get; private set; }

    /// <summary>After an exception the caller must close the connection, which rolls the migration back.</summary>
    /// <param name="mark">Null for a backup, which has none.</param>
    /// <exception cref="LedgerException">The schema is not supported, or the migration failed.</exception>
    internal LedgerFinding Run(HighWaterMark? mark, bool readOnly = false)
    {
        if (connection.Number("SELECT count(*) FROM sqlite_schema WHERE name = 'meta'") is not > 0)
        {
            return new LedgerFinding.Untrusted("the database is not a ClusterRas ledger");
        }

        if (connection.Number("SELECT schema_version FROM meta") is not { } version)
        {
            return new LedgerFinding.Untrusted("table meta is empty");
        }

        if (version > current || version < LedgerSchema.BaseVersion)
        {
            throw new LedgerException(
                $"The ledger has schema {version} and was not changed. "
                    + (
                        version > current
                            ? $"This rasd supports schemas up to {current}: use the release that wrote it, or a newer one."
                            : $"The oldest supported schema is {LedgerSchema.BaseVersion}: use the build that wrote it, "
                                + "or rejoin the cluster with an empty data directory."
                    )
            );
        }

        return version == current || readOnly ? new LedgerExam(connection).Run(mark) : Migrate((int)version, mark);
    }

    // Failure stops the start. Treating it as corruption would let one faulty migration empty every node's ledger.
    private LedgerFinding Migrate(int from, HighWaterMark? mark)
    {
        LedgerFinding finding;
        try
        {
            connection.Execute("PRAGMA wal_autocheckpoint=0; PRAGMA synchronous=FULL; BEGIN IMMEDIATE");
            LedgerSchema.Upgrade(connection, from, migrations);
            finding = new LedgerExam(connection).Run(mark);
        }
        catch (SqliteException error)
        {
            throw new LedgerException(Failed(error.Message), error);
        }

        if (finding is LedgerFinding.Untrusted untrusted)
        {
            throw new LedgerException(Failed(untrusted.Reason));
        }

        connection.Execute("COMMIT");
        Note = $"migrated from schema {from} to {current}; older releases can no longer open it";
        return finding;

        string Failed(string reason) =>
            $"Cannot migrate the ledger from schema {from} to {current}: {reason}. "
            + "It was not changed. Fix the cause and retry, or use the previous release.";
    }
}
