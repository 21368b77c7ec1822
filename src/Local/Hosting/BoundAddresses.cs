namespace ClusterRas.Node;

/// <summary>How a server that refuses a join names the addresses that the name is bound to (agents.proto).</summary>
internal static class BoundAddresses
{
    public const string Trailer = "clusterras-bound-addresses";
}
