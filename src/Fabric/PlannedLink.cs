using System.Collections.Immutable;

namespace ClusterRas.Fabric;

/// <summary>A link that the topology calls for between two nodes. It is the same value at both ends.</summary>
/// <param name="Lower">The node with the lower id.</param>
/// <param name="Higher">The node with the higher id.</param>
/// <param name="Die">The rail. UVB has no rails and is listed under die0, whose messages it carries.</param>
public readonly record struct PlannedLink(NodeId Lower, NodeId Higher, Die Die, TransportKind Transport)
{
    /// <summary>All links of a topology, ordered by transport, DIE and nodes.</summary>
    /// <remarks>
    /// gRPC connects all nodes. If a jetty is set, URMA does too, except for the listed gaps. UVB connects all nodes that have a CNA.
    /// </remarks>
    public static ImmutableArray<PlannedLink> AllOf(Topology topology)
    {
        var gaps = topology.Ub.Gaps.ToHashSet();
        var links = ImmutableArray.CreateBuilder<PlannedLink>();
        foreach (var transport in Enum.GetValues<TransportKind>())
        {
            for (var die = 0; die < topology.DieCount; die++)
            {
                links.AddRange(
                    from at in Enumerable.Range(0, topology.Nodes.Length)
                    from other in topology.Nodes.Skip(at + 1)
                    let node = topology.Nodes[at]
                    where IsPlanned(topology, gaps, node, other, new Die(die), transport)
                    select new PlannedLink(node.Id, other.Id, new Die(die), transport)
                );
            }
        }

        return links.ToImmutable();
    }

    private static bool IsPlanned(
        Topology topology,
        HashSet<LinkGap> gaps,
        TopologyNode node,
        TopologyNode other,
        Die die,
        TransportKind transport
    ) =>
        transport switch
        {
            TransportKind.Urma => topology.Ub.Jetty is not null
                && !gaps.Contains(LinkGap.Between(die, node.Id, other.Id)),
            TransportKind.Uvb => die.Value == 0 && node.Cna is not null && other.Cna is not null,
            _ => true,
        };
}
