using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Updates the tables snapshot and snapshot_entries inside the caller's transaction.</summary>
/// <remarks>Successive snapshots share most entries and acks wait behind this write, so only the difference is written.
/// Rows are compared by content, so a damaged one is still replaced.</remarks>
internal static class SnapshotRows
{
    /// <returns>The hash of the entries.</returns>
    internal static ChainHash Replace(SqliteConnection connection, EquatableArray<Entry> entries)
    {
        List<(long First, long Last)> stale = [];
        List<(Entry Entry, byte[] Payload)> missing = [];
        var content = ChainHash.Start;
        var rows = connection.Statement("SELECT log_index, term, payload FROM snapshot_entries ORDER BY log_index");
        try
        {
            var stored = Next();
            var firstUnmatched = stored;
            foreach (var entry in entries)
            {
                var (index, payload) = (entry.Index.Value, LedgerCodec.Write(entry));
                content = content.Then(entry.Index, entry.Term, payload);
                while (stored < index)
                {
                    stored = Next();
                }

                if (
                    stored != index
                    || rows.Long(1) != entry.Term.Value
                    || !payload.AsSpan().SequenceEqual(rows.Blob(2))
                )
                {
                    missing.Add((entry, payload));
                    continue;
                }

                if (firstUnmatched < index)
                {
                    stale.Add((firstUnmatched.Value, index - 1));
                }

                firstUnmatched = stored = Next();
            }

            if (firstUnmatched is { } rest)
            {
                stale.Add((rest, long.MaxValue));
            }
        }
        finally
        {
            rows.Clear();
        }

        foreach (var (first, last) in stale)
        {
            connection
                .Statement("DELETE FROM snapshot_entries WHERE log_index BETWEEN ?1 AND ?2")
                .Bind(1, first)
                .Bind(2, last)
                .Run();
        }

        foreach (var (entry, payload) in missing)
        {
            Insert(connection, "snapshot_entries", entry, payload);
        }

        return content;

        long? Next() => rows.Step() ? rows.Long(0) : null;
    }

    /// <param name="table">snapshot_entries, or its draft.</param>
    internal static void Insert(SqliteConnection connection, string table, Entry entry, byte[] payload) =>
        connection
            .Statement($"INSERT INTO {table} VALUES(?1, ?2, ?3, ?4)")
            .Bind(1, entry.Index.Value)
            .Bind(2, entry.Term.Value)
            .Bind(3, StoredKind.Of(entry.Payload))
            .Bind(4, payload)
            .Run();

    /// <param name="chain">The log's chain at the snapshot's last index.</param>
    /// <param name="content">The hash of its entries.</param>
    internal static void PutHead(SqliteConnection connection, Snapshot snapshot, ChainHash chain, ChainHash content) =>
        connection
            .Statement("INSERT OR REPLACE INTO snapshot VALUES(1, ?1, ?2, ?3, ?4)")
            .Bind(1, snapshot.LastIndex.Value)
            .Bind(2, snapshot.LastTerm.Value)
            .Bind(3, chain.ToArray())
            .Bind(4, content.ToArray())
            .Run();
}
