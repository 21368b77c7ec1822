using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One node of the site's inventory, as an operator declared it.</summary>
/// <param name="Addresses">Empty: none were given.</param>
/// <param name="Labels">Sorted by key.</param>
public sealed record DeclaredNode(string Name, EquatableArray<HostPort> Addresses, EquatableArray<NodeLabel> Labels)
{
    /// <summary>An upper bound on its encoded size.</summary>
    public int BytesAtMost =>
        16
        + Name.Length
        + Addresses.Sum(static address => 16 + address.Host.Length)
        + Labels.Sum(static label => 8 + label.Key.Length + label.Value.Length);

    /// <summary>Validates a node that comes from a file, a call or a peer.</summary>
    /// <exception cref="FormatException">Something is invalid; the message says what.</exception>
    public static DeclaredNode Create(string name, IEnumerable<string> addresses, IEnumerable<NodeLabel> labels)
    {
        if (!DnsLabel.IsValid(name))
        {
            throw new FormatException($"the name {Spelling.Shown(name)} is not {DnsLabel.Form}");
        }

        var node = new DeclaredNode(
            name,
            [.. addresses.Select(text => AddressOf(name, text))],
            [.. labels.OrderBy(static label => label.Key, StringComparer.Ordinal)]
        );
        return node.Problem() is { } problem ? throw new FormatException($"{name} has {problem}") : node;
    }

    private static HostPort AddressOf(string name, string text) =>
        HostPort.TryParse(text, TopologyDie.GrpcPortDefault, out var address)
            ? address
            : throw new FormatException($"{name} has the address {Spelling.Shown(text)}; expected HOST or HOST:PORT");

    private string? Problem()
    {
        if (Addresses.Count > Limits.DieCountMax)
        {
            return $"more than {Limits.DieCountMax} addresses";
        }

        if (Labels.Count > NodeLabel.CountMax)
        {
            return $"more than {NodeLabel.CountMax} labels";
        }

        foreach (var label in Labels.Where(static label => !label.IsValid))
        {
            var expected = $"a key of {DnsLabel.Form}, and a value of {SiteLabel.Form}";
            return $"the label {Spelling.Shown(label.ToString())}; expected KEY=VALUE with {expected}";
        }

        var repeated = Labels.CountBy(static label => label.Key).FirstOrDefault(static key => key.Value > 1);
        return repeated.Key is null ? null : $"the label {repeated.Key} twice";
    }
}
