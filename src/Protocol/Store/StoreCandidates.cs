using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Orders the candidates for master. With an external store any node can be master, and the order only avoids needless
/// races.</summary>
internal sealed class StoreCandidates(BackendContext context)
{
    /// <summary>The standbys are the first candidates that could replace the master. They hold copies of reports and campaign one after
    /// another. The other nodes campaign together, after them.</summary>
    private const int Standbys = 4;

    private readonly NodeIdentity self = context.Identity;
    private readonly ActiveTopology activeTopology = context.ActiveTopology;
    private readonly PeerView peers = context.Peers;

    /// <summary>All nodes, with those of the topology's <c>control</c> list first.</summary>
    public IEnumerable<NodeId> InOrder =>
        activeTopology.Topology.ControlGroup.Union(activeTopology.Topology.Nodes.Select(node => node.Id));

    /// <summary>How many nodes this node has two-way contact with, itself included.</summary>
    public int Reach => activeTopology.Topology.Nodes.Count(node => IsReached(node.Id));

    /// <summary>This node is in the topology and understands the whole log.</summary>
    public bool MayLead =>
        !activeTopology.IsTakenOut && context.States.Committed.FeatureLevel <= self.SupportedFeatureLevel;

    /// <summary>The node is reported to be going down.</summary>
    public bool IsReported(NodeId node) => context.Host.ReportOn(node) is not null;

    public bool IsLeaving(NodeId node) => context.States.Committed.Group.IsStopping(node) || !activeTopology.Has(node);

    /// <summary>Why a node should not become master, or null if it may.</summary>
    public string? Obstacle(NodeId node)
    {
        if (!IsReached(node) || (node != self.Node && !peers.IsLinked(node)))
        {
            return "it does not answer the master";
        }

        if (IsReported(node))
        {
            return "it is reported to be going down";
        }

        return IsLeaving(node) ? "it is being drained or removed" : null;
    }

    public IEnumerable<NodeId> StandbysOf(NodeId? master) =>
        InOrder.Where(node => node != master && Obstacle(node) is null).Take(Standbys);

    /// <summary>How many turns of <c>SeatDelay</c> this node waits before it campaigns. A node that should not become master goes
    /// last.</summary>
    public int Rank(NodeId? master) =>
        Obstacle(self.Node) is null ? StandbysOf(master).TakeWhile(node => node != self.Node).Count() : Standbys + 1;

    /// <summary>Whether the signal's sender would be a better master after a partition: this node reaches at most half of the nodes, and
    /// the sender reaches more than this node does and is not leaving.</summary>
    public bool IsOutreachedBy(StoreSignal signal) =>
        Reach is var reach
        && reach * 2 <= activeTopology.Topology.Nodes.Length
        && signal.Reach > reach
        && !IsLeaving(signal.Node);

    private bool IsReached(NodeId node) =>
        node == self.Node || (peers.IsHeard(node) && !peers.IsSilentAt(node, self.Node));
}
