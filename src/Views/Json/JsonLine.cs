using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace ClusterRas.Views.Json;

/// <summary>Writes a reply on one line.</summary>
public static class JsonLine
{
    // For programs and terminals, not for HTML; control characters are escaped all the same.
    // It is set on the writer, because the serializer does not use generated writers if its own options have an encoder.
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The text, without a line break.</summary>
    public static string ToJson(this IReply reply)
    {
        var bytes = new ArrayBufferWriter<byte>(4096);
        using (var json = new Utf8JsonWriter(bytes, Options))
        {
            JsonSerializer.Serialize(json, reply, reply.GetType(), reply.Context);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }
}
