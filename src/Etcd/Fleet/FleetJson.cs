using System.Text.Json.Serialization;

namespace ClusterRas.Etcd.Fleet;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SummaryHeader))]
[JsonSerializable(typeof(ClusterSummary))]
[JsonSerializable(typeof(FleetStatus))]
[JsonSerializable(typeof(FleetEvents))]
internal sealed partial class FleetJson : JsonSerializerContext;
