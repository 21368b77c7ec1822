using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The handler that represents one node's xalarm subscribers, which are the local programs that listen to sysSentry's alarms. Only
/// reports that this node has witnessed call it.</summary>
/// <remarks>A handler's declaration has no field for a node, so the node is part of its name, as in <c>xalarm-on-n7</c>.</remarks>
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
