using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>A member's kernel reports to the other members.</summary>
internal sealed class MemberArmingView(
    NodeStatus status,
    ImmutableArray<HostPort> listening,
    ImmutableArray<byte> clusterKey,
    PanicReportingTracker tracker,
    ShutdownWait shutdown
) : IArmingView
{
    private static readonly TimeSpan HeardWithin = TimeSpan.FromSeconds(10);

    public Instant At => status.At;

    public NodeId Node => status.Node;

    public BootIdentity Boot => status.Boot;

    public byte[] Key => BootKey.Derive(clusterKey, Topology.Cluster, Node, Boot);

    public BlockingTimeouts Windows => Topology.FindNode(Node) is { } self ? Topology.TimeoutsOf(self) : default;

    public ImmutableArray<HostPort> Listening => listening;

    public IEnumerable<TopologyNode> Peers =>
        Topology.FindNode(Node) is null ? [] : Topology.Nodes.Where(peer => peer.Id != Node);

    public NodeId? Master => status.Master;

    // With etcd any one survivor can ack.
    public bool SpreadsTargets => status.Store is not null;

    private Topology Topology => status.TopologyStatus.Topology;

    public bool IsVoter(NodeId peer) => status.Voters.Any(voter => voter.Node == peer);

    public string? WhyNoWitness(TopologyNode peer, Die rail)
    {
        var within = HeardWithin + status.Options.SuspectAfter;
        var isHeard = status.Links.Any(link =>
            link.Link.Peer == peer.Id && link.Link.Die == rail && link.HeardAgo < within
        );
        return !isHeard || tracker.LastBootOf(peer.Id) is null ? $"no heartbeat from {peer.Name}"
            : !tracker.CanVerifyUs(peer.Id) ? $"{peer.Name} does not have this node's cluster key"
            : null;
    }

    public bool CanAckReboot(bool isStopping) => shutdown.CanAckKernel(status, isStopping);
}
