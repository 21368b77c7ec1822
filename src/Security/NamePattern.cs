using System.IO.Enumeration;
using ClusterRas.Fabric;

namespace ClusterRas.Security;

/// <summary>Node names as a <see cref="HostList"/>, or as globs that are separated by commas.</summary>
public static class NamePattern
{
    /// <summary>Whether the pattern is well formed and has only characters that a node's name can have.</summary>
    public static bool IsValid(string pattern) =>
        pattern.All(letter =>
            char.IsAsciiLetterLower(letter)
            || char.IsAsciiDigit(letter)
            || "-,*?[]".Contains(letter, StringComparison.Ordinal)
        )
        && (
            IsGlob(pattern)
                ? !pattern.AsSpan().ContainsAny('[', ']') && !pattern.Split(',').Contains("")
                : Parse(pattern) is not null
        );

    /// <summary>False also for a malformed host list.</summary>
    public static bool Matches(string pattern, string name) =>
        IsGlob(pattern)
            ? pattern.Split(',').Any(glob => FileSystemName.MatchesSimpleExpression(glob, name))
            : Parse(pattern)?.Contains(name) == true;

    private static bool IsGlob(string pattern) => pattern.AsSpan().ContainsAny('*', '?');

    private static HostList? Parse(string pattern)
    {
        try
        {
            return HostList.Parse(pattern);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
