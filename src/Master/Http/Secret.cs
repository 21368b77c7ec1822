using ClusterRas.Fabric;

namespace ClusterRas.Master.Http;

/// <summary>A value that is never logged. If it is in a file, the file is read at each use, so it can be rotated.</summary>
public sealed class Secret
{
    private readonly string? value;
    private readonly string source;

    private Secret(string? value, string source) => (this.value, this.source) = (value, source);

    /// <summary>A value from the configuration.</summary>
    public static Secret Inline(string value, string setting) => new(value, setting);

    /// <summary>A file's text, without byte order mark and surrounding white space.</summary>
    public static Secret InFile(string path) => new(null, path);

    /// <summary>The path or setting that holds the value.</summary>
    public override string ToString() => source;

    internal string Read()
    {
        if (value is not null)
        {
            return value;
        }

        if (InputFile.Refusal(source, out var bytes) is { } refusal)
        {
            throw new HttpRequestException($"cannot read {source}: {refusal}");
        }

        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd().Trim() is { Length: > 0 } text
            ? text
            : throw new HttpRequestException($"{source} is empty");
    }

    internal string ReadLine()
    {
        var text = Read();
        return text.Any(char.IsControl)
            ? throw new HttpRequestException($"{source} must be a single line without control characters")
            : text;
    }
}
