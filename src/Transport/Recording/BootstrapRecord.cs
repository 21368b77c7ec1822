using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Transport.Recording;

/// <summary>Records an operator's order to bootstrap the cluster without some voters.</summary>
internal static class BootstrapRecord
{
    public static V1.RecordedFounding Write(Input.BootstrapOrdered input)
    {
        var (by, why, unixMs) = input.Audit;
        var wire = new V1.RecordedFounding
        {
            Nonce = input.Nonce,
            StartsEmpty = input.StartsEmpty,
            Warrant = new V1.Warrant
            {
                By = by,
                Why = why,
                UnixMs = (ulong)unixMs,
            },
        };
        wire.Without.Add(input.Without.Select(node => (uint)node.Value));
        return wire;
    }

    public static Input.BootstrapOrdered Read(V1.RecordedFounding wire, ref FieldCheck check)
    {
        var without = new List<NodeId>();
        foreach (var node in wire.Without)
        {
            without.Add(check.Node(true, node, "node"));
        }

        var said = wire.Warrant ?? new V1.Warrant();
        return new Input.BootstrapOrdered(
            wire.Nonce,
            [.. without],
            new AuditDetails(said.By, said.Why, (long)said.UnixMs)
        )
        {
            StartsEmpty = wire.StartsEmpty,
        };
    }
}
