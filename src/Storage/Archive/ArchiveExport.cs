using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>The archive's rows as messages, for peers and backups.</summary>
internal sealed class ArchiveExport(SqliteConnection database, long after)
{
    private const int PartBytes = 256 << 10;

    /// <summary>The parts that follow the summary. Lazy.</summary>
    public IEnumerable<V1.HistoryPart> Parts() =>
        Parts(
                "SELECT * FROM boots WHERE changed > ?1",
                static row => HistoryMessages.Of(HistoryTables.ReadBoot(row)),
                static part => part.Boots
            )
            .Concat(
                Parts(
                    "SELECT * FROM outages WHERE changed > ?1",
                    static row => HistoryMessages.Of(HistoryTables.ReadOutage(row)),
                    static part => part.Outages
                )
            )
            .Concat(Parts("SELECT * FROM nodes WHERE changed > ?1", Node, static part => part.Nodes))
            .Concat(
                Parts(
                    "SELECT entries, texts_dropped FROM incidents CROSS JOIN stories USING(id) WHERE changed > ?1",
                    Incident,
                    static part => part.Incidents
                )
            )
            .Concat(
                Parts("SELECT id, term, payload FROM acts WHERE id > ?1 ORDER BY id", Act, static part => part.Acts)
            );

    private static V1.ArchivedNode Node(SqliteStatement row) =>
        new()
        {
            Node = (int)row.Long(0),
            Name = row.Text(1),
            ChangedIndex = row.Long(2),
            Entries = UnsafeByteOperations.UnsafeWrap(row.Blob(3)),
        };

    private static V1.ArchivedIncident Incident(SqliteStatement row) =>
        new() { Entries = UnsafeByteOperations.UnsafeWrap(row.Blob(0)), TextsDroppedIndex = row.Long(1) };

    private static V1.ArchivedEntry Act(SqliteStatement row) =>
        new()
        {
            Index = row.Long(0),
            Term = row.Long(1),
            Payload = UnsafeByteOperations.UnsafeWrap(row.Blob(2)),
        };

    private IEnumerable<V1.HistoryPart> Parts<T>(
        string query,
        Func<SqliteStatement, T> read,
        Func<V1.HistoryPart, ICollection<T>> listOf
    )
        where T : IMessage
    {
        var (part, bytes) = (new V1.HistoryPart(), 0);
        foreach (var message in database.Statement(query).Bind(1, after).Rows(read))
        {
            listOf(part).Add(message);
            if ((bytes += message.CalculateSize()) >= PartBytes)
            {
                yield return part;
                (part, bytes) = (new(), 0);
            }
        }

        if (bytes > 0)
        {
            yield return part;
        }
    }
}
