using System.Net;
using System.Text.Json.Serialization;

namespace ClusterRas.Security;

/// <summary>Which nodes a join token admits. An empty list does not limit.</summary>
/// <param name="Names">See <see cref="NamePattern"/>.</param>
/// <param name="Networks">In CIDR notation.</param>
public sealed record JoinScope(IReadOnlyList<string> Names, IReadOnlyList<string> Networks)
{
    /// <summary>The longest <see cref="ExpireAfterSeconds"/>: a year.</summary>
    public const long ExpireAfterSecondsMax = 366 * 86_400;

    /// <summary>A node that is down may return from another address, or take the address of a node that is down.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DynamicAddresses { get; init; }

    /// <summary>A node that has been down for this long is removed; 0: never.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ExpireAfterSeconds { get; init; }

    /// <summary>Whether a node may have this name.</summary>
    public bool Admits(string name) => Names.Count == 0 || Names.Any(pattern => NamePattern.Matches(pattern, name));

    /// <summary>Whether a node may have this address.</summary>
    public bool Admits(IPAddress address) =>
        Networks.Count == 0
        || Networks.Any(text => IPNetwork.TryParse(text, out var network) && network.Contains(address));
}
