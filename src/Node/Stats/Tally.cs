namespace ClusterRas.Node.Stats;

/// <summary>The failures of some nodes, and the time in which they could have happened.</summary>
internal record struct Tally(int Failures, long UpMs, long DownMs)
{
    public const long DayMs = 86_400_000;

    public readonly double NodeDays => (double)UpMs / DayMs;

    public static Tally operator +(Tally left, Tally right) =>
        new(left.Failures + right.Failures, left.UpMs + right.UpMs, left.DownMs + right.DownMs);

    public static Tally Sum(IEnumerable<Tally> parts) =>
        parts.Aggregate(default(Tally), static (sum, one) => sum + one);

    /// <summary>The failures that a part of this would have at the rate of the whole.</summary>
    public readonly double ExpectedOf(Tally part) => UpMs == 0 ? part.Failures : (double)Failures * part.UpMs / UpMs;
}
