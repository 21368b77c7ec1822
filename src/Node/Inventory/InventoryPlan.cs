using ClusterRas.Node.Services;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Inventory;

/// <summary>The entries that bring a list of nodes into the log.</summary>
internal static class InventoryPlan
{
    // Well below the smallest request limit that docs/guides/etcd.md allows.
    private const int EntryBytesMax = 128 * 1024;

    // Fits that size with the longest names and addresses.
    private const int CorrectionsPerEntry = 200;

    /// <summary>Declares the nodes that the cluster does not have.</summary>
    public static List<EntryPayload.NodesDeclared> Declarations(
        SiteDirectory site,
        IEnumerable<DeclaredNode> nodes,
        AuditDetails audit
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

        return batches.ConvertAll(batch => new EntryPayload.NodesDeclared(default, [.. batch], audit));
    }

    /// <summary>Gives the listed addresses to the nodes that have never joined.</summary>
    public static List<EntryPayload.NodesDeclared> Corrections(
        SiteDirectory site,
        IEnumerable<DeclaredNode> nodes,
        AuditDetails audit
    )
    {
        var changes =
            from node in nodes
            let known = ExpectedOf(site, node)
            where known is not null && node.Addresses.Count > 0 && node.Addresses != known.Addresses
            orderby known.Node.Value
            select (Id: known.Node, Node: node with { Labels = [] });

        // The ids of one entry are consecutive.
        return
        [
            .. changes
                .Index()
                .GroupBy(static one => one.Item.Id.Value - one.Index, static one => one.Item)
                .SelectMany(static run => run.Chunk(CorrectionsPerEntry))
                .Select(run => new EntryPayload.NodesDeclared(
                    run[0].Id,
                    [.. run.Select(static one => one.Node)],
                    audit
                )),
        ];
    }

    /// <summary>Why the addresses of the new and corrected nodes cannot be declared; null: they can.</summary>
    public static string? Conflict(SiteDirectory site, IEnumerable<DeclaredNode> nodes)
    {
        var agents = site.Agents;
        var known = agents
            .Expected.Values.Select(static agent => new DeclaredNode(agent.Name, agent.Addresses, []))
            .Concat(agents.Active.Values.Select(agent => new DeclaredNode(agent.Name, [.. Held(agent)], [])));
        return AddressConflicts.Find(site.Members, known, nodes.Where(IsChange));

        IEnumerable<Fabric.HostPort> Held(AgentRecord agent) =>
            agent.Addresses.Where(address => agents.Has(agent.Node, address.Host));

        bool IsChange(DeclaredNode node) =>
            node.Addresses.Count > 0
            && agents.Find(node.Name) is null
            && ExpectedOf(site, node)?.Addresses != node.Addresses;
    }

    /// <summary>The agents that have joined without one of the IP addresses that are listed for them.</summary>
    public static IEnumerable<string> JoinedElsewhere(SiteDirectory site, IEnumerable<DeclaredNode> nodes) =>
        from node in nodes
        let agent = site.Agents.Find(node.Name)
        where agent is not null
        where node.Addresses.Any(given => !given.IsName && agent.Addresses.All(own => own.Host != given.Host))
        select node.Name;

    /// <summary>One order for each set of listed labels that some known node lacks. The master merges them with its other labels.</summary>
    /// <exception cref="FormatException">A node would have too many labels.</exception>
    public static List<Order> Labels(SiteDirectory site, IEnumerable<DeclaredNode> nodes, AuditDetails audit)
    {
        var changes = new List<(Fabric.NodeId Node, EquatableArray<NodeLabel> Labels)>();
        foreach (var node in nodes)
        {
            if (site.IdOf(node.Name) is { } id && !node.Labels.All(site.LabelsOf(id).Contains))
            {
                changes.Add((id, node.Labels));
            }
        }

        var full = changes.Where(change =>
            change.Labels.UnionBy(site.Agents.LabelsOf(change.Node), static label => label.Key).Count()
            > NodeLabel.CountMax
        );
        if (NodeResolver.Shown(full.Select(change => site.NameOf(change.Node))) is { Length: > 0 } hosts)
        {
            throw new FormatException($"{hosts} would have more than {NodeLabel.CountMax} labels");
        }

        // The hash code of a label set covers only its ends, so its text is the key.
        return
        [
            .. changes
                .GroupBy(static change => change.Labels.ToString())
                .Select(same => new Order.Label(same.First().Labels, [], audit)
                {
                    Nodes = [.. same.Select(static change => change.Node).Order()],
                }),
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

    private static AgentRecord? ExpectedOf(SiteDirectory site, DeclaredNode node) =>
        site.IdOf(node.Name) is { } id ? site.Agents.Expected.GetValueOrDefault(id) : null;
}
