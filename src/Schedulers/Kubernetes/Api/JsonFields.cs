using System.Text.Json;

namespace ClusterRas.Schedulers;

/// <summary>Reads Kubernetes objects, in which any field may be absent.</summary>
internal static class JsonFields
{
    extension(JsonElement owner)
    {
        public bool Exists => owner.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

        public JsonElement Field(string name) =>
            owner.ValueKind == JsonValueKind.Object && owner.TryGetProperty(name, out var value) ? value : default;

        public string? Text(string name) =>
            owner.Field(name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

        public List<JsonElement> Items(string name) =>
            owner.Field(name) is { ValueKind: JsonValueKind.Array } array ? [.. array.EnumerateArray()] : [];
    }
}
