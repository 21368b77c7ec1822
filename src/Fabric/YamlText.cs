using System.Text;
using System.Text.RegularExpressions;

namespace ClusterRas.Fabric;

/// <summary>Recognizes YAML, which no part of ClusterRas reads, so that a message can say so.</summary>
internal static partial class YamlText
{
    private const int BytesSearched = 8192;

    /// <summary>The first line that is not a comment starts a YAML document, mapping or list.</summary>
    public static bool IsYaml(ReadOnlySpan<byte> utf8) =>
        Encoding
            .UTF8.GetString(utf8[..Math.Min(utf8.Length, BytesSearched)])
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .FirstOrDefault(static line => line[0] != '#')
            is { } first
        && Start().IsMatch(first);

    [GeneratedRegex(@"^(---$|%YAML|- +\w|[A-Za-z_$][\w.-]*:( |$))")]
    private static partial Regex Start();
}
