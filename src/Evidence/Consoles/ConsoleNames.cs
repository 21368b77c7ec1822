using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Matches consoles to nodes. Only whole names match: n3.other.org may be another cluster's machine.</summary>
public static class ConsoleNames
{
    /// <summary>The names that a node's console may have, best first.</summary>
    public static IEnumerable<string> Of(TopologyNode node) =>
        node
            .Dies.Where(static die => die.Grpc is { IsName: true, IsLoopback: false })
            .Select(static die => die.Grpc.Host)
            .Prepend(node.Name)
            .Distinct();

    /// <summary>Which of the consoles is the node's; null: none.</summary>
    public static string? Find(TopologyNode node, IEnumerable<string> consoles) =>
        Of(node).FirstOrDefault(consoles.Contains);
}
