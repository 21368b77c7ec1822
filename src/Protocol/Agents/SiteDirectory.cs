using System.Collections;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The members and agents of a cluster at one point of its log. Immutable.</summary>
/// <param name="former">Members that earlier topologies had.</param>
public sealed class SiteDirectory(Topology members, EquatableArray<FormerNode> former, AgentRegistry agents)
    : INodeDirectory
{
    /// <summary>The servers.</summary>
    public Topology Members => members;

    /// <summary>The agents, and the labels of all nodes.</summary>
    public AgentRegistry Agents => agents;

    /// <inheritdoc />
    public IReadOnlyCollection<TopologyNode> Nodes => new AllNodes(this);

    /// <inheritdoc />
    public TopologyNode? FindNode(NodeId id) =>
        id.IsAgent ? Describe(agents.Active.GetValueOrDefault(id)) : members.FindNode(id);

    /// <inheritdoc />
    public TopologyNode? FindNode(string name) => members.FindNode(name) ?? Describe(agents.Find(name));

    /// <inheritdoc />
    public TopologyNode? FindNode(Cna cna) => members.FindNode(cna);

    /// <inheritdoc />
    public (TopologyNode Node, TopologyDie Die)? FindDie(Eid eid) => members.FindDie(eid);

    /// <inheritdoc />
    public TopologyNode? FindHost(string hostName)
    {
        if (members.FindHost(hostName) is { } member)
        {
            return member;
        }

        if (HostPort.TryParse(hostName, TopologyDie.GrpcPortDefault, out var address) && !address.IsName)
        {
            return agents.At(address.Host) is [.., var latest] ? FindNode(latest) : null;
        }

        return Describe(agents.Find(HostName.FirstLabel(hostName)));
    }

    /// <summary>The server or agent of this name, also if it is only declared; null: none.</summary>
    public NodeId? IdOf(string name) => members.FindNode(name)?.Id ?? agents.IdOf(name);

    /// <summary>For lists. Unlike <see cref="FindNode(NodeId)"/> it knows agents that are only declared, which may have no address.</summary>
    public TopologyNode? Listed(NodeId id) => id.IsAgent ? Describe(agents.Listed(id)) : members.FindNode(id);

    /// <summary>A node's labels, sorted by key. A server without a <c>rack</c> label gets one from its rack in the topology.</summary>
    public EquatableArray<NodeLabel> LabelsOf(NodeId id)
    {
        var labels = agents.LabelsOf(id);
        if (id.IsAgent || members.FindNode(id)?.Rack is not { } rack)
        {
            return labels;
        }

        var all = labels.Append(new(NodeLabel.Rack, rack)).DistinctBy(static label => label.Key);
        return [.. all.OrderBy(static label => label.Key, StringComparer.Ordinal)];
    }

    /// <summary>How many servers and agents have each label.</summary>
    public IReadOnlyDictionary<NodeLabel, int> LabelCounts =>
        field ??= members
            .Nodes.Select(static node => node.Id)
            .Concat(agents.Active.Keys)
            .Concat(agents.Expected.Keys)
            .SelectMany(node => LabelsOf(node))
            .CountBy(static label => label)
            .ToDictionary();

    /// <summary>Also knows the names of removed nodes.</summary>
    public string NameOf(NodeId id) =>
        id.IsAgent
            ? (agents.Listed(id) ?? agents.Former.GetValueOrDefault(id))?.Name ?? id.ToString()
            : FormerNode.NameOf(id, members, former);

    /// <summary>The node of this name, or else the removed node that had it last; null: none.</summary>
    public NodeId? FindEver(string name) =>
        IdOf(name)
        ?? agents.Former.Values.LastOrDefault(agent => agent.Name == name)?.Node
        ?? former.Where(node => node.Name == name).Select(static node => (NodeId?)node.Node).FirstOrDefault();

    /// <summary>The names of removed servers and agents. Some may be in use again.</summary>
    public IEnumerable<string> RemovedNames() =>
        agents.Former.Values.Select(static agent => agent.Name).Concat(former.Select(static node => node.Name));

    private TopologyNode? Describe(AgentRecord? agent) =>
        agent is null
            ? null
            : TopologyNode.OfAgent(agent.Node, agent.Name, agent.Addresses) with
            {
                Rack = agents.LabelsOf(agent.Node).FirstOrDefault(static label => label.Key == NodeLabel.Rack).Value,
            };

    private sealed class AllNodes(SiteDirectory site) : IReadOnlyCollection<TopologyNode>
    {
        public int Count => site.Members.Nodes.Length + site.Agents.Active.Count;

        public IEnumerator<TopologyNode> GetEnumerator() =>
            site.Members.Nodes.Concat(site.Agents.Active.Values.Select(agent => site.Describe(agent)!)).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
