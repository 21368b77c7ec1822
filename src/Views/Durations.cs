using System.Globalization;

namespace ClusterRas.Views;

/// <summary>Durations for people.</summary>
public static class Durations
{
    /// <summary><c>12 ms</c>, <c>34.98 s</c>, <c>12 min 5 s</c>, <c>3 h 12 min</c>, <c>2 d 4 h</c>.</summary>
    public static string OfMs(ulong ms) =>
        ms switch
        {
            < 1_000 => $"{ms} ms",
            < 60_000 => string.Create(CultureInfo.InvariantCulture, $"{ms / 10 / 100m:0.##} s"),
            < 3_600_000 => $"{ms / 60_000} min {ms / 1_000 % 60} s",
            < 86_400_000 => $"{ms / 3_600_000} h {ms / 60_000 % 60} min",
            _ => $"{ms / 86_400_000} d {ms / 3_600_000 % 24} h",
        };
}
