using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads the output of xCAT's <c>tabdump hosts</c> and <c>tabdump nodelist</c>.</summary>
internal static class XcatTable
{
    public static bool Is(List<Located<string>> header) =>
        header is [{ Value: "node" }, .., { Value: "comments" }, { Value: "disable" }];

    public static List<InventoryEntry> Read(HostRows table, ProblemList problems)
    {
        if (!table.Has("ip", "groups"))
        {
            problems.Add(
                table.Header[0].At,
                TopologyProblemCode.Syntax,
                "the rows of this xCAT table may be groups, and nodes may be missing",
                "the table hosts or nodelist",
                "save the output of tabdump hosts, or of nodels"
            );
            return [];
        }

        table.Skip("disabled rows", row => table.Cell(row, "disable")?.Value is "1" or "yes", "enable a row to use it");
        table.Skip("hidden rows", row => table.Cell(row, "hidden")?.Value is "1" or "yes", "unhide a row to use it");
        if (table.Rows.Select(row => table.Cell(row, "ip")).FirstOrDefault(IsPattern) is { } pattern)
        {
            problems.Add(
                pattern.At,
                TopologyProblemCode.Syntax,
                "this row gives an xCAT group its addresses by a regular expression",
                "one row per node",
                "run makehosts, and use /etc/hosts instead"
            );
            return [];
        }

        var hosts = table.Entries();
        var further = HostsFile.FurtherAddresses(hosts.FindAll(host => host.Addresses.Count > 0), problems);
        return hosts.FindAll(host => !further.Contains(host));
    }

    private static bool IsPattern(Located<string>? address) => address?.Value is ['|' or '/', ..];
}
