using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The last accepted hello of each peer, and the state of the links to it as of the current step.</summary>
internal sealed class PeerView(NodeIdentity self, DiskId disk, LinkTable links, StepContext step) : IPeerView
{
    public Dictionary<NodeId, Message.Hello> Hellos { get; } = [];

    public PeerRestarts Restarts { get; } = new();

    public LinkTable Links => links;

    /// <summary>A peer that we hear already belongs to a cluster, so this is not the cluster's first start.</summary>
    public bool KnowsCluster => Hellos.Values.Any(peer => !peer.Cluster.IsNone && IsHeard(peer.Node));

    public bool IsHeard(NodeId node) => links.IsHeard(step.Now, node);

    public bool IsLinked(NodeId node) => links.IsLinked(node);

    public bool IsAgentDown(NodeId node) => links.HealthOf(step.Now, node) == NodeHealth.AgentDown;

    public bool IsSilentHere(NodeId node) => links.IsSilentHere(step.Now, node);

    public bool IsSilentAt(NodeId observer, NodeId node) => links.IsSilentAt(step.Now, observer, node);

    public BootIdentity? AnnouncedBoot(NodeId node) =>
        node == self.Node ? self.Boot : Hellos.GetValueOrDefault(node)?.Boot;

    /// <summary>The disk in the node's last hello, or null if none has arrived.</summary>
    public DiskId? AnnouncedDisk(NodeId node) => node == self.Node ? disk : Hellos.GetValueOrDefault(node)?.Disk;

    public VotePreference PreferenceOf(NodeId node) =>
        node == self.Node ? self.VotePreference : Hellos.GetValueOrDefault(node)?.VotePreference ?? default;

    /// <summary>The feature level in the peer's last hello; null: none has come.</summary>
    public int? LevelOf(NodeId node) => Hellos.GetValueOrDefault(node)?.SupportedFeatureLevel;
}
