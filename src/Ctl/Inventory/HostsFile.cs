using System.Net;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Tells the nodes of an /etc/hosts file, or of the table that generates one, from its other lines.</summary>
internal static partial class HostsFile
{
    /// <summary>Whether a name is one that the operating system puts there.</summary>
    public static bool IsBuiltIn(string name) => BuiltIn().IsMatch(HostName.FirstLabel(name));

    /// <summary>Finds and reports the lines that give a further address of a host that another line names.</summary>
    /// <param name="lines">Each has a name and an address.</param>
    public static HashSet<InventoryEntry> FurtherAddresses(List<InventoryEntry> lines, ProblemList problems)
    {
        var hosts = lines.ToLookup(NameOf);

        // Debian gives the machine's own name the address 127.0.1.1.
        var main = hosts.ToDictionary(
            host => host.Key,
            host => host.MinBy(line => (IsLoopback(line), HostNaming.IsInNetworkDomain(line.Name!.Value)))!
        );
        var withInterfaceAlias = main.Values.Where(HasInterfaceAlias).ToHashSet();
        var suffixCounts = main.Keys.Select(SuffixOf).OfType<string>().CountBy(suffix => suffix).ToDictionary();
        var further = lines.Where(line => main[NameOf(line)] != line || IsInterface(line)).ToList();
        problems.Ignored(
            "further addresses of listed hosts",
            further.Select(line => line.Name! with { Value = $"{line.Addresses[0].Value} {line.Name.Value}" }),
            "one line per node",
            "for a second rail, write NAME ADDRESS ADDRESS; for a node, NAME=ADDRESS"
        );
        problems.Ignored(
            "aliases",
            lines
                .Except(further)
                .SelectMany(line =>
                    line.Aliases.Where(alias => !HostNaming.IsVariantOf(NameOf(line), HostNaming.LabelOf(alias)))
                ),
            "the node's host name first",
            "to name a node by its alias, put that first"
        );
        return [.. further];

        string? SuffixOf(string name) =>
            HostNaming.OwnerOfSuffix(name, main.ContainsKey) is { } owner ? name[owner.Length..] : null;

        bool IsInterface(InventoryEntry line)
        {
            var name = NameOf(line);
            if (withInterfaceAlias.Contains(line))
            {
                return false;
            }

            // Warewulf 3 puts a network's own DNS name before NODE-DEVICE.
            var ownerByAlias = line
                .Aliases.Select(alias => HostNaming.OwnerOfSuffix(HostNaming.LabelOf(alias), main.ContainsKey))
                .FirstOrDefault(owner => owner is not null);
            if (ownerByAlias is not null && withInterfaceAlias.Contains(main[ownerByAlias]))
            {
                return true;
            }

            if (HostNaming.OwnerOfInterface(name) is { } known && main.ContainsKey(known))
            {
                return true;
            }

            // A site's own word for a network shows in that several hosts have it, in another subnet.
            return HostNaming.OwnerOfSuffix(name, main.ContainsKey) is { } stem
                && (
                    withInterfaceAlias.Contains(main[stem])
                    || (suffixCounts[name[stem.Length..]] > 1 && SubnetOf(line) != SubnetOf(main[stem]))
                );
        }
    }

    private static string NameOf(InventoryEntry line) => HostName.FirstLabel(line.Name!.Value);

    // Warewulf writes NODE NODE-NETWORK NODE-DEVICE for the primary network, and omits NODE for the others.
    private static bool HasInterfaceAlias(InventoryEntry line) =>
        line.Aliases.Exists(alias =>
            HostNaming.LabelOf(alias).StartsWith($"{NameOf(line)}-", StringComparison.Ordinal)
        );

    private static string SubnetOf(InventoryEntry line)
    {
        var address = line.Addresses[0].Value;
        return address[..(address.AsSpan().LastIndexOfAny('.', ':') + 1)];
    }

    private static bool IsLoopback(InventoryEntry line) =>
        IPEndPoint.TryParse(line.Addresses[0].Value, out var endpoint) && IPAddress.IsLoopback(endpoint.Address);

    [GeneratedRegex("^(localhost[46]?|broadcasthost|ip(v?)6-.*)$")]
    private static partial Regex BuiltIn();
}
