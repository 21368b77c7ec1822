using System.Globalization;

namespace ClusterRas.Harness.Core;

/// <summary>Quantiles of durations, in ms, by nearest rank.</summary>
public sealed class Quantiles
{
    public Quantiles(IEnumerable<TimeSpan> times)
        : this(times.Select(time => time.TotalMilliseconds)) { }

    private Quantiles(IEnumerable<double> milliseconds) => Sorted = [.. milliseconds.Order()];

    public IReadOnlyList<double> Sorted { get; }

    public int Count => Sorted.Count;

    public double P50Ms => At(0.5);

    public double P99Ms => At(0.99);

    public double MaxMs => At(1);

    public static Quantiles Of(IEnumerable<long> nanoseconds) => new(nanoseconds.Select(time => time / 1e6));

    public double At(double share) =>
        Count == 0
            ? throw new InvalidOperationException("nothing was measured")
            : Sorted[Math.Clamp((int)Math.Ceiling(share * Count) - 1, 0, Count - 1)];

    public override string ToString() =>
        Count == 0
            ? "-"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"p50 {P50Ms:0.0} ms, p99 {P99Ms:0.0} ms, max {MaxMs:0.0} ms of {Count}"
            );
}
