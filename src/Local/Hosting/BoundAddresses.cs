namespace ClusterRas.Local;

/// <summary>How a server that refuses a join names the addresses that the name is bound to (agents.proto).</summary>
public static class BoundAddresses
{
    public const string Trailer = "clusterras-bound-addresses";
}
