using System.Text.Json.Serialization;

namespace ClusterRas.Agent;

/// <summary>The last successful join, on disk. Of an earlier boot's, only the credential and the servers are of use.</summary>
/// <param name="Addresses">This node's, by rail.</param>
/// <param name="Resolved">The last addresses of the servers' names.</param>
/// <param name="Reply">The encoded AgentJoinReply.</param>
internal sealed record StoredJoin(string Name, string[] Addresses, Dictionary<string, string[]> Resolved, byte[] Reply)
{
    public const string FileName = "agent-join.json";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(StoredJoin))]
[JsonSerializable(typeof(SpooledReport[]))]
internal sealed partial class AgentJson : JsonSerializerContext;
