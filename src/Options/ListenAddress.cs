using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Finds the local IP address on which a node listens when the topology gives it a host name.</summary>
public static class ListenAddress
{
    /// <summary>Resolves a host name to an address of this machine; an IP address is returned as it is.</summary>
    /// <returns>Why the node cannot listen there and what to do; null on success.</returns>
    public static string? Resolve(Topology? topology, TopologyNode node, int die, HostPort address, out HostPort local)
    {
        var peers = (topology?.Nodes ?? [])
            .Where(peer => peer.Id != node.Id && die < peer.Dies.Length)
            .Select(peer => peer.Dies[die].Grpc);
        return Resolve(address, [.. peers], new HostNetwork(), out local) is { } reason
            ? FormattableString.Invariant(
                $"{node.Name} cannot listen on {address}: {reason}, or set --listen {die}=IP:{address.Port}"
            )
            : null;
    }

    /// <summary>The same for given peers on the same rail and a given network.</summary>
    public static string? Resolve(
        HostPort address,
        IReadOnlyList<HostPort> peers,
        IHostNetwork network,
        out HostPort local
    )
    {
        local = address;
        if (!address.IsName)
        {
            return address.IsLinkLocal
                ? "link-local addresses are not supported; use another address in the topology"
                : null;
        }

        // A node dials from its listen address, so dual-stack nodes must all choose the same family.
        var family = peers
            .Where(peer => !peer.IsName)
            .Select(peer => IPAddress.Parse(peer.Host).AddressFamily)
            .FirstOrDefault(AddressFamily.InterNetwork);
        var resolved = Lookup(address);
        var own = resolved.FindAll(ip => !ip.IsIPv6LinkLocal && network.IsLocal(ip));
        if (own.Count == 0)
        {
            return resolved.Count == 0
                ? "the name does not resolve; add it to DNS or /etc/hosts"
                : $"it resolves to {string.Join(", ", resolved)}, which is link-local or not on this machine; correct DNS or /etc/hosts";
        }

        var chosen = own.Find(ip => !IPAddress.IsLoopback(ip)) ?? own[0];
        if (IPAddress.IsLoopback(chosen) && !address.IsLoopback && peers.Count > 0)
        {
            // Debian maps a machine's own name to 127.0.1.1. Peers know it by the address that faces them.
            var peer = peers.SelectMany(Lookup).FirstOrDefault(ip => !ip.IsIPv6LinkLocal);
            var facing =
                peer is null ? null
                : IPAddress.IsLoopback(peer) ? chosen
                : network.SourceFor(peer);
            if (facing is null or { IsIPv6LinkLocal: true })
            {
                return $"it resolves to the loopback address {chosen}, and no route to a peer was found; correct /etc/hosts";
            }

            chosen = facing;
        }

        if (!HostPort.TryParse(chosen.ToString(), address.Port, out var parsed))
        {
            return $"it resolves to {chosen}, which peers cannot connect to; correct DNS or /etc/hosts";
        }

        local = parsed;
        return null;

        // Sorted, so that round-robin DNS gives the same choice at every start.
        List<IPAddress> Lookup(HostPort host) =>
            host.IsName
                ?
                [
                    .. network
                        .Resolve(host.Host)
                        .OrderBy(ip => ip.AddressFamily != family)
                        .ThenBy(ip => ip.ToString(), StringComparer.Ordinal),
                ]
                : [IPAddress.Parse(host.Host)];
    }
}
