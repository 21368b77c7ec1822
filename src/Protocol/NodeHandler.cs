using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The handler that represents one node's xalarm subscribers. Only reports from that node call it.</summary>
/// <remarks>The scope is in the name, so the log format is unchanged. An older master calls it for all nodes, which it ignores.</remarks>
public static class NodeHandler
{
    private const string Prefix = "xalarm-on-";

    /// <summary>The node's handler. The node id replaces a name that is too long.</summary>
    public static string NameOf(TopologyNode node) =>
        DnsLabel.IsValid(Prefix + node.Name)
            ? Prefix + node.Name
            : FormattableString.Invariant($"{Prefix}-{node.Id.Value}");

    /// <summary>False only for the handler of another node.</summary>
    internal static bool Serves(HandlerDeclaration handler, TopologyNode? witness) =>
        !handler.Name.StartsWith(Prefix, StringComparison.Ordinal)
        || (witness is not null && handler.Name == NameOf(witness));
}
