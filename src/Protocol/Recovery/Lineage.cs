using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Protocol;

/// <summary>A hash of the quorum recoveries that a node knows. Nodes with different lineages exchange no consensus messages (R4).</summary>
/// <remarks>A count of recoveries would not do: operators on two sides of a partition may each perform recovery 1. If an operator
/// bootstrapped the cluster with voters missing, the hash includes the cluster id, since two such bootstraps can compete. The value is zero
/// only if there is nothing to hash.</remarks>
public readonly record struct Lineage(ulong Value)
{
    public static Lineage Of(ClusterId cluster, EquatableArray<RecoveryMark> recoveries)
    {
        if (recoveries.Count == 0 && !cluster.IsOrdered)
        {
            return default;
        }

        var text = new StringBuilder();
        if (cluster.IsOrdered)
        {
            text.Append(CultureInfo.InvariantCulture, $"{cluster.Value:x32}\n");
        }

        foreach (var mark in recoveries)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{mark.Epoch} {mark.BaseTerm} {mark.BaseIndex} {mark.Survivor.Node.Value} {mark.Survivor.Disk.Value:x32}\n"
            );
        }

        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString()));
        return new Lineage(System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(hash) | 1);
    }

    /// <inheritdoc />
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
