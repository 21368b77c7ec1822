using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Verifies kernels' datagrams, and remembers each node's last key, since a panic is dozens of them. Thread-safe.</summary>
internal sealed class BootKeyCache(ImmutableArray<ImmutableArray<byte>> clusterKeys, Func<string> cluster)
{
    [ThreadStatic]
    private static (byte[] Key, IncrementalHash Hash)? signer;

    private readonly ConcurrentDictionary<NodeId, (BootIdentity Boot, byte[] Key)> verified = [];

    /// <summary>The key that the datagram is signed with; null: none of this cluster.</summary>
    public byte[]? KeyOf(ReadOnlySpan<byte> datagram, NodeId node, BootIdentity boot, bool isLogPiece = false)
    {
        if (
            verified.TryGetValue(node, out var last)
            && last.Boot == boot
            && (isLogPiece ? IsSigned(datagram, last.Key) : KernelDatagram.IsSigned(datagram, last.Key))
        )
        {
            return last.Key;
        }

        foreach (var clusterKey in clusterKeys)
        {
            var key = BootKey.Derive(clusterKey, cluster(), node, boot);
            if (KernelDatagram.IsSigned(datagram, key))
            {
                // Removed agents leave their entries behind.
                if (last.Key is null && verified.Count > 2 * Limits.AgentCountMax)
                {
                    verified.Clear();
                }

                verified[node] = (boot, key);
                return key;
            }
        }

        return null;
    }

    /// <summary>Checks a datagram that is framed. The pieces of a log come in a row, and setting up the key costs more than hashing one.</summary>
    public static bool IsSigned(ReadOnlySpan<byte> datagram, byte[] key)
    {
        if (signer is not var (lastKey, hash) || lastKey != key)
        {
            var next = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
            signer?.Hash.Dispose();
            signer = (key, hash = next);
        }

        return KernelDatagram.IsSigned(datagram, hash);
    }
}
