using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Node;

/// <summary>Where this node is to listen: at the map's addresses, unless the command line says otherwise for a DIE.</summary>
internal sealed class ListenPlan(IReadOnlyList<string> given, bool isInsecure)
{
    /// <summary>Its peers decide which local address a host name stands for.</summary>
    public Topology? Topology { get; init; }

    /// <summary>The addresses of this node by one map, die0 first; what is wrong with them goes to <paramref name="problems"/>.</summary>
    public ImmutableArray<HostPort> For(TopologyNode node, List<string> problems)
    {
        var listen = node.Dies.Select(die => die.Grpc).ToArray();
        foreach (var text in given)
        {
            var parts = text.Split('=', 2);
            if (
                parts.Length == 2
                && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var die)
                && die < listen.Length
                && HostPort.TryParse(parts[1], out var address)
            )
            {
                listen[die] = address;
            }
            else
            {
                problems.Add(
                    $"--listen {text}: expected DIE=HOST:PORT with a DIE from 0 to {listen.Length - 1}, e.g. 0=127.0.0.1:7400"
                );
            }
        }

        for (var die = 0; die < listen.Length; die++)
        {
            var unresolved = ListenAddress.Resolve(Topology, node, die, listen[die], out listen[die]);
            if ((unresolved ?? WhyNot(node, listen[die])) is { } problem)
            {
                problems.Add(problem);
            }
        }

        if (listen is [var first, var second] && first == second)
        {
            problems.Add($"{node.Name} would listen on {first} twice; give each rail its own address or port");
        }

        return [.. listen];
    }

    /// <summary>Why this node may not listen there; null: it may.</summary>
    public string? WhyNot(TopologyNode node, HostPort address) =>
        !IPAddress.TryParse(address.Host, out var ip) || ip.IsIPv6LinkLocal
            ? $"{node.Name} would listen on {address}: expected a routable address of this machine; set one with --listen"
        : !IPAddress.IsLoopback(ip) && !isInsecure
            ? $"{node.Name} would listen on {address} without encryption or authentication; "
                + "set up TLS with rasctl init, or use --insecure on a trusted network"
        : null;
}
