using System.Net;

namespace ClusterRas.Security;

/// <summary>Which nodes a join token admits. An empty list does not limit.</summary>
/// <param name="Names">See <see cref="NamePattern"/>.</param>
/// <param name="Networks">In CIDR notation.</param>
public sealed record JoinScope(IReadOnlyList<string> Names, IReadOnlyList<string> Networks)
{
    /// <summary>Whether a node may have this name.</summary>
    public bool Admits(string name) => Names.Count == 0 || Names.Any(pattern => NamePattern.Matches(pattern, name));

    /// <summary>Whether a node may have this address.</summary>
    public bool Admits(IPAddress address) =>
        Networks.Count == 0
        || Networks.Any(text => IPNetwork.TryParse(text, out var network) && network.Contains(address));
}
