using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using ClusterRas.Node.HttpApi;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>Collects the named schemas of the OpenAPI document, from the reply records and the parameters that refer to them.</summary>
internal sealed class OpenApiSchemas
{
    // The generated writers have no metadata to export, which keeps rasd small. So this uses reflection.
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    /// <summary>Any other schema has the name of its type, without "Json". Generated clients have these names.</summary>
    private static readonly Dictionary<Type, string> Names = new()
    {
        [typeof(Etcd.Fleet.FleetStatus)] = "Fleet",
        [typeof(Etcd.Fleet.ClusterStatus)] = "FleetCluster",
        [typeof(Etcd.Fleet.FleetEvents)] = "FleetIncidents",
        [typeof(Evidence.Doctor.AgentGroup)] = "ReadinessGroup",
        [typeof(V1.ConditionSeverity)] = "Severity",
    };

    private static readonly Dictionary<Type, string> Enumerations = new()
    {
        [typeof(NodeFact)] = "A node can have several. See docs/guides/console.md.",
        [typeof(V1.CaptureMethod)] = "See docs/guides/install.md.",
        [typeof(V1.ConditionSeverity)] = "Of a condition.",
        [typeof(V1.EventKind)] = "Replies say silent for unresponsive.",
        [typeof(V1.IncidentState)] = "See docs/guides/concepts.md.",
        [typeof(V1.IssuePaging)] = "How the crashes of a known issue page. Lowered makes them warnings.",
        [typeof(V1.NodeRole)] = "Servers keep the ledger, and agents report to them.",
        [typeof(V1.NodeState)] = "Replies say silent for unresponsive.",
        [typeof(V1.PanicReportingState)] = "See docs/guides/kernel-module.md.",
    };

    private readonly Dictionary<Type, JsonObject> known = [];

    public JsonObject All() =>
        new(
            known
                .Select(one => KeyValuePair.Create(NameOf(one.Key), (JsonNode?)one.Value))
                .OrderBy(one => one.Key, StringComparer.Ordinal)
        );

    /// <summary>A reference to the schema of a record.</summary>
    public JsonObject Of(Type type)
    {
        if (!known.ContainsKey(type))
        {
            known[type] = Export(type);
        }

        return Reference(type);
    }

    public JsonObject Of(ApiParameter parameter)
    {
        var value = new JsonObject { ["type"] = parameter.Type };
        if (parameter is { Type: "string", Choices: { } words })
        {
            value["enum"] = ListOf(words);
        }

        if (parameter.Type == "integer")
        {
            value["minimum"] = 1;
        }

        if (parameter.Default is { } fallback)
        {
            (value["maximum"], value["default"]) = (parameter.Max, fallback);
        }

        if (parameter.Enumeration is { } type)
        {
            value.Insert(0, "description", Enumerations[type]);
            (known[type], value) = (value, Reference(type));
        }

        return parameter.IsList ? new() { ["type"] = "array", ["items"] = value } : value;
    }

    public static JsonArray ListOf(IEnumerable<string> words) => [.. words.Select(word => (JsonNode)word)];

    private static string NameOf(Type type) => Names.GetValueOrDefault(type) ?? type.Name.Replace("Json", "");

    private static JsonObject Reference(Type type) => new() { ["$ref"] = $"#/components/schemas/{NameOf(type)}" };

    private static bool IsOmittable(JsonPropertyInfo member) =>
        member.AttributeProvider!.IsDefined(typeof(JsonIgnoreAttribute), inherit: false);

    private static JsonObject OrNull(JsonObject schema) =>
        schema["type"] is { } type
            ? new() { ["type"] = new JsonArray(type.DeepClone(), "null") }
            : new() { ["oneOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) };

    private JsonObject Export(Type type)
    {
        var members = Options.GetTypeInfo(type).Properties;
        return new()
        {
            ["description"] = XmlDocs.SummaryOf(type) ?? throw new InvalidOperationException($"{type} needs a summary"),
            ["type"] = "object",
            ["properties"] = new JsonObject(
                members.Select(one => KeyValuePair.Create(one.Name, (JsonNode?)Export(one)))
            ),
            ["required"] = ListOf(members.Where(one => !IsOmittable(one)).Select(one => one.Name)),
        };
    }

    private JsonObject Export(JsonPropertyInfo member)
    {
        var type = Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        var schema = Options
            .GetJsonSchemaAsNode(type, new() { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Refer })
            .AsObject();
        if (type == typeof(TextOrNull) || (member.IsGetNullable && !IsOmittable(member)))
        {
            schema = OrNull(schema);
        }

        if (XmlDocs.SummaryOf((MemberInfo)member.AttributeProvider!) is { } description)
        {
            schema["description"] = description;
        }

        return schema;
    }

    /// <summary>The exporter would repeat a record's schema wherever it is used, and cannot see what a converter writes.</summary>
    private JsonNode Refer(JsonSchemaExporterContext at, JsonNode schema) =>
        at.TypeInfo switch
        {
            { Kind: JsonTypeInfoKind.Object } info => Of(info.Type),
            var info when info.Type == typeof(TextOrNull) => new JsonObject { ["type"] = "string" },
            var info when info.Type == typeof(Real) => new JsonObject { ["type"] = "number" },
            var info when info.Type == typeof(JsonElement) => new JsonObject { ["type"] = "object" },
            _ => schema,
        };
}
