using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Views;

/// <summary>Times as rasctl and the HTTP API take them.</summary>
public static partial class TimeText
{
    /// <summary>A timestamp, in UTC by default, or an age. Null: it is neither.</summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        // As journalctl and date take them: "-2h", "3 days ago".
        if (SpanText.Parse(Age().Match(text).Groups["span"].Value) is { } span)
        {
            return now - TimeSpan.FromMilliseconds(Math.Min(span.TotalMilliseconds, now.ToUnixTimeMilliseconds()));
        }

        var today = new DateTimeOffset(now.UtcDateTime.Date);
        return text switch
        {
            "now" => now,
            "today" => today,
            "yesterday" => today.AddDays(-1),
            // Only year-first dates: 01/02/2026 means different days in different countries.
            _ when IsoDate().IsMatch(text)
                    && DateTimeOffset.TryParse(
                        text.Replace(" UTC", "Z", StringComparison.Ordinal),
                        CultureInfo.InvariantCulture,
                        DateTimeStyles.AssumeUniversal,
                        out var time
                    ) => time,
            _ => null,
        };
    }

    [GeneratedRegex("^-?(?<span>.+?) ?(?:ago)?$")]
    private static partial Regex Age();

    [GeneratedRegex("^[0-9]{4}-[0-9]{2}-[0-9]{2}")]
    private static partial Regex IsoDate();
}
