using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The highest feature level that a node supports.</summary>
/// <param name="Level">Null: unknown, because the node is not connected.</param>
public readonly record struct FeatureSupport(NodeId Node, int? Level);

/// <summary>What one node knows about support for feature levels. The committed level is in the <see cref="ClusterState"/>.</summary>
/// <param name="Supported">The highest level that this node supports.</param>
/// <param name="Nodes">Every node that has to support a level before it is raised.</param>
public sealed record FeatureLevelStatus(int Supported, EquatableArray<FeatureSupport> Nodes)
{
    /// <summary>The nodes that keep a cluster at <paramref name="level"/> from reaching <see cref="Supported"/>.</summary>
    public IEnumerable<NodeId> HeldBackBy(int level) =>
        Nodes.Where(node => level < Supported && (node.Level ?? level) < Supported).Select(static node => node.Node);
}

/// <summary>Raises the cluster's feature level once every node supports it, and keeps out nodes that do not.</summary>
internal sealed class FeatureLevelGate(
    NodeIdentity self,
    ActiveTopology activeTopology,
    Backend backend,
    PeerView peers
)
{
    /// <summary>Covers the topology, and voters that were removed from it but whose votes still count.</summary>
    public FeatureLevelStatus Status() =>
        new(
            self.SupportedFeatureLevel,
            [
                .. activeTopology
                    .Topology.Nodes.Select(static node => node.Id)
                    .Union(backend.RequiredNodes)
                    .Select(node => new FeatureSupport(
                        node,
                        node == self.Node ? self.SupportedFeatureLevel : Advertised(node)
                    )),
            ]
        );

    /// <summary>On the master, proposes the highest level that every node supports.</summary>
    /// <param name="appended">The state including uncommitted entries.</param>
    public void RaiseIfSupported(ClusterState appended)
    {
        if (!backend.Log.IsLeader || appended.FeatureLevel >= self.SupportedFeatureLevel)
        {
            return;
        }

        // Peers below LastRelease are refused, so that level is safe whoever is connected.
        var common = Math.Max(CommonLevel(appended), Math.Min(FeatureLevels.LastRelease, self.SupportedFeatureLevel));
        if (common > appended.FeatureLevel)
        {
            foreach (var payload in HandlerRegistry.Migration(appended))
            {
                backend.Log.Propose(payload);
            }

            backend.Log.Propose(new EntryPayload.FeatureLevelRaised(common));
        }
    }

    /// <summary>Why a peer cannot join a cluster at this level; null: it can.</summary>
    public string? RefusalOf(Message.Hello hello, int level)
    {
        var (name, supported) = (activeTopology.Name(hello.Node), hello.SupportedFeatureLevel);
        if (supported < FeatureLevels.LastRelease)
        {
            return $"{name} runs a release before {FeatureLevels.LastReleaseVersion}, which cannot share a cluster with this one: stop all servers and upgrade them together";
        }

        return supported < level
            ? $"the cluster is at feature level {level}, but {name} supports only level {supported}: upgrade rasd on that node"
            : null;
    }

    private int CommonLevel(ClusterState appended)
    {
        // No node has ever joined, so the cluster is new rather than in an upgrade. A node that has never been heard does not hold it back.
        if (appended is { FeatureLevel: FeatureLevels.Initial, NodeBoots.Count: 0 })
        {
            return Status().Nodes.Min(node => node.Level ?? peers.LevelOf(node.Node) ?? self.SupportedFeatureLevel);
        }

        // Go no higher while a topology change is uncommitted, because it may add a node whose level is unknown.
        return backend.Log.IsReady && appended.TopologyRecord.Version == activeTopology.Version
            ? Status().Nodes.Min(static node => node.Level ?? FeatureLevels.LastRelease)
            : FeatureLevels.LastRelease;
    }

    // A peer that is not connected may have been rolled back since its hello.
    private int? Advertised(NodeId node) => peers.IsLinked(node) && peers.IsHeard(node) ? peers.LevelOf(node) : null;
}
