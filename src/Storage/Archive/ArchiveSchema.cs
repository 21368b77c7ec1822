using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>The tables of archive.db. Column <c>changed</c> is the latest log entry that changed a row, by which a peer copies what it lacks.</summary>
internal static class ArchiveSchema
{
    private const int Version = 1;

    private const string Tables = """
        CREATE TABLE summary(one INTEGER PRIMARY KEY CHECK(one = 1), message BLOB NOT NULL) STRICT;

        -- What lists filter by. Columns boot, family, kernel and model are hashes, and 0 if unknown.
        CREATE TABLE incidents(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, kind INTEGER NOT NULL, open INTEGER NOT NULL,
            ongoing INTEGER NOT NULL, drill INTEGER NOT NULL, opened_ms INTEGER, signature TEXT NOT NULL, boot INTEGER NOT NULL,
            family INTEGER NOT NULL, kernel INTEGER NOT NULL, model INTEGER NOT NULL, partly_listed INTEGER NOT NULL,
            changed INTEGER NOT NULL, texts_dropped INTEGER NOT NULL DEFAULT 0) STRICT;
        CREATE INDEX incidents_node ON incidents(node);
        CREATE INDEX incidents_kind ON incidents(kind);
        CREATE INDEX incidents_time ON incidents(opened_ms);
        CREATE INDEX incidents_family ON incidents(family);
        CREATE INDEX incidents_ongoing ON incidents(node) WHERE ongoing;
        CREATE INDEX incidents_partly_listed ON incidents(id) WHERE partly_listed;
        CREATE INDEX incidents_signature ON incidents(signature) WHERE signature <> '';
        CREATE INDEX incidents_crash ON incidents(signature, node, boot, kind, drill, opened_ms, kernel, model) WHERE signature <> '';
        CREATE TABLE stories(id INTEGER PRIMARY KEY, entries BLOB NOT NULL) STRICT;
        CREATE TABLE jobs(incident INTEGER NOT NULL, name TEXT NOT NULL, PRIMARY KEY(incident, name)) STRICT, WITHOUT ROWID;
        CREATE INDEX jobs_name ON jobs(name);
        CREATE TABLE texts(incident INTEGER NOT NULL, sha256 TEXT NOT NULL, size INTEGER NOT NULL,
            PRIMARY KEY(incident, sha256)) STRICT, WITHOUT ROWID;
        CREATE INDEX texts_sha256 ON texts(sha256);

        CREATE TABLE acts(id INTEGER PRIMARY KEY, term INTEGER NOT NULL, unix_ms INTEGER, payload BLOB NOT NULL) STRICT;
        CREATE INDEX acts_time ON acts(unix_ms);

        -- What the next entries are recorded against. Node -1 is every node.
        CREATE TABLE nodes(id INTEGER PRIMARY KEY, name TEXT NOT NULL DEFAULT '', changed INTEGER NOT NULL,
            entries BLOB NOT NULL DEFAULT x'') STRICT;
        CREATE TABLE maintenance(node INTEGER NOT NULL, mute INTEGER NOT NULL, until_ms INTEGER NOT NULL,
            PRIMARY KEY(node, mute)) STRICT, WITHOUT ROWID;
        CREATE INDEX maintenance_mute ON maintenance(mute);

        CREATE TABLE boots(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, boot TEXT NOT NULL, start_ms INTEGER NOT NULL,
            removed_ms INTEGER, kernel TEXT, taint INTEGER, model TEXT, firmware TEXT, changed INTEGER NOT NULL) STRICT;
        CREATE INDEX boots_node ON boots(node, id, start_ms);
        CREATE TABLE outages(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, boot_row INTEGER NOT NULL, other_boot INTEGER NOT NULL,
            start_ms INTEGER NOT NULL, kind INTEGER NOT NULL, maintenance INTEGER NOT NULL, signature TEXT NOT NULL,
            cause TEXT NOT NULL, lost_jobs INTEGER NOT NULL, changed INTEGER NOT NULL) STRICT;
        CREATE INDEX outages_node ON outages(node, boot_row);
        CREATE INDEX outages_signature ON outages(signature, start_ms) WHERE signature <> '';
        """;

    /// <summary>Creates the tables if the database is new.</summary>
    public static void Ensure(SqliteConnection database)
    {
        if (!IsCreated(database))
        {
            database.Execute("PRAGMA auto_vacuum=INCREMENTAL; PRAGMA journal_mode=WAL");
            database.Execute($"BEGIN IMMEDIATE; {Tables} PRAGMA user_version = {Version}; COMMIT");
        }
    }

    /// <exception cref="IOException">A newer release wrote it.</exception>
    public static bool IsCreated(SqliteConnection database) =>
        database.Number("PRAGMA user_version") switch
        {
            > Version => throw new IOException("a newer release wrote it"),
            var version => version == Version,
        };

    /// <summary>It always has <see cref="V1.HistorySummary.Archive"/>.</summary>
    public static V1.HistorySummary ReadSummary(SqliteConnection database) =>
        database
            .Statement("SELECT message FROM summary")
            .First(static row => V1.HistorySummary.Parser.ParseFrom(row.Blob(0)))
        ?? new() { Archive = new() };

    public static void WriteSummary(SqliteConnection database, V1.HistorySummary summary) =>
        database.Statement("INSERT OR REPLACE INTO summary VALUES(1, ?1)").Bind(1, summary.ToByteArray()).Run();
}
