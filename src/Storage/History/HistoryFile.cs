using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.History;

/// <summary>Stores the history behind the statistics. Calls block, and throw <see cref="SqliteException"/> or I/O exceptions.</summary>
/// <remarks>It is not part of the ledger, so no ack waits for it and older releases ignore it.</remarks>
public sealed class HistoryFile(string folder)
{
    private const int Version = 1;

    private const string Tables = """
        CREATE TABLE extent(one INTEGER PRIMARY KEY, cluster_id TEXT NOT NULL, log_index INTEGER NOT NULL, newest_ms INTEGER NOT NULL,
            complete_from_ms INTEGER NOT NULL, gap_from_ms INTEGER NOT NULL, gap_until_ms INTEGER NOT NULL) STRICT;
        CREATE TABLE boots(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, boot TEXT NOT NULL, start_ms INTEGER NOT NULL,
            removed_ms INTEGER, kernel TEXT, taint INTEGER, model TEXT, firmware TEXT) STRICT;
        CREATE TABLE outages(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, boot_row INTEGER NOT NULL, other_boot INTEGER NOT NULL,
            start_ms INTEGER NOT NULL, kind INTEGER NOT NULL, maintenance INTEGER NOT NULL, signature TEXT NOT NULL,
            cause TEXT NOT NULL) STRICT;
        """;

    // Release 0.3.0 neither creates nor reads it.
    private const string LostJobs =
        "CREATE TABLE IF NOT EXISTS lost_jobs(id INTEGER PRIMARY KEY, count INTEGER NOT NULL) STRICT";

    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The SQLite database.</summary>
    public string Path { get; } = System.IO.Path.Combine(folder, "history.db");

    /// <summary>Reads every row.</summary>
    /// <returns>Null: there is no file.</returns>
    /// <exception cref="InvalidDataException">The file was damaged, and has been set aside.</exception>
    public HistoryRows? Read()
    {
        if (!File.Exists(Path))
        {
            return null;
        }

        try
        {
            using var database = SqliteConnection.Open(Path, create: false, BusyTimeout);
            return Read(database);
        }
        catch (Exception error) when (IsDamage(error))
        {
            File.Move(Path, Path + ".damaged", overwrite: true);
            throw new InvalidDataException($"it was damaged, and is now {Path}.damaged: {error.Message}", error);
        }
    }

    /// <summary>Replaces the file atomically.</summary>
    public void Replace(HistoryRows all)
    {
        var draft = Path + ".new";
        LedgerRestore.DeleteDatabase(draft);
        try
        {
            using (var database = SqliteConnection.Open(draft, create: true, BusyTimeout))
            {
                database.Execute($"PRAGMA journal_mode = OFF; BEGIN; PRAGMA user_version = {Version}; {Tables}");
                Commit(database, all);
            }

            // SQLite would apply the old file's journal to the new one.
            File.Delete(Path + "-journal");
            File.Move(draft, Path, overwrite: true);
        }
        finally
        {
            LedgerRestore.DeleteDatabase(draft);
        }
    }

    /// <summary>Adds or replaces rows of the existing file, in one transaction.</summary>
    public void Update(HistoryRows changed)
    {
        using var database = SqliteConnection.Open(Path, create: false, BusyTimeout);
        database.Execute("BEGIN IMMEDIATE");
        Commit(database, changed);
    }

    /// <summary>Why <see cref="Read()"/> would set the file aside; null: it is sound or absent. It changes nothing.</summary>
    /// <exception cref="LedgerException">It cannot be read, which says nothing about its contents.</exception>
    public string? FindDamage()
    {
        try
        {
            if (File.Exists(Path))
            {
                using var database = SqliteConnection.OpenForReading(Path, BusyTimeout);
                Read(database);
            }

            return null;
        }
        catch (Exception error) when (IsDamage(error))
        {
            return error.Message;
        }
        catch (Exception error) when (error is SqliteException or IOException or UnauthorizedAccessException)
        {
            throw new LedgerException($"Cannot read {Path}: {error.Message}", error);
        }
    }

    private static bool IsDamage(Exception error) =>
        error
            is FormatException
                or OverflowException
                or ArgumentException
                or SqliteException { Code: SqliteCode.Corrupt or SqliteCode.NotADatabase or SqliteCode.Error };

