using System.Security.Cryptography;
using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage;

/// <summary>What a backup holds besides the ledger.</summary>
/// <param name="MissingTextCount">Texts that the cluster retained, but no reachable server had.</param>
public sealed record BackupContents(bool HasHistory, long TextCount, long MissingTextCount);

/// <summary>The archive and the attachment texts of a backup. They are tables beside the ledger's, which older releases ignore.</summary>
public sealed class BackupExtras
{
    private const string CreateTables = """
        CREATE TABLE backup_history(id INTEGER PRIMARY KEY, part BLOB NOT NULL) STRICT;
        CREATE TABLE backup_texts(sha256 TEXT NOT NULL, text BLOB) STRICT;
        CREATE TABLE backup_problems(problem TEXT NOT NULL) STRICT;
        CREATE TABLE backup_topology(text TEXT NOT NULL) STRICT;
        """;

    private readonly SqliteConnection database;

    private BackupExtras(SqliteConnection database) => this.database = database;

    /// <summary>Null: the database is only a ledger.</summary>
    public static BackupExtras? Of(SqliteConnection database) =>
        database.Number("SELECT count(*) FROM sqlite_schema WHERE name = 'backup_texts'") > 0 ? new(database) : null;

    /// <summary>Reads from a verified backup; default: it has only the ledger.</summary>
    public static T? Read<T>(string path, Func<BackupExtras, T> read)
    {
        using var database = SqliteConnection.OpenForReading(path, LedgerWriter.BusyTimeout);
        return Of(database) is { } extras ? read(extras) : default;
    }

    /// <summary>Adds to a backup whose checksum is correct, and renews the checksum. After an exception the file is unusable.</summary>
    public static async Task AddAsync(string path, Func<BackupExtras, Task> add)
    {
        using (var file = File.OpenWrite(path))
        {
            file.SetLength(file.Length - (file.Length % LedgerFiles.PageBytes));
        }

        using (var database = SqliteConnection.Open(path, create: false, LedgerWriter.BusyTimeout))
        {
            database.Execute($"PRAGMA journal_mode=OFF; PRAGMA synchronous=OFF; BEGIN; {CreateTables}");
            await add(new(database));
            database.Execute("COMMIT");
        }

        using var whole = File.Open(path, FileMode.Open, FileAccess.ReadWrite);
        BackupChecksum.Append(whole);
    }

    /// <summary>Leaves only the ledger in a scratch copy. A ledger that an older release has restored has the tables too.</summary>
    public static void RemoveFrom(string path)
    {
        using var database = SqliteConnection.Open(path, create: false, LedgerWriter.BusyTimeout);
        if (Of(database) is not null)
        {
            database.Execute("PRAGMA journal_mode=OFF; PRAGMA secure_delete=OFF");
            database.Execute("DROP TABLE backup_history; DROP TABLE backup_texts");
            database.Execute("DROP TABLE IF EXISTS backup_problems; DROP TABLE IF EXISTS backup_topology; VACUUM");
        }
    }

    public BackupContents Count() =>
        new(
            database.Number("SELECT count(*) FROM backup_history") > 0,
            database.Number("SELECT count(*) FROM backup_texts WHERE typeof(text) = 'blob'") ?? 0,
            database.Number("SELECT count(*) FROM backup_texts WHERE typeof(text) = 'null'") ?? 0
        );

    /// <param name="part">An encoded HistoryPart of the API.</param>
    public void AddHistory(ReadOnlySpan<byte> part) =>
        database.Statement("INSERT INTO backup_history(part) VALUES(?1)").Bind(1, part).Run();

    public void AddText(ReadOnlySpan<byte> text) =>
        database.Statement("INSERT INTO backup_texts VALUES(?1, ?2)").Bind(1, DigestOf(text)).Bind(2, text).Run();

    public void AddMissingText(string digest) =>
        database.Statement("INSERT INTO backup_texts VALUES(?1, NULL)").Bind(1, digest).Run();

    /// <summary>Records why the backup may lack data, for whoever verifies it later.</summary>
    public void AddProblem(string problem) =>
        database.Statement("INSERT INTO backup_problems VALUES(?1)").Bind(1, problem).Run();

    /// <summary>Release 0.4.0 recorded none.</summary>
    public IEnumerable<string> Problems() => TextsIn("backup_problems");

    /// <summary>Records the server's topology file. The log has the servers' names only once a topology has been applied.</summary>
    public void AddTopology(string text) =>
        database.Statement("INSERT INTO backup_topology VALUES(?1)").Bind(1, text).Run();

    /// <summary>Null: release 0.4.0 wrote the backup.</summary>
    public string? Topology() => TextsIn("backup_topology").SingleOrDefault();

    /// <summary>The parts of the archive, of which the first has the summary. One that cannot be parsed is named as damaged. Lazy.</summary>
    public IEnumerable<V1.HistoryPart> History()
    {
        var (isFirst, hasSummary) = (true, true);
        foreach (var part in database.Statement("SELECT id, part FROM backup_history ORDER BY id").Rows(ReadPart))
        {
            if (isFirst && part.Summary is null)
            {
                (part.Summary, hasSummary) = (new(), false);
                part.Damaged.Add(new V1.DamagedRow { Id = 1 });
            }

            // Without a summary the archive follows the ledger from its start, which must not find later boots.
            if (!hasSummary)
            {
                part.Nodes.ToList().ForEach(static node => node.Entries = ByteString.Empty);
            }

            isFirst = false;
            yield return part;
        }
    }

    /// <summary>Each text with its digest; null if it does not match that digest. Lazy.</summary>
    public IEnumerable<(string Digest, byte[]? Text)> Texts() =>
        database
            .Statement("SELECT sha256, text FROM backup_texts WHERE text IS NOT NULL")
            .Rows(static row => (Digest: row.Text(0), Text: row.Blob(1)))
            .Select(static row => (row.Digest, DigestOf(row.Text) == row.Digest ? row.Text : null));

    /// <summary>The digests of the texts that it holds, or of those that are missing.</summary>
    public HashSet<string> Digests(bool areMissing)
    {
        var digests = new HashSet<string>();
        var row = database
            .Statement("SELECT sha256 FROM backup_texts WHERE typeof(text) = ?1")
            .Bind(1, areMissing ? "null" : "blob");
        while (row.Step())
        {
            digests.Add(row.Text(0));
        }

        return digests;
    }

    private static string DigestOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text));

    private static V1.HistoryPart ReadPart(SqliteStatement row)
    {
        try
        {
            return V1.HistoryPart.Parser.ParseFrom(row.Blob(1));
        }
        catch (InvalidProtocolBufferException)
        {
            return new() { Damaged = { new V1.DamagedRow { Id = row.Long(0) } } };
        }
    }

    private IEnumerable<string> TextsIn(string table) =>
        database.HasTable(table) ? database.Statement($"SELECT * FROM {table}").Rows(static row => row.Text(0)) : [];
}
