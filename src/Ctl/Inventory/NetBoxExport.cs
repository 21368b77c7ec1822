using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads NetBox's CSV export of devices or virtual machines, which lists all that a site owns.</summary>
internal static partial class NetBoxExport
{
    private static readonly string[] Role = ["role", "device role", "device_role"];

    public static bool Is(HostRows table) =>
        table.Has("name") && table.Has("status") && table.Has("site", "tenant", "position (u)");

    public static List<InventoryEntry> Read(HostRows table, ProblemList problems)
    {
        table.Skip("devices without a name", row => table.Cell(row, "name") is null, "name a device to use it");
        table.Skip(
            "devices that are offline, planned, in stock or being decommissioned",
            row =>
                table.Cell(row, "status")?.Value.ToLowerInvariant()
                    is "offline"
                        or "planned"
                        or "inventory"
                        or "decommissioning",
            "to use one, change its status"
        );
        table.Skip(
            "network, power and rack equipment",
            row => table.Cell(row, Role) is { } role && Equipment().IsMatch(role.Value),
            "to use one, change its role"
        );
        var roles = table.Rows.Select(row => table.Cell(row, Role)).OfType<Located<string>>().ToList();
        if (roles.Exists(role => role.Value != roles[0].Value))
        {
            problems.Assumed(
                "read as nodes: the devices with these roles",
                roles,
                "only machines that run ClusterRas",
                "remove the other rows, or filter the export by role"
            );
        }

        var hosts = table.Entries(isExport: true);
        if (hosts.Exists(host => host.Addresses.Count > 0))
        {
            problems.Assumed(
                "read without an address",
                hosts.Where(host => host.Addresses.Count == 0).Select(host => host.Name!),
                "a primary IP address for each node",
                "assign one, or remove the row if it is no node"
            );
        }

        return hosts;
    }

    // Sites name their own roles, so only the usual words are known.
    [GeneratedRegex(
        @"\b(switch(es)?|router|firewall|pdu|ups|panel|chassis|enclosure|(console|terminal)[ -]server|access[ -]point)s?$|^(spine|leaf|tor|ap|ips|ids)$",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Equipment();
}
