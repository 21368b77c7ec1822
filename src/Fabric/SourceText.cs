using System.Text;

namespace ClusterRas.Fabric;

/// <summary>A file's text in UTF-8, and what line and column a place in it has.</summary>
/// <param name="path">The file's name, or what stands for it, for problems; it is not opened.</param>
/// <param name="content">UTF-8, or UTF-16 with a byte order mark. Bytes of legacy code pages become U+FFFD.</param>
public sealed class SourceText(string path, ReadOnlySpan<byte> content)
{
    private readonly byte[] bytes = Encoding.UTF8.GetBytes(TextOf(content));

    /// <summary>The file's name as it was given.</summary>
    public string Path { get; } = path;

    /// <summary>The content without byte order mark.</summary>
    public ReadOnlySpan<byte> Bytes => bytes;

    /// <summary>The content was valid UTF-8, so nothing in it was replaced.</summary>
    internal bool WasUtf8 { get; } = System.Text.Unicode.Utf8.IsValid(content);

    /// <summary>Also turns CRLF and CR line endings into LF.</summary>
    public static SourceText Decode(string path, byte[] content)
    {
        var text = TextOf(content).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        return new SourceText(path, Encoding.UTF8.GetBytes(text));
    }

    /// <summary>A place in it.</summary>
    public Place At(int offset) => new(this, offset);

    /// <summary>A problem at a place in it.</summary>
    public TopologyProblem Problem(int offset, TopologyProblemCode code, string found, string expected, string advice)
    {
        var (line, column) = Locate(offset);
        return new TopologyProblem(Path, line, column, code, found, expected, advice);
    }

    /// <summary>1-based line, and column in code points.</summary>
    public (int Line, int Column) Locate(int offset)
    {
        var before = Bytes[..Math.Clamp(offset, 0, bytes.Length)];
        var lineStart = before.LastIndexOf((byte)'\n') + 1;
        var column = 1;
        foreach (var b in before[lineStart..])
        {
            column += (b & 0xC0) == 0x80 ? 0 : 1;
        }

        return (before.Count((byte)'\n') + 1, column);
    }

    /// <summary>The offset of a 0-based line's byte, as <see cref="System.Text.Json.JsonException"/> counts.</summary>
    public int OffsetOf(long line, long byteInLine)
    {
        var offset = 0;
        for (; line > 0; line--)
        {
            var end = Bytes[offset..].IndexOf((byte)'\n');
            if (end < 0)
            {
                break;
            }

            offset += end + 1;
        }

        return (int)Math.Min(offset + byteInLine, bytes.Length);
    }

    private static string TextOf(ReadOnlySpan<byte> content)
    {
        using var reader = new StreamReader(new MemoryStream(content.ToArray()), Encoding.UTF8);
        return reader.ReadToEnd();
    }
}
