using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Asking;

/// <summary>Durations, which every option spells alike: <c>500ms</c>, <c>90s</c>, <c>1h30m</c>, <c>7d</c>, <c>2w</c>.</summary>
internal static partial class SpanArgument
{
    private const long CenturyMs = 100L * 366 * 86_400_000;

    private static readonly (string Name, long Ms)[] Units =
    [
        ("d", 86_400_000),
        ("h", 3_600_000),
        ("m", 60_000),
        ("s", 1000),
        ("ms", 1),
        ("w", 7 * 86_400_000),
    ];

    /// <summary>An option of one second or more; zero where it is not given.</summary>
    public static Option<TimeSpan> Option(string name, TimeSpan max) => Option(name, TimeSpan.FromSeconds(1), max);

    /// <summary>Zero where it is not given.</summary>
    /// <param name="bare">The spelling of the option that also takes a number without a unit, and that unit.</param>
    public static Option<TimeSpan> Option(
        string name,
        TimeSpan min,
        TimeSpan max,
        (string Name, string Unit)? bare = null
    ) =>
        new(name, bare is { } other && other.Name != name ? [other.Name] : [])
        {
            HelpName = "SPAN",
            CustomParser = result =>
            {
                var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
                var typed = (result.Parent as OptionResult)?.IdentifierToken?.Value ?? name;
                var unit = bare?.Name == typed && text.All(char.IsAsciiDigit) ? bare.Value.Unit : "";
                if (Parse(text + unit) is { } span && span >= min && span <= max)
                {
                    return span;
                }

                result.AddError(
                    $"{typed} takes a duration with a unit (ms, s, m, h, d or w), from {Shown(min)} to {Shown(max)}, not {Spelling.Shown(text)}."
                );
                return TimeSpan.Zero;
            },
        };

    /// <summary>Null: it is no duration. More than a century counts as one, which every option refuses.</summary>
    public static TimeSpan? Parse(string text) =>
        Duration().Match(text) is { Success: true } match
            ? TimeSpan.FromMilliseconds(
                Math.Min(match.Groups["count"].Captures.Zip(match.Groups["unit"].Captures, Ms).Sum(), CenturyMs)
            )
            : null;

    private static long Ms(Capture count, Capture unit) =>
        long.Parse(count.Value, CultureInfo.InvariantCulture) * Array.Find(Units, known => known.Name == unit.Value).Ms;

    private static string Shown(TimeSpan span)
    {
        var ms = (long)span.TotalMilliseconds;
        var unit = Array.Find(Units, known => ms % known.Ms == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{ms / unit.Ms}{unit.Name}");
    }

    [GeneratedRegex(@"\A(?:(?<count>[0-9]{1,9})(?<unit>ms|[smhdw])){1,5}\z")]
    private static partial Regex Duration();
}
