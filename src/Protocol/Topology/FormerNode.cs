using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A node that was removed from the topology. Its name is kept because its incidents remain.</summary>
public readonly record struct FormerNode(NodeId Node, string Name)
{
    /// <summary>The name of a current or removed node, or its id if it is neither.</summary>
    public static string NameOf(NodeId node, Topology topology, EquatableArray<FormerNode> former)
    {
        if (topology.FindNode(node) is { } known)
        {
            return known.Name;
        }

        foreach (var one in former)
        {
            if (one.Node == node)
            {
                return one.Name;
            }
        }

        return node.ToString();
    }
}
