using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The running cluster's topology.</summary>
/// <param name="Unconfirmed">No master has confirmed that this is the active version.</param>
/// <param name="Topology">A topology file. See schemas/topology.schema.json.</param>
public sealed record ActiveTopologyJson(ulong MapVersion, bool Unconfirmed, JsonElement Topology) : IReply
{
    public static ActiveTopologyJson Of(GetTopologyReply reply) =>
        new(reply.MapVersion, reply.Unconfirmed, JsonElement.Parse(reply.Text));
}
