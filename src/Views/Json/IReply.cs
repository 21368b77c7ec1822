using System.Text.Json.Serialization;

namespace ClusterRas.Views.Json;

/// <summary>A record that is a whole reply of the HTTP API or of <c>rasctl --json</c>.</summary>
/// <remarks>Its parameters are the members, in order. Their documentation comments are the descriptions in schemas/openapi.json.</remarks>
public interface IReply
{
    /// <summary>Must list the record.</summary>
    JsonSerializerContext Context => ReplyContext.Default;
}
