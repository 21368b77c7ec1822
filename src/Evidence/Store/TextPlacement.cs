using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>Which nodes hold a text.</summary>
public static class TextPlacement
{
    /// <summary>Live nodes that hold each text.</summary>
    public const int Copies = 3;

    /// <summary>This node and its live peers, in ring order from a place that the digest picks. The first ones hold the text.</summary>
    public static IEnumerable<NodeId> Ring(NodeStatus status, string digest)
    {
        var nodes = status.TopologyStatus.Topology.Nodes;
        return Enumerable
            .Range(Convert.ToInt32(digest[..4], 16), nodes.Length)
            .Select(at => at % nodes.Length)
            .Where(at => nodes[at].Id == status.Node || IsLive(at))
            .Select(at => nodes[at].Id);

        // A node that has just panicked still looks up, and a copy to it would hold its own stack trace back.
        bool IsLive(int at) =>
            status.Health[at] is NodeHealth.Up or NodeHealth.Degraded && status.State.OpenFatal(nodes[at].Id) is null;
    }
}
