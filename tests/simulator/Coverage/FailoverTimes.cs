using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Coverage;

/// <summary>From a dead master's last beat to the first commit of a later term, where L1's assumptions held.</summary>
/// <param name="IsReported">Somebody said that it dies.</param>
/// <param name="IsStruckAgain">A fault took another voter meanwhile, or a road between two.</param>
/// <param name="Seed">Of the life.</param>
internal readonly record struct FailoverTime(TimeSpan Took, bool IsReported, bool IsStruckAgain, ulong Seed)
{
    /// <summary>It was told behind cuts, from where no road led to enough voters: to those who could elect, it was a silent death.</summary>
    public bool IsReportedBehindCuts { get; init; }
}

/// <summary>L4 over many lives: how long dead masters had no successor.</summary>
internal sealed class FailoverTimes
{
    // Fewer may have met with bad luck.
    private const int MedianOfAtLeast = 40;
    private const int OneIn = 1_000;
    private const int SeedsNamed = 10;

    /// <summary>What is promised where a death is told within reach of a majority.</summary>
    public static readonly TimeSpan ReportedWithin = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan WithoutReport = new ProtocolOptions().ElectionTimeoutMin;
    private static readonly TimeSpan AnyWithin = TimeSpan.FromSeconds(2);

    private readonly List<FailoverTime> all = [];

    public IReadOnlyList<FailoverTime> All => all;

    /// <summary>Half of the masters whose death is told have a successor before anybody would stand without that word, and all but one in a thousand
    /// have one as soon as is promised.</summary>
    /// <remarks>A word tells of one death. Where a second voter is struck, it may be the one who stands, and nothing tells of that (ADR 51).
    /// Nor can a word hasten those whom it cannot reach (ADR 53).</remarks>
    /// <returns>Why that is not so; null: it is, or there were too few to say.</returns>
    public string? WhyTooSlow =>
        WhyMedianIsLate()
        ?? WhyLate("whose death was told within reach, with no other voter struck,", ReportedWithin, static one =>
            one is { IsReported: true, IsStruckAgain: false, IsReportedBehindCuts: false }
        )
        ?? WhyLate("whose death was told", AnyWithin, static one => one.IsReported)
        ?? WhyLate("who died without a word", AnyWithin, static one => !one.IsReported);

    public void Add(FailoverTime one) => all.Add(one);

    public void Add(FailoverTimes other) => all.AddRange(other.all);

    private string? WhyMedianIsLate()
    {
        var reported = all.Where(static one => one.IsReported).Select(static one => one.Took).Order().ToArray();
        return
            reported.Length >= MedianOfAtLeast && reported[reported.Length / 2] is var median && median >= WithoutReport
            ? FormattableString.Invariant(
                $"at the median: half of {reported.Length} masters whose death was told had no successor for {median.TotalSeconds:0.000} s or more"
            )
            : null;
    }

    private string? WhyLate(string who, TimeSpan within, Func<FailoverTime, bool> counts)
    {
        var count = all.Count(counts);
        var late = all.Where(one => counts(one) && one.Took > within)
            .OrderByDescending(static one => one.Took)
            .ToArray();
        var seeds = string.Join(", ", late.Take(SeedsNamed).Select(static one => one.Seed));
        return count >= OneIn && late.Length > count / OneIn
            ? FormattableString.Invariant(
                $"at p99.9: {late.Length} of {count} masters {who} had no successor for more than {within.TotalSeconds} s; the slowest are of the seeds {seeds}"
            )
            : null;
    }
}
