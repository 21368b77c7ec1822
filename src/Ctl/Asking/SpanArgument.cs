using System.CommandLine;
using System.Globalization;

namespace ClusterRas.Ctl.Asking;

/// <summary>Options that take a span of time as people write it: <c>90s</c>, <c>30m</c>, <c>2h</c>, <c>1d</c>.</summary>
internal static class SpanArgument
{
    public static Option<TimeSpan> Option(string name, TimeSpan max) =>
        new(name)
        {
            HelpName = "SPAN",
            CustomParser = result =>
            {
                var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
                if (TryParse(text, out var span) && span > TimeSpan.Zero && span <= max)
                {
                    return span;
                }

                var limit = max.Days > 0 ? $"{max.Days}d" : $"{max.Hours}h";
                result.AddError(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{name} takes a whole number followed by s, m, h or d, at most {limit}, not \"{text}\"."
                    )
                );
                return TimeSpan.Zero;
            },
        };

    private const long CenturySeconds = 100L * 366 * 86_400;

    private static bool TryParse(string text, out TimeSpan span)
    {
        var unit = text.Length == 0 ? 0 : UnitSeconds(text[^1]);
        if (
            unit > 0
            && int.TryParse(
                text.AsSpan(0, text.Length - 1),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var number
            )
        )
        {
            // More than a century is refused by its own limit all the same, and a span would not hold it.
            span = TimeSpan.FromSeconds(Math.Min((long)number * unit, CenturySeconds));
            return true;
        }

        span = TimeSpan.Zero;
        return false;
    }

    private static int UnitSeconds(char unit) =>
        unit switch
        {
            's' => 1,
            'm' => 60,
            'h' => 3600,
            'd' => 86_400,
            _ => 0,
        };
}
