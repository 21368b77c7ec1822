using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Maps;

/// <summary>One line of a host list or row of a spreadsheet, before validation.</summary>
/// <param name="Name">The host as written; null for a line of cluster-wide settings.</param>
internal sealed record InventoryEntry(Said<string>? Name)
{
    public List<Said<string>> Eids { get; } = [];

    public List<Said<string>> Addresses { get; } = [];

    public List<(Said<string> Key, Said<string> Value)> Settings { get; } = [];

    /// <summary>Splits a value, keeping each part's position and any empty parts.</summary>
    public static IEnumerable<Said<string>> Split(Said<string> text, Func<char, bool> isSeparator)
    {
        var (start, at) = (0, text.At);
        for (var end = 0; end < text.Value.Length; end++)
        {
            if (isSeparator(text.Value[end]))
            {
                yield return new(text.Value[start..end], at);
                at = at with { Offset = at.Offset + Encoding.UTF8.GetByteCount(text.Value.AsSpan(start..(end + 1))) };
                start = end + 1;
            }
        }

        yield return new(text.Value[start..], at);
    }

    /// <summary>The items of a list separated by commas, semicolons or white space.</summary>
    public static IEnumerable<Said<string>> Items(Said<string> text) =>
        Split(text, letter => letter is ',' or ';' || char.IsWhiteSpace(letter)).Where(item => item.Value.Length > 0);
}
