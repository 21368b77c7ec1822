using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Security;

/// <summary>Matches node names against globs and host ranges, such as <c>gpu*,r[1-4]n[01-32]</c>, without expanding them.</summary>
public static partial class NamePattern
{
    private const int DigitsMax = 9;

    /// <summary>Whether the pattern is well formed, with ascending ranges.</summary>
    public static bool IsValid(string pattern) =>
        Form().IsMatch(pattern)
        && pattern
            .Split('[')
            .Skip(1)
            .SelectMany(rest => Spans(rest.Split(']')[0]))
            .All(span => span.First <= span.Last);

    /// <summary>False also for a malformed pattern.</summary>
    public static bool Matches(string pattern, string name)
    {
        if (name.Length > Limits.NameLengthMax || !Form().IsMatch(pattern))
        {
            return false;
        }

        // Bit N is set while the pattern so far matches the first N characters.
        var ends = 1UL;
        for (var at = 0; at < pattern.Length; at++)
        {
            if (pattern[at] == ',')
            {
                if (Has(ends, name.Length))
                {
                    return true;
                }

                ends = 1;
                continue;
            }

            var end = pattern[at] == '[' ? pattern.IndexOf(']', at) : at;
            ends = ends == 0 ? 0 : Step(ends, pattern[at..(end + 1)], name);
            at = end;
        }

        return Has(ends, name.Length);
    }

    private static ulong Step(ulong ends, string element, string name)
    {
        var spans = element[0] == '[' ? Spans(element[1..^1]).ToArray() : [];
        var next = 0UL;
        for (var from = 0; from <= name.Length; from++)
        {
            for (var to = from; Has(ends, from) && to <= name.Length; to++)
            {
                var part = name.AsSpan(from..to);
                var isMatch = element[0] switch
                {
                    '*' => true,
                    '?' => part.Length == 1,
                    '[' => IsIn(spans, part),
                    _ => part.SequenceEqual(element),
                };
                next |= isMatch ? 1UL << to : 0;
            }
        }

        return next;
    }

    // As in Slurm, a range's first number sets the width to which all are padded.
    private static bool IsIn((int First, int Last, int Width)[] spans, ReadOnlySpan<char> text)
    {
        if (
            text.Length > DigitsMax
            || !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        )
        {
            return false;
        }

        var (length, digits) = (text.Length, Math.Max(1, text.TrimStart('0').Length));
        return spans.Any(span => number >= span.First && number <= span.Last && length == Math.Max(digits, span.Width));
    }

    private static IEnumerable<(int First, int Last, int Width)> Spans(string list) =>
        from span in list.Split(',')
        let ends = span.Split('-')
        select (
            int.Parse(ends[0], CultureInfo.InvariantCulture),
            int.Parse(ends[^1], CultureInfo.InvariantCulture),
            ends[0].Length
        );

    private static bool Has(ulong ends, int length) => ((ends >> length) & 1) != 0;

    [GeneratedRegex(
        @"\A(?:(?:[a-z0-9*?-]|\[(?:[0-9]{1,9}(?:-[0-9]{1,9})?(?:,(?=[0-9])|(?=\])))+\])+(?:,(?!\z)|\z))+\z"
    )]
    private static partial Regex Form();
}
