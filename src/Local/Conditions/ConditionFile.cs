using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Files;

namespace ClusterRas.Local.Conditions;

/// <summary>Keeps a <see cref="ConditionTable"/> across restarts. A failure is logged once and stops nothing.</summary>
internal sealed class ConditionFile(string path, ILogger log)
{
    private byte[]? written;
    private bool isFailing;

    public SavedConditions? Load()
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: > 0 })
            {
                return null;
            }

            var saved = JsonSerializer.Deserialize(
                written = File.ReadAllBytes(path),
                ConditionFileJson.Default.SavedConditions
            );
            return saved?.Conditions.All(one => one is { Count: > 0, Confirmed: >= 0, SeenAt: >= 0 }) == true
                ? saved
                : throw new JsonException("invalid condition");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            FaultLog.FileFailed(log, path, error.Message);
            return null;
        }
    }

    /// <summary>The content to write; null: nothing has changed. A node that never had a fault has no file.</summary>
    public byte[]? Changed(SavedConditions saved)
    {
        if (written is null && saved is { Positions.Count: 0, Conditions: [] })
        {
            return null;
        }

        var content = JsonSerializer.SerializeToUtf8Bytes(saved, ConditionFileJson.Default.SavedConditions);
        return content.AsSpan().SequenceEqual(written) ? null : content;
    }

    /// <summary>Blocks for as long as the disk does.</summary>
    public void Write(byte[] content)
    {
        try
        {
            AtomicFile.Write(path, content, AtomicFile.OwnerOnly);
            (written, isFailing) = (content, false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!isFailing)
            {
                FaultLog.FileFailed(log, path, error.Message);
            }

            isFailing = true;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SavedConditions))]
internal sealed partial class ConditionFileJson : JsonSerializerContext;
