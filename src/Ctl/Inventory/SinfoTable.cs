using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads the output of Slurm's <c>sinfo</c>, which lists a node once for each of its partitions.</summary>
internal static class SinfoTable
{
    private const string NodeList = "NODELIST";

    public static bool Is(TableHeader line) =>
        line.Cells.Exists(cell => cell.Value == NodeList) && line.Cells.Exists(cell => cell.Value == "PARTITION");

    public static List<InventoryEntry> Read(TableHeader header, ProblemList problems)
    {
        var column = header.Cells.FindIndex(cell => cell.Value == NodeList);
        problems.Ignored(
            "columns",
            header.Cells.Where((_, at) => at != column),
            NodeList,
            "for addresses or labels, use a CSV file"
        );

        // A partition without nodes has no list.
        var ranges = header.Rows(problems).SelectMany(row => row.Skip(column).Take(1)).SelectMany(InventoryEntry.Items);
        var hosts = new OrderedDictionary<string, InventoryEntry>();
        foreach (var range in ranges.DistinctBy(range => range.Value))
        {
            try
            {
                foreach (var host in new InventoryEntry(range).Expand(HostInventory.SiteEntryCountMax))
                {
                    hosts.TryAdd(host.Name!.Value, host);
                }
            }
            catch (FormatException error)
            {
                HostInventory.RefuseRange(range, error, problems);
            }

            if (hosts.Count > HostInventory.SiteEntryCountMax)
            {
                break;
            }
        }

        return [.. hosts.Values];
    }
}
