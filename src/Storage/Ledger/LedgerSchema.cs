using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>The tables. Ids are 32 hex digits, enumerations are their names, so that the sqlite3 shell shows them
/// readably.</summary>
/// <remarks>A ledger may also have <see cref="UnarchivedEntries"/>, <see cref="DraftTables"/>, and the tables of
/// <see cref="IncidentTablesReader"/>. None of them counts for the schema version.</remarks>
internal static class LedgerSchema
{
    /// <summary>The version of release 0.1.0, and of <see cref="Tables"/>. Later changes are migrations.</summary>
    internal const int BaseVersion = 2;

    /// <summary>SQL scripts that each raise the schema version by one. Append only; new ledgers run them too.</summary>
    /// <remarks>They share one transaction, so none may contain BEGIN, COMMIT or VACUUM.</remarks>
    internal static readonly IReadOnlyList<string> Migrations = [];

    private const string Tables = """
        CREATE TABLE meta(
            one INTEGER PRIMARY KEY CHECK(one = 1),
            schema_version INTEGER NOT NULL,
            disk_id TEXT NOT NULL,
            created_utc TEXT NOT NULL,
            writes INTEGER NOT NULL,        -- durable transactions; must match the mark beside this file
            shown_index INTEGER NOT NULL,   -- the log is committed up to here; written lazily
            boot_id TEXT NOT NULL,
            tag INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE hard_state(
            one INTEGER PRIMARY KEY CHECK(one = 1),
            cluster_id TEXT NOT NULL,
            term INTEGER NOT NULL,
            vote_node INTEGER,
            vote_disk TEXT,
            retired_by INTEGER NOT NULL     -- the recovery by which this disk is out for ever; 0: it takes part
        ) STRICT;
        CREATE TABLE entries(
            log_index INTEGER PRIMARY KEY,
            term INTEGER NOT NULL,
            kind TEXT NOT NULL,
            payload BLOB NOT NULL,
            chain BLOB NOT NULL             -- sha256(previous chain, log_index, term, payload)
        ) STRICT;
        CREATE TABLE snapshot(
            one INTEGER PRIMARY KEY CHECK(one = 1),
            last_index INTEGER NOT NULL,
            last_term INTEGER NOT NULL,
            chain BLOB NOT NULL,            -- the log's chain at last_index
            content BLOB NOT NULL           -- a chain over snapshot_entries alone
        ) STRICT;
        CREATE TABLE snapshot_entries(
            log_index INTEGER PRIMARY KEY,
            term INTEGER NOT NULL,
            kind TEXT NOT NULL,
            payload BLOB NOT NULL
        ) STRICT;
        CREATE TABLE outbox(
            place INTEGER PRIMARY KEY,
            report TEXT NOT NULL UNIQUE,
            body BLOB NOT NULL
        ) STRICT;
        """;

    /// <summary>Makes all tables, in one transaction, for this disk.</summary>
    internal static void Create(
        SqliteConnection connection,
        HighWaterMark fresh,
        DateTimeOffset now,
        IReadOnlyList<string> migrations
    )
    {
        connection.Execute("BEGIN IMMEDIATE");
        connection.Execute(Tables);
        connection
            .Statement("INSERT INTO meta VALUES(1, ?1, ?2, ?3, 0, 0, ?4, ?5)")
            .Bind(1, BaseVersion)
            .Bind(2, Spell(fresh.Disk.Value))
            .Bind(3, Spell(now))
            .Bind(4, Spell(fresh.Boot.Value))
            .Bind(5, fresh.BootCounter)
            .Run();
        connection
            .Statement("INSERT INTO hard_state VALUES(1, ?1, 0, NULL, NULL, 0)")
            .Bind(1, Spell(UInt128.Zero))
            .Run();
        Upgrade(connection, BaseVersion, migrations);
        connection.Execute("COMMIT");
    }

    /// <summary>Runs the migrations after schema <paramref name="from"/> in the caller's transaction.</summary>
    internal static void Upgrade(SqliteConnection connection, int from, IReadOnlyList<string> migrations)
    {
        foreach (var script in migrations.Skip(from - BaseVersion))
        {
            connection.Execute(script);
            connection.Execute("UPDATE meta SET schema_version = schema_version + 1");
        }
    }

    /// <summary>32 lower-case hex digits.</summary>
    internal static string Spell(UInt128 id) => id.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>ISO 8601 in UTC with milliseconds.</summary>
    internal static string Spell(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The reverse of <see cref="Spell(UInt128)"/>.</summary>
    internal static UInt128 ReadId(string text) =>
        UInt128.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    /// <summary>One text for each report id, for the outbox.</summary>
    internal static string Spell(ReportId id) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{id.Witness.Value}:{Spell(id.Boot.Value)}:{id.Origin}:{id.Kind}:{id.High:x16}:{id.Low:x16}"
        );

    /// <summary>The reverse of <see cref="Spell(ReportId)"/>.</summary>
    /// <exception cref="InvalidDataException">This version cannot read it.</exception>
    internal static ReportId ReadReportId(string text) =>
        text.Split(':') is [var witness, var boot, var originName, var kindName, var high, var low]
        && Enum.TryParse<ReportOrigin>(originName, out var origin)
        && Enum.TryParse<EventKind>(kindName, out var kind)
            ? new ReportId(
                new(int.Parse(witness, CultureInfo.InvariantCulture)),
                new(ReadId(boot)),
                origin,
                kind,
                (ulong)ReadId(high),
                (ulong)ReadId(low)
            )
            : throw new InvalidDataException($"unknown report id {text}");
}
