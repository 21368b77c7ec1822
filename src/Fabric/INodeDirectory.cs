namespace ClusterRas.Fabric;

/// <summary>Resolves the ids, names and addresses of monitored nodes, whether or not they are cluster members.</summary>
public interface INodeDirectory
{
    /// <summary>All monitored nodes, by ascending id.</summary>
    IReadOnlyCollection<TopologyNode> Nodes { get; }

    /// <summary>The node with this id; null: none.</summary>
    TopologyNode? FindNode(NodeId id);

    /// <summary>The node with this lower-case name; null: none.</summary>
    TopologyNode? FindNode(string name);

    /// <summary>The node with this UVB address; null: none.</summary>
    TopologyNode? FindNode(Cna cna);

    /// <summary>The DIE with this eid, and its node; null: none.</summary>
    (TopologyNode Node, TopologyDie Die)? FindDie(Eid eid);

    /// <summary>The node that a node name, host name or address means; null if none or several.</summary>
    TopologyNode? FindHost(string hostName);

    /// <summary>The node's name, or its id as text if it is unknown.</summary>
    string NameOf(NodeId id);
}
