using System.Text.Json;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Json;

/// <summary>A map for programs: the file's own members, the digest, and all links that it plans.</summary>
internal static class TopologyJson
{
    public static void Write(Utf8JsonWriter json, Topology topology)
    {
        json.WriteString("digest", topology.Digest.ToString());
        json.WritePropertyName("map");
        json.WriteRawValue(JsonOf(topology));
        json.List("links", PlannedLink.AllOf(topology), (to, link) =>
        {
            to.WordList("nodes", [topology[link.Lower].Name, topology[link.Higher].Name]);
            DiffJson.WriteWay(to, link.Die, link.Transport);
        });
    }

    private static string JsonOf(Topology topology)
    {
        using var parsed = JsonDocument.Parse(TopologyFile.Write(topology));
        var bytes = new System.Buffers.ArrayBufferWriter<byte>();
        using (var compact = new Utf8JsonWriter(bytes))
        {
            parsed.WriteTo(compact);
        }

        return System.Text.Encoding.UTF8.GetString(bytes.WrittenSpan);
    }
}
