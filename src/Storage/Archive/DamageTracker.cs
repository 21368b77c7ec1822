using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Collects the damaged rows that one reader or transaction meets.</summary>
internal sealed class DamageTracker(SqliteConnection database)
{
    private readonly Dictionary<(V1.ArchiveTable, long), V1.DamagedRow> found = [];

    public IReadOnlyCollection<V1.DamagedRow> Found => found.Values;

    /// <returns>With the time of the record, which has its own column.</returns>
    public V1.DamagedRow Note(V1.ArchiveTable table, long id) =>
        found[(table, id)] = new()
        {
            Table = table,
            Id = id,
            UnixMs = TimeOf(table, id) ?? 0,
        };

    /// <summary>Notes a row that is not in the database.</summary>
    public void NoteSkipped(V1.DamagedRow row) => found[row.Key()] = row;

    public bool Exists(V1.DamagedRow row) => TimeOf(row.Table, row.Id) is not null;

    public bool IsSound(V1.DamagedRow row) => new ArchiveExport(database, new(database)).Row(row).Damaged.Count == 0;

    /// <summary>Adds what was found to the archive's list.</summary>
    public void AddTo(V1.ArchiveExtent extent)
    {
        if (found.Count > 0)
        {
            var added = found.Values.ExceptBy(extent.Damaged.Select(DamagedRows.Key), DamagedRows.Key);
            extent.Damaged.Add(
                added.Where(row => !IsSound(row)).Take(DamagedRows.ListedMax - extent.Damaged.Count).ToList()
            );
        }
    }

    public static void RemoveFrom(V1.ArchiveExtent extent, Func<V1.DamagedRow, bool> isGone)
    {
        var left = extent.Damaged.Where(row => !isGone(row)).ToList();
        extent.Damaged.Clear();
        extent.Damaged.Add(left);
    }

    /// <summary>Null: there is no such row.</summary>
    private long? TimeOf(V1.ArchiveTable table, long id)
    {
        var time = table switch
        {
            V1.ArchiveTable.Boots => "start_ms FROM boots",
            V1.ArchiveTable.Outages => "start_ms FROM outages",
            V1.ArchiveTable.Nodes => "0 FROM nodes",
            V1.ArchiveTable.Incidents => "ifnull(opened_ms, 0) FROM incidents",
            V1.ArchiveTable.Acts => "ifnull(unix_ms, 0) FROM acts",
            _ => null,
        };
        return time is null ? null : database.Statement($"SELECT {time} WHERE id = ?1").Bind(1, id).Number();
    }
}
