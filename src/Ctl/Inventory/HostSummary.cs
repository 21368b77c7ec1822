using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Shows the operator what was read from an inventory.</summary>
internal static class HostSummary
{
    private const int RowsMax = 16;
    private const int NamesCharsMax = 2000;

    /// <summary>All names, and each node's addresses and labels. Of many nodes, one stands for those like it.</summary>
    public static string Of(IReadOnlyList<DeclaredNode> nodes)
    {
        // The rare kinds come first, because they are the likely mistakes.
        var kinds = nodes
            .GroupBy(node => nodes.Count <= RowsMax ? node.Name : KindOf(node))
            .OrderBy(kind => kind.Count())
            .ToList();
        var shown = kinds.Take(RowsMax).ToList();
        var width = shown.Select(kind => kind.First().Name.Length).DefaultIfEmpty().Max();
        var names = HostList.Compress(nodes.Select(node => node.Name), NamesCharsMax);
        List<string> lines =
        [
            $"read {NodesText.Counted((uint)nodes.Count, "node")}: {names}",
            .. shown.Select(kind =>
                RowOf(kind.First(), width) + (kind.Count() > 1 ? $"  (and {kind.Count() - 1} like it)" : "")
            ),
        ];
        if (kinds.Count > RowsMax)
        {
            lines.Add($"and {kinds.Skip(RowsMax).Sum(kind => kind.Count())} more");
        }

        return string.Join("\n  ", lines);
    }

    /// <summary>The same for the servers that a topology has gained.</summary>
    public static string OfAdded(Topology before, Topology after) =>
        Of([
            .. after
                .Nodes.Where(node => before.FindNode(node.Name) is null)
                .Select(node => new DeclaredNode(
                    node.Name,
                    [.. node.Dies.Select(die => die.Grpc)],
                    node.Rack is { } rack ? [new(NodeLabel.Rack, rack)] : []
                )),
        ]);

    private static string KindOf(DeclaredNode node) =>
        $"{HostNaming.Stem(node.Name)} {node.Addresses.Count} {string.Join(' ', node.Labels.Select(label => label.Key))}";

    private static string RowOf(DeclaredNode node, int width)
    {
        var addresses = node.Addresses.Select(address => address.ToShortString(TopologyDie.GrpcPortDefault));
        var reached = string.Join(", ", addresses.DefaultIfEmpty("(by name)"));
        return $"{node.Name.PadRight(width)}  {reached}  {string.Join(' ', node.Labels)}".TrimEnd();
    }
}
