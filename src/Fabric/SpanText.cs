using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Fabric;

/// <summary>Durations as options, rasctl and the HTTP API take them: <c>90s</c>, <c>1h30m</c>, <c>3 days</c>.</summary>
public static partial class SpanText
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

    /// <summary>Null: it is no duration. More than a century counts as one, which every option refuses.</summary>
    public static TimeSpan? Parse(string text) =>
        Duration().Match(text) is { Success: true } match
            ? TimeSpan.FromMilliseconds(
                Math.Min(match.Groups["count"].Captures.Zip(match.Groups["unit"].Captures, Ms).Sum(), CenturyMs)
            )
            : null;

    private static long Ms(Capture count, Capture unit)
    {
        var name = unit.Value == "ms" ? "ms" : unit.Value[..1];
        return long.Parse(count.Value, CultureInfo.InvariantCulture)
            * Array.Find(Units, known => known.Name == name).Ms;
    }

    /// <summary>The duration in the largest unit, up to days, that divides it.</summary>
    public static string Shown(TimeSpan span)
    {
        var ms = (long)span.TotalMilliseconds;
        var unit = Array.Find(Units, known => ms % known.Ms == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{ms / unit.Ms}{unit.Name}");
    }

    [GeneratedRegex(
        @"\A(?:(?>0*(?<count>[0-9]{1,9})) ?(?<unit>ms|[smhdw]|(?:sec|second|min|minute|hour|day|week)s?)(?: (?=[0-9]))?){1,5}\z"
    )]
    private static partial Regex Duration();
}
