using System.Globalization;

namespace ClusterRas.Fabric;

/// <summary>A time to the second that the log stores as text, such as <c>2027-01-20 12:00:00Z</c>.</summary>
public static class UtcText
{
    public static string Of(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("u", CultureInfo.InvariantCulture);

    /// <returns>Unix milliseconds; null: the text has another form.</returns>
    public static long? Parse(string text) =>
        DateTimeOffset.TryParseExact(text, "u", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? time.ToUnixTimeMilliseconds()
            : null;
}