    private static HistoryRows Read(SqliteConnection database)
    {
        if (database.Number("PRAGMA user_version") > Version)
        {
            throw new IOException("a newer release wrote it");
        }

        var row = database.Statement("SELECT * FROM extent");
        HistoryExtent extent = row.Step()
            ? new(
                new(LedgerSchema.ReadId(row.Text(1))),
                row.Long(2),
                row.Long(3),
                row.Long(4),
                row.Long(5),
                row.Long(6)
            )
            : throw new FormatException("table extent is empty");

        var (boots, details) = (new List<BootRow>(), new HashSet<BootDetails>());
        for (row = database.Statement("SELECT * FROM boots ORDER BY id"); row.Step(); )
        {
            boots.Add(
                new(
                    row.Long(0),
                    new((int)row.Long(1)),
                    new(LedgerSchema.ReadId(row.Text(2))),
                    row.Long(3),
                    row.LongOrNull(4),
                    row.IsNull(5)
                        ? null
                        : Shared(details, new(row.Text(5), unchecked((ulong)row.Long(6)), row.Text(7), row.Text(8)))
                )
            );
        }

        var lost = ReadLostJobs(database);
        var (outages, texts) = (new List<OutageRow>(), new HashSet<string>());
        for (row = database.Statement("SELECT * FROM outages ORDER BY id"); row.Step(); )
        {
            outages.Add(
                new(
                    row.Long(0),
                    new((int)row.Long(1)),
                    row.Long(2),
                    row.Long(3) != 0,
                    row.Long(4),
                    (OutageKind)row.Long(5),
                    row.Long(6) != 0,
                    Shared(texts, row.Text(7)),
                    Shared(texts, row.Text(8))
                )
                {
                    LostJobs = lost.GetValueOrDefault(row.Long(0)),
                }
            );
        }

        return new(extent, boots, outages);
    }

    private static Dictionary<long, int> ReadLostJobs(SqliteConnection database)
    {
        var lost = new Dictionary<long, int>();
        if (database.Number("SELECT count(*) FROM sqlite_master WHERE name = 'lost_jobs'") > 0)
        {
            for (var row = database.Statement("SELECT * FROM lost_jobs"); row.Step(); )
            {
                lost[row.Long(0)] = (int)row.Long(1);
            }
        }

        return lost;
    }

    public static T Shared<T>(HashSet<T> known, T value) =>
        !known.Add(value) && known.TryGetValue(value, out var first) ? first : value;

    private static void Commit(SqliteConnection database, HistoryRows rows)
    {
        database
            .Statement("INSERT OR REPLACE INTO extent VALUES(1, ?1, ?2, ?3, ?4, ?5, ?6)")
            .Bind(1, LedgerSchema.Spell(rows.Extent.Cluster.Value))
            .Bind(2, rows.Extent.Index)
            .Bind(3, rows.Extent.Newest)
            .Bind(4, rows.Extent.CompleteFrom)
            .Bind(5, rows.Extent.GapFrom)
            .Bind(6, rows.Extent.GapUntil)
            .Run();
        foreach (var boot in rows.Boots)
        {
            database
                .Statement("INSERT OR REPLACE INTO boots VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)")
                .Bind(1, boot.Id)
                .Bind(2, boot.Node.Value)
                .Bind(3, LedgerSchema.Spell(boot.Boot.Value))
                .Bind(4, boot.StartUnixMs)
                .Bind(5, boot.RemovedUnixMs)
                .Bind(6, boot.Details?.Kernel)
                .Bind(7, unchecked((long?)boot.Details?.Taint))
                .Bind(8, boot.Details?.Model)
                .Bind(9, boot.Details?.Firmware)
                .Run();
        }

        foreach (var outage in rows.Outages)
        {
            database
                .Statement("INSERT OR REPLACE INTO outages VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)")
                .Bind(1, outage.Id)
                .Bind(2, outage.Node.Value)
                .Bind(3, outage.BootRowId)
                .Bind(4, outage.IsOtherBoot)
                .Bind(5, outage.StartUnixMs)
                .Bind(6, (long)outage.Kind)
                .Bind(7, outage.InMaintenance)
                .Bind(8, outage.Signature)
                .Bind(9, outage.Cause)
                .Run();
        }

        database.Execute(LostJobs);
        foreach (var outage in rows.Outages.Where(static outage => outage.LostJobs > 0))
        {
            database
                .Statement("INSERT OR REPLACE INTO lost_jobs VALUES(?1, ?2)")
                .Bind(1, outage.Id)
                .Bind(2, outage.LostJobs)
                .Run();
        }

        database.Execute("COMMIT");
    }
}
