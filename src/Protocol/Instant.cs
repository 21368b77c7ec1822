namespace ClusterRas.Protocol;

/// <summary>A point of a monotonic clock (CLOCK_MONOTONIC), in nanoseconds.</summary>
/// <remarks>The clock is this node's own, except in a received frame's timestamp, which is by the sender's clock. sysSentry's kernel stamps
/// its records (<c>start_send_time</c>) with the same clock as ours, so their age can be computed.</remarks>
public readonly record struct Instant(long Nanoseconds) : IComparable<Instant>
{
    /// <summary>Later than every other instant: "no deadline".</summary>
    /// <remarks>A property and not a static field, so that it compiles to a constant. Every step compares deadlines with it.</remarks>
    public static Instant Never => new(long.MaxValue);

    public static Instant Zero => default;

    /// <summary>The first instant after this one; <see cref="Never"/> stays.</summary>
    public Instant Next => this == Never ? Never : new(Nanoseconds + 1);

    /// <summary>Saturates at <see cref="Never"/>.</summary>
    /// <remarks>An instant before the machine's boot is negative, and its distance from <see cref="Never"/> would overflow. The check
    /// therefore measures from zero.</remarks>
    public static Instant operator +(Instant at, TimeSpan by) =>
        at == Never || by >= Never - Max(at, Zero) ? Never : new(at.Nanoseconds + (by.Ticks * 100));

    /// <summary>Subtracting from <see cref="Never"/> gives <see cref="Never"/>.</summary>
    public static Instant operator -(Instant at, TimeSpan by) =>
        at == Never ? Never : new(at.Nanoseconds - (by.Ticks * 100));

    /// <summary>Time from <paramref name="from"/> to <paramref name="to"/>; negative if it lies ahead.</summary>
    public static TimeSpan operator -(Instant to, Instant from) => new((to.Nanoseconds - from.Nanoseconds) / 100);

    public static bool operator <(Instant left, Instant right) => left.Nanoseconds < right.Nanoseconds;

    public static bool operator >(Instant left, Instant right) => left.Nanoseconds > right.Nanoseconds;

    public static bool operator <=(Instant left, Instant right) => left.Nanoseconds <= right.Nanoseconds;

    public static bool operator >=(Instant left, Instant right) => left.Nanoseconds >= right.Nanoseconds;

    public static Instant Min(Instant left, Instant right) => left < right ? left : right;

    public static Instant Max(Instant left, Instant right) => left > right ? left : right;

    /// <inheritdoc />
    public int CompareTo(Instant other) => Nanoseconds.CompareTo(other.Nanoseconds);

    /// <summary>Seconds with microseconds, as <c>dmesg</c> prints them.</summary>
    public override string ToString() =>
        this == Never
            ? "never"
            : (Nanoseconds / 1e9).ToString("0.000000", System.Globalization.CultureInfo.InvariantCulture);
}
