using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Views;

/// <summary>The one rule for searching nodes, incidents and audit entries. Every word must match, in any case.</summary>
public sealed partial class Search
{
    private const int LengthMax = 1000;
    private const int WordsMax = 32;

    private readonly Word[] words;

    private Search(Word[] words) => this.words = words;

    /// <summary>It has no words, and matches everything.</summary>
    public bool IsEmpty => words.Length == 0;

    /// <exception cref="FormatException">The text is too long.</exception>
    public static Search Parse(string text)
    {
        var parts = WordPattern().Matches(text).Select(static match => match.Value).ToArray();
        return text.Length <= LengthMax && parts.Length <= WordsMax
            ? new(Array.ConvertAll(parts, static part => new Word(part)))
            : throw new FormatException($"search takes at most {WordsMax} words and {LengthMax} characters");
    }

    /// <summary>Whether one item matches. The sequences are read once for each word, and only as far as needed.</summary>
    /// <param name="nodes">Names, which match by a part or by a host list.</param>
    /// <param name="labels">Of those nodes. They match by a part of the value, or as a whole KEY=VALUE.</param>
    /// <param name="texts">These match by a part.</param>
    /// <param name="keywords">These match only as a whole, such as a state or an id.</param>
    public bool Matches(
        IEnumerable<string> nodes,
        IEnumerable<(string Key, string Value)> labels,
        IEnumerable<string?> texts,
        IEnumerable<string>? keywords = null
    ) =>
        Array.TrueForAll(words, report =>
            nodes.Any(report.MatchesNode)
            || keywords?.Any(report.Is) == true
            || labels.Any(report.MatchesLabel)
            || texts.Any(report.IsIn)
        );

    // A comma continues a word, as in "cn1, cn2".
    [GeneratedRegex(@"(,\s+(?=\S)|\S)+")]
    private static partial Regex WordPattern();

    private sealed class Word(string text)
    {
        private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

        private readonly HostList? hosts = HostsOf(text);
        private readonly string[] pair = text.Split('=', 2);

        public bool Is(string keyword) => text.AsSpan().TrimStart('#').Equals(keyword, AnyCase);

        public bool IsIn(string? whole) => whole?.Contains(text, AnyCase) == true;

        public bool MatchesNode(string name) => IsIn(name) || hosts?.Contains(name) == true;

        public bool MatchesLabel((string Key, string Value) label) =>
            pair is [var key, var value]
                ? label.Key.Equals(key, AnyCase) && label.Value.Equals(value, AnyCase)
                : IsIn(label.Value);

        private static HostList? HostsOf(string word)
        {
            try
            {
                return word.AsSpan().ContainsAny('[', ',')
                    ? HostList.Parse(word.Replace(" ", "", StringComparison.Ordinal))
                    : null;
            }
            catch (FormatException)
            {
                // Kernel messages have brackets too, as in "[nvidia]".
                return null;
            }
        }
    }
}
