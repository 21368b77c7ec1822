using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Tests;

/// <summary>What a ledger keeps for the archive.</summary>
internal static class Unarchived
{
    public static List<Entry> In(string folder)
    {
        using var ledger = SqliteConnection.OpenForReading(new LedgerFiles(folder).Database, LedgerEvents.Patience);
        List<Entry> entries = [];
        if (ledger.HasTable("unarchived"))
        {
            var rows = ledger.Statement("SELECT log_index, term, payload FROM unarchived ORDER BY log_index");
            while (rows.Step())
            {
                entries.Add(LedgerCodec.Read(new(rows.Long(0)), new(rows.Long(1)), rows.Blob(2)));
            }
        }

        return entries;
    }

    /// <summary>Beside an empty archive, the ledger must keep every entry that its snapshot replaced. Null: it does.</summary>
    public static string? Problem(string folder, StoredState state)
    {
        var (kept, replaced) = (In(folder), state.Snapshot?.LastIndex.Value ?? 0);
        var isWhole = kept.Count == replaced && (replaced == 0 || kept[^1].Index.Value == replaced);
        return isWhole && !(state.Snapshot?.Entries ?? []).Except(kept).Any()
            ? null
            : $"{kept.Count} entries are kept for the archive, but the snapshot replaced {replaced}";
    }
}
