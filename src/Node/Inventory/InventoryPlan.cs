using ClusterRas.Node.Services;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Inventory;

/// <summary>The entries that bring a list of nodes into the log.</summary>
internal static class InventoryPlan
{
    // Well below the smallest request limit that docs/etcd.md allows.
    private const int EntryBytesMax = 128 * 1024;

    /// <summary>Declares the nodes that the cluster does not have.</summary>
    public static List<EntryPayload.NodesDeclared> Declarations(
        SiteDirectory site,
        IEnumerable<DeclaredNode> nodes,
        Warrant warrant
    )
    {
        var (batches, bytes) = (new List<List<DeclaredNode>>(), 0);
        foreach (var node in nodes.Where(node => site.IdOf(node.Name) is null))
        {
            bytes += node.BytesAtMost;
            if (batches is [] or [.., { Count: EntryPayload.NodesDeclared.NodesPerEntryMax }] || bytes > EntryBytesMax)
            {
                batches.Add([]);
                bytes = node.BytesAtMost;
            }

            batches[^1].Add(node);
        }

        return batches.ConvertAll(batch => new EntryPayload.NodesDeclared(default, [.. batch], warrant));
    }

    /// <summary>Sets the given labels of the nodes that the cluster has, and keeps their other labels.</summary>
    /// <exception cref="FormatException">A node would have too many labels.</exception>
    public static List<EntryPayload.NodesLabelled> Labels(
        SiteDirectory site,
        IEnumerable<DeclaredNode> nodes,
        Warrant warrant
    )
    {
        var changes = new List<(Fabric.NodeId Node, EquatableArray<NodeLabel> Labels)>();
        foreach (var node in nodes)
        {
            if (site.IdOf(node.Name) is { } id && !node.Labels.All(site.LabelsOf(id).Contains))
            {
                var merged = node.Labels.Concat(site.Agents.LabelsOf(id)).DistinctBy(static label => label.Key);
                changes.Add((id, [.. merged.OrderBy(static label => label.Key, StringComparer.Ordinal)]));
            }
        }

        var full = changes.Where(static change => change.Labels.Count > NodeLabel.CountMax);
        if (NodeResolver.Shown(full.Select(change => site.NameOf(change.Node))) is { Length: > 0 } hosts)
        {
            throw new FormatException($"{hosts} would have more than {NodeLabel.CountMax} labels");
        }

        // The hash code of a label set covers only its ends, so its text is the key.
        return
        [
            .. changes
                .GroupBy(static change => change.Labels.ToString())
                .Select(same => new EntryPayload.NodesLabelled(
                    [.. same.Select(static change => change.Node).Order()],
                    same.First().Labels,
                    warrant
                )),
        ];
    }

    /// <summary>What a server may take from its file without undoing an operator's removal or labels.</summary>
    public static List<DeclaredNode> Untouched(SiteDirectory site, IEnumerable<DeclaredNode> nodes)
    {
        var removed = site.RemovedNames().ToHashSet();
        return
        [
            .. nodes.Where(node =>
                site.IdOf(node.Name) is { } id ? !site.Agents.WasLabelled(id) : !removed.Contains(node.Name)
            ),
        ];
    }
}
