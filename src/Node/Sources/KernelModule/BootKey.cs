using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Derives the key that a kernel gets. The cluster key itself never enters the kernel.</summary>
internal static class BootKey
{
    /// <summary>The key of one boot of one node.</summary>
    public static byte[] Derive(ImmutableArray<byte> clusterKey, string cluster, NodeId node, BootIdentity boot) =>
        HMACSHA256.HashData(
            clusterKey.AsSpan(),
            Encoding.ASCII.GetBytes(
                FormattableString.Invariant(
                    $"clusterras kernel key 1 {cluster} {node.Value} {boot.Id.Value:x32} {boot.Counter}"
                )
            )
        );

    /// <summary>A public, non-zero name for a cluster key, by which nodes tell whether they share it.</summary>
    public static uint IdOf(ImmutableArray<byte> clusterKey) =>
        BinaryPrimitives.ReadUInt32BigEndian(HMACSHA256.HashData(clusterKey.AsSpan(), "clusterras key id 1"u8)) | 1;
}
