using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The map that this node runs with, for whoever needs names and addresses; from any thread, always the newest.</summary>
internal sealed class CurrentTopology(TopologyStatus start)
{
    private const int NoMaster = -1;

    private volatile TopologyStatus topologyStatus = start;
    private volatile SiteDirectory nodes = new(start.Topology, start.Former, AgentRegistry.Empty);
    private volatile ClusterState state = ClusterState.Empty;
    private volatile int master = NoMaster;
    private volatile bool isStorageStalled;

    /// <summary>The members and agents.</summary>
    public SiteDirectory Nodes => nodes;

    /// <summary>The committed state, without waiting for the core.</summary>
    public ClusterState State => state;

    /// <summary>Null: none is known.</summary>
    public NodeId? Master => master is var id and not NoMaster ? new NodeId(id) : null;

    /// <summary>The ledger takes no writes, so <see cref="State"/> falls behind.</summary>
    public bool IsStorageStalled => isStorageStalled;

    /// <summary>The map itself.</summary>
    public Topology Topology => topologyStatus.Topology;

    /// <summary>Who has left it.</summary>
    public EquatableArray<FormerNode> Former => topologyStatus.Former;

    /// <summary>Host names and addresses of the nodes, and with their ports: where consoles of this cluster may be asked for.</summary>
    public IReadOnlySet<string> Hosts()
    {
        var hosts = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var die in Topology.Nodes.SelectMany(node => node.Dies))
        {
            hosts.Add(die.Grpc.Host);
            hosts.Add(die.Grpc.ToString());
        }

        return hosts;
    }

    /// <summary>The core has another one.</summary>
    public void Take(Effect.TopologyTaken taken) =>
        Take(new TopologyStatus(taken.Topology, taken.Version, taken.Former, []));

    /// <summary>A new core starts with this one.</summary>
    public void Take(TopologyStatus status) =>
        (topologyStatus, nodes) = (status, new(status.Topology, status.Former, nodes.Agents));

    /// <summary>Called on the core's thread after each step, before its effects are carried out.</summary>
    public void Follow(NodeMachine machine)
    {
        (nodes, state, master) = (machine.Nodes, machine.State, machine.Master?.Value ?? NoMaster);
        isStorageStalled = machine.StorageStalled is not null;
    }

    /// <summary>A member's or agent's name, also if it was removed; its number where none is known.</summary>
    public string Name(NodeId node) => nodes.NameOf(node);

    /// <summary>The member or agent of this name, also if it was removed; null: none had it.</summary>
    public NodeId? Find(string name) => nodes.FindEver(name);
}
