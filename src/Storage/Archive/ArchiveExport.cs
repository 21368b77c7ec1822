using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>The archive's rows as messages, for peers and backups. A damaged row is left out, and named in its part.</summary>
internal sealed class ArchiveExport(SqliteConnection database, DamageTracker damage)
{
    private const int PartBytes = 256 << 10;

    private static readonly Source[] Sources =
    [
        new(V1.ArchiveTable.Boots, "SELECT * FROM boots", "changed > ?1", static (row, part) =>
            Add(part.Boots, Boot(row))
        ),
        new(V1.ArchiveTable.Outages, "SELECT * FROM outages", "changed > ?1", static (row, part) =>
            Add(part.Outages, HistoryMessages.Of(HistoryTables.ReadOutage(row)))
        ),
        new(V1.ArchiveTable.Nodes, "SELECT * FROM nodes", "changed > ?1", static (row, part) =>
            Add(part.Nodes, Node(row))
        ),
        new(
            V1.ArchiveTable.Incidents,
            "SELECT id, entries, texts_dropped FROM incidents LEFT JOIN stories USING(id)",
            "changed > ?1",
            static (row, part) => Add(part.Incidents, Incident(row))
        ),
        new(V1.ArchiveTable.Acts, "SELECT id, term, payload FROM acts", "id > ?1 ORDER BY id", static (row, part) =>
            Add(part.Acts, AuditEntry(row))
        ),
    ];

    public static V1.ArchivedEntry AuditEntry(SqliteStatement row) =>
        new()
        {
            Index = row.Long(0),
            Term = row.Long(1),
            Payload = UnsafeByteOperations.UnsafeWrap(row.Blob(2)),
        };

    /// <summary>The rows that changed after an entry. Lazy.</summary>
    public IEnumerable<V1.HistoryPart> After(long index) =>
        Sources.SelectMany(source => Parts(source, source.ChangedAfter, index)).Select(static one => one.Part);

    /// <summary>One row. If the archive lacks it, it is named as damaged too.</summary>
    public V1.HistoryPart Row(V1.DamagedRow wanted) =>
        Sources
            .Where(source => source.Table == wanted.Table)
            .SelectMany(source => Parts(source, "id = ?1", wanted.Id))
            .Select(static one => one.Part)
            .FirstOrDefault()
        ?? new() { Damaged = { wanted } };

    /// <summary>Decodes one part's worth of the rows that follow an id.</summary>
    /// <returns>The last of their ids; null: there are none.</returns>
    public long? Check(V1.ArchiveTable table, long afterId) =>
        Sources
            .Where(source => source.Table == table)
            .SelectMany(source => Parts(source, "id > ?1 ORDER BY id", afterId))
            .Select(static one => (long?)one.LastId)
            .FirstOrDefault();

    private static int Add<T>(ICollection<T> rows, T row)
        where T : IMessage
    {
        rows.Add(row);
        return row.CalculateSize();
    }

    // Without its boot id, the message fails to decode as the row did.
    private static V1.HistoryBoot Boot(SqliteStatement row) =>
        HistoryTables.TryReadBoot(row) is { } boot ? HistoryMessages.Of(boot) : new() { Id = row.Long(0) };

    private static V1.ArchivedNode Node(SqliteStatement row) =>
        new()
        {
            Node = (int)row.Long(0),
            Name = row.Text(1),
            ChangedIndex = row.Long(2),
            Entries = UnsafeByteOperations.UnsafeWrap(row.Blob(3)),
        };

    private static V1.ArchivedIncident Incident(SqliteStatement row) =>
        new()
        {
            Id = row.Long(0),
            Entries = UnsafeByteOperations.UnsafeWrap(row.Blob(1)),
            TextsDroppedIndex = row.Long(2),
        };

    private IEnumerable<(V1.HistoryPart Part, long LastId)> Parts(Source source, string condition, long value)
    {
        var (part, bytes, id) = (new V1.HistoryPart(), 0, default(long?));
        var rows = database.Statement($"{source.Select} WHERE {condition}").Bind(1, value);
        foreach (var row in rows.Rows(static row => row))
        {
            id = row.Long(0);
            bytes += source.Add(row, part);
            if (bytes >= PartBytes)
            {
                yield return (Sifted(part), id.Value);
                (part, bytes, id) = (new(), 0, null);
            }
        }

        if (id is { } last)
        {
            yield return (Sifted(part), last);
        }
    }

    private V1.HistoryPart Sifted(V1.HistoryPart part)
    {
        foreach (var row in RowDecoder.Sift(part).Damaged)
        {
            row.UnixMs = damage.Note(row.Table, row.Id).UnixMs;
        }

        return part;
    }

    /// <param name="Select">Its first column is the id.</param>
    /// <param name="Add">Adds the current row to a part, and returns its size.</param>
    private sealed record Source(
        V1.ArchiveTable Table,
        string Select,
        string ChangedAfter,
        Func<SqliteStatement, V1.HistoryPart, int> Add
    );
}
