using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Archive;

/// <summary>Reads entries from a ledger that may be in use, all as of one moment.</summary>
/// <remarks>It reports errors as <see cref="LedgerException"/>, so that they are not taken for damage to the archive.</remarks>
internal sealed class LedgerTail : IDisposable
{
    private const string Between = "log_index > ?1 AND log_index <= ?2 ORDER BY log_index";

    private readonly SqliteConnection ledger;
    private readonly string[] logTables;

    public LedgerTail(string folder)
    {
        ledger = Guarded(() =>
            SqliteConnection.OpenForReading(new LedgerFiles(folder).Database, LedgerWriter.BusyTimeout)
        );
        try
        {
            Cluster = Guarded(() =>
            {
                ledger.Execute("BEGIN");
                return ledger.Text("SELECT cluster_id FROM hard_state") ?? "";
            });
            logTables = HasTable("unarchived") ? ["unarchived", "entries"] : ["entries"];
        }
        catch
        {
            ledger.Dispose();
            throw;
        }
    }

    /// <summary>32 hex digits; all zero before the node has joined.</summary>
    public string Cluster { get; }

    public long SnapshotIndex => Guarded(() => ledger.Number("SELECT last_index FROM snapshot")) ?? 0;

    /// <summary>The last entry of the log after the snapshot; 0: there is none.</summary>
    public long LastIndex => Guarded(() => ledger.Number("SELECT max(log_index) FROM entries")) ?? 0;

    /// <summary>The newest incident in the tables of releases up to 0.4.0; null: there are no such tables.</summary>
    public long? LastTabledIncident =>
        HasTable("incidents") ? Guarded(() => ledger.Number("SELECT ifnull(max(id), 0) FROM incidents")) : null;

    /// <summary>At most <paramref name="countMax"/> entries that follow <paramref name="after"/> with none missing.</summary>
    public List<Entry> After(long after, long upTo, int countMax) =>
        Guarded(() =>
        {
            List<Entry> entries = [];
            foreach (var entry in logTables.SelectMany(table => Read(table, Between, after, upTo)).Take(countMax))
            {
                if (entry.Previous.Value != (entries is [.., var last] ? last.Index.Value : after))
                {
                    break;
                }

                entries.Add(entry);
            }

            return entries;
        });

    /// <summary>The oldest entry after one index and up to another that the ledger still has; null: none.</summary>
    public Entry? FirstAfter(long after, long upTo) =>
        Guarded(() =>
            logTables
                .Append("snapshot_entries")
                .SelectMany(table => Read(table, $"{Between} LIMIT 1", after, upTo))
                .MinBy(static entry => entry.Index.Value)
        );

    /// <summary>The newest entry up to an index that the ledger still has; null: none.</summary>
    public Entry? LastUpTo(long index) =>
        Guarded(() =>
            logTables
                .Append("snapshot_entries")
                .SelectMany(table =>
                    Read(table, "log_index BETWEEN ?1 AND ?2 ORDER BY log_index DESC LIMIT 1", 0, index)
                )
                .MaxBy(static entry => entry.Index.Value)
        );

    /// <summary>The snapshot's entries and those of the log up to an index, as a snapshot at that index or the ledger's own.</summary>
    public Snapshot StateAt(long index) =>
        Guarded(() =>
        {
            List<Entry> log = [.. Read("entries", "log_index BETWEEN ?1 AND ?2 ORDER BY log_index", 0, index)];
            var kept = Read("snapshot_entries", "log_index BETWEEN ?1 AND ?2 ORDER BY log_index", 0, long.MaxValue);
            var term = log is [.., var last] ? last.Term : new(ledger.Number("SELECT last_term FROM snapshot") ?? 0);
            return new Snapshot(new(Math.Max(index, SnapshotIndex)), term, [.. kept, .. log]);
        });

    /// <inheritdoc cref="IncidentTablesReader.Read"/>
    public IEnumerable<List<Entry>> TabledIncidents()
    {
        using var incidents = IncidentTablesReader.Read(ledger).GetEnumerator();
        while (Guarded(incidents.MoveNext))
        {
            yield return incidents.Current;
        }
    }

    public void Dispose() => ledger.Dispose();

    private static T Guarded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is SqliteException or InvalidDataException)
        {
            throw new LedgerException($"the ledger cannot be read: {error.Message}", error);
        }
    }

    private bool HasTable(string name) =>
        Guarded(() => ledger.Statement("SELECT 1 FROM sqlite_schema WHERE name = ?1").Bind(1, name).Number())
            is not null;

    private IEnumerable<Entry> Read(string table, string condition, long first, long second) =>
        ledger
            .Statement($"SELECT log_index, term, payload FROM {table} WHERE {condition}")
            .Bind(1, first)
            .Bind(2, second)
            .Rows(static row => LedgerCodec.Read(new(row.Long(0)), new(row.Long(1)), row.Blob(2)));
}
