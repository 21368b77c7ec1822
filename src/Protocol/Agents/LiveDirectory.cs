using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A directory that always reflects the active topology and the committed agents.</summary>
internal sealed class LiveDirectory(ActiveTopology activeTopology, StateVersions states) : INodeDirectory
{
    /// <summary>The same instance until a node changes.</summary>
    public SiteDirectory Current =>
        field =
            ReferenceEquals(field?.Members, activeTopology.Topology)
            && ReferenceEquals(field.Agents, states.Committed.Agents)
                ? field
                : new SiteDirectory(activeTopology.Topology, activeTopology.Former, states.Committed.Agents);

    public IReadOnlyCollection<TopologyNode> Nodes => Current.Nodes;

    public TopologyNode? FindNode(NodeId id) => Current.FindNode(id);

    public TopologyNode? FindNode(string name) => Current.FindNode(name);

    public TopologyNode? FindNode(Cna cna) => Current.FindNode(cna);

    public (TopologyNode Node, TopologyDie Die)? FindDie(Eid eid) => Current.FindDie(eid);

    public TopologyNode? FindHost(string hostName) => Current.FindHost(hostName);

    public string NameOf(NodeId id) => Current.NameOf(id);
}
