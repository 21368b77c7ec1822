using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Transport;

/// <summary>Derives a key for each direction of each link from the cluster keys, for traffic that TLS does not carry.</summary>
/// <param name="clusterKeys">The first signs; all verify.</param>
public sealed class PacketKeys(ImmutableArray<ImmutableArray<byte>> clusterKeys, string cluster, NodeId self)
{
    /// <summary>This node.</summary>
    public NodeId Self => self;

    /// <summary>A new authenticator for this node's end of a link.</summary>
    public PacketAuthenticator For(LinkId link) =>
        new(
            Derive(clusterKeys[0], link, self, link.Peer),
            [.. clusterKeys.Select(key => Derive(key, link, link.Peer, self))]
        );

    private byte[] Derive(ImmutableArray<byte> key, LinkId link, NodeId from, NodeId to) =>
        HMACSHA256.HashData(
            key.AsSpan(),
            Encoding.ASCII.GetBytes(
                FormattableString.Invariant(
                    $"clusterras packet key 1 {cluster} {(int)link.Transport} {link.Die.Value} {from.Value} {to.Value}"
                )
            )
        );
}
