using System.Globalization;

namespace ClusterRas.Processes;

/// <summary>Prepares untrusted text for receivers that do not decode escapes.</summary>
public static class InertText
{
    /// <summary>Replaces NUL, line breaks, terminal escapes and direction marks with spaces.</summary>
    public static string OneLine(string text) =>
        !text.AsSpan().ContainsAnyExceptInRange(' ', '~')
            ? text
            : string.Concat(
                text.Select(static letter =>
                    char.GetUnicodeCategory(letter)
                        is UnicodeCategory.Control
                            or UnicodeCategory.Format
                            or UnicodeCategory.LineSeparator
                            or UnicodeCategory.ParagraphSeparator
                        ? ' '
                        : letter
                )
            );
}
