using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>An operator's label on a node, such as <c>rack=r12</c>.</summary>
/// <param name="Key">A <see cref="DnsLabel"/>.</param>
/// <param name="Value">A <see cref="SiteLabel"/>.</param>
public readonly record struct NodeLabel(string Key, string Value)
{
    /// <summary>The most labels that one node can have.</summary>
    public const int CountMax = 16;

    /// <summary>The key that gives an agent its <see cref="TopologyNode.Rack"/>.</summary>
    public const string Rack = "rack";

    public bool IsValid => DnsLabel.IsValid(Key) && SiteLabel.IsValid(Value);

    /// <inheritdoc />
    public override string ToString() => $"{Key}={Value}";
}
