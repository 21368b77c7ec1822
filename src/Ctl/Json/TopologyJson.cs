using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl topology show prints: the file's own members, the digest, and all links that it plans.</summary>
internal sealed record TopologyJson(string Digest, FileJson Map, IEnumerable<PlannedLinkJson> Links) : ICtlReply
{
    public static TopologyJson Of(Topology topology) =>
        new(
            topology.Digest.ToString(),
            new(TopologyFile.Write(topology)),
            PlannedLink.AllOf(topology).Select(link => PlannedLinkJson.Of(topology, link))
        );
}

internal sealed record PlannedLinkJson(IEnumerable<string> Nodes, int? Die, string Transport)
{
    public static PlannedLinkJson Of(Topology topology, PlannedLink link) =>
        new(
            [topology[link.Lower].Name, topology[link.Higher].Name],
            DieOf(link.Die, link.Transport),
            WordOf(link.Transport)
        );

    /// <summary>UVB has no rails.</summary>
    public static int? DieOf(Die die, TransportKind transport) => transport == TransportKind.Uvb ? null : die.Value;

    /// <summary>As in proto files.</summary>
    public static string WordOf(TransportKind transport) =>
        transport switch
        {
            TransportKind.Urma => "urma",
            TransportKind.Uvb => "uvb",
            _ => "grpc",
        };
}

/// <summary>The text of a JSON file, written on one line.</summary>
[JsonConverter(typeof(JsonScalarConverter<FileJson>))]
internal sealed record FileJson(string Text) : JsonScalar
{
    public override void Write(Utf8JsonWriter json) => json.WriteRawValue(JsonNode.Parse(Text)!.ToJsonString());
}
