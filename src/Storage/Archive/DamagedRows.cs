using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Compares and words the damaged rows of an archive or a backup.</summary>
public static class DamagedRows
{
    /// <summary>An archive's summary lists no more. Others are listed once these have been repaired.</summary>
    public const int ListedMax = 1000;

    private const int NamedMax = 5;

    public static (V1.ArchiveTable Table, long Id) Key(this V1.DamagedRow row) => (row.Table, row.Id);

    /// <summary>For example "2 damaged records (incident 17, audit entry 40)".</summary>
    public static string Describe(IEnumerable<V1.DamagedRow> rows)
    {
        var keys = rows.Select(Key).Distinct().Order().ToList();
        var names = string.Join(", ", keys.Take(NamedMax).Select(NameOf));
        var count = keys.Count switch
        {
            1 => "1 damaged record",
            ListedMax => $"at least {ListedMax} damaged records",
            _ => $"{keys.Count} damaged records",
        };
        return keys.Count > NamedMax ? $"{count} ({names} and {keys.Count - NamedMax} more)" : $"{count} ({names})";
    }

    private static string NameOf((V1.ArchiveTable Table, long Id) row) =>
        row.Table switch
        {
            V1.ArchiveTable.Incidents => row.Id > 0 ? $"incident {row.Id}" : "an incident",
            V1.ArchiveTable.Acts => $"audit entry {row.Id}",
            V1.ArchiveTable.Boots => $"the boot in entry {Math.Abs(row.Id)}",
            V1.ArchiveTable.Outages => $"the outage of incident {row.Id}",
            V1.ArchiveTable.Nodes => $"the last boots of node {row.Id}",
            _ => $"all of the backup's part {row.Id}",
        };
}
