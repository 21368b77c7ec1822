namespace ClusterRas.Node.HttpApi;

/// <summary>The descriptions of parameters that several routes have.</summary>
internal static class About
{
    public const string HostFilter = "Only these nodes, as a host list such as cn[001-100],login.";
    public const string Signature = "Only this crash signature, or its first digits.";
}
