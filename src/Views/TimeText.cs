using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Views;

/// <summary>Times as rasctl and the HTTP API take them.</summary>
internal static partial class TimeText
{
    /// <summary>A timestamp, in UTC by default, or an age. Null: it is neither.</summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        if (SpanText.Parse(text) is { } span)
        {
            return now - TimeSpan.FromMilliseconds(Math.Min(span.TotalMilliseconds, now.ToUnixTimeMilliseconds()));
        }

        // As journalctl and date take them: "-2h", "3 days ago".
        if (Age().Match(text) is { Success: true } age)
        {
            var seconds = age.Groups["count"]
                .Captures.Zip(
                    age.Groups["unit"].Captures,
                    (count, unit) => long.Parse(count.Value, CultureInfo.InvariantCulture) * SecondsOf(unit.Value[0])
                )
                .Sum();
            return now.AddSeconds(-Math.Min(seconds, now.ToUnixTimeSeconds()));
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

    private static int SecondsOf(char unit) =>
        unit switch
        {
            's' => 1,
            'm' => 60,
            'h' => 3600,
            'd' => 86_400,
            _ => 7 * 86_400,
        };

    [GeneratedRegex(
        "^-?(?:(?<count>[0-9]{1,9}) ?(?<unit>[smhdw]|(?:sec|second|min|minute|hour|day|week)s?) ?){1,5}(?:ago)?$"
    )]
    private static partial Regex Age();

    [GeneratedRegex("^[0-9]{4}-[0-9]{2}-[0-9]{2}")]
    private static partial Regex IsoDate();
}
