using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Fabric.Rules;

/// <summary>Checks that each node's server_cna lists every other node and not itself, and that the lists are symmetric.</summary>
internal static class CnaListRule
{
    public static void Check(IReadOnlyList<DraftNode> declared, ProblemList problems)
    {
        // If no node has a list, UVB is not in use, so there are no gaps to report.
        if (declared.All(node => node.Peers!.Cnas is null))
        {
            return;
        }

        var owners = declared.Where(node => node.Cna is not null).ToLookup(node => node.Cna!.Value);
        var layer = new PeerLayer<Cna>("server_cna", declared, node => node.Cna?.Value, keepsGaps: false);
        foreach (var node in declared)
        {
            var list = node.Peers!.Cnas;
            var items = list?.Items ?? [];
            foreach (var own in items.Where(item => item.Value == node.Cna?.Value).Take(1))
            {
                problems.Add(
                    own.At,
                    TopologyProblemCode.OwnCna,
                    $"{node.Owner}: server_cna includes its own CNA, {own.Value}",
                    "only other nodes' CNAs",
                    "remove it"
                );
            }

            var unknown = items.Where(item => !owners.Contains(item.Value) && !IsOfNameless(item));
            layer.Add(node, list, items.SelectMany(item => owners[item.Value]), unknown);
        }

        layer.Check(problems);

        // A node without a CNA has already been reported. An unknown CNA that is probably that node's is not a second mistake.
        bool IsOfNameless(Located<Cna> item) =>
            declared.Any(node =>
                node.Cna is null && !node.Peers!.Cnas?.Items.Exists(own => own.Value == item.Value) != false
            );
    }
}
