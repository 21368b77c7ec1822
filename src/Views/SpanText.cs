using System.Globalization;

namespace ClusterRas.Views;

/// <summary>Durations as rasctl and the HTTP API take them.</summary>
internal static class SpanText
{
    private const long CenturySeconds = 100L * 366 * 86_400;

    public static bool TryParse(string text, out TimeSpan span)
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
