using ClusterRas.Fabric;

namespace ClusterRas.Node;

/// <summary>Which clocks are wrong. Health warns by this rule, and <see cref="MajorityClock"/> corrects by it.</summary>
/// <param name="Median">The node with the median clock.</param>
/// <param name="MedianMs">What that clock reads.</param>
/// <param name="HasMajority">More than half of the clocks agree with it.</param>
internal readonly record struct ClockVote(NodeId Median, long MedianMs, bool HasMajority)
{
    private const long SkewMsMax = 60_000;

    /// <param name="clocks">At least one, all read at the same moment.</param>
    public static ClockVote Of(IReadOnlyList<(NodeId Node, long Ms)> clocks)
    {
        var (node, ms) = clocks.OrderBy(static clock => clock.Ms).ElementAt((clocks.Count - 1) / 2);
        var vote = new ClockVote(node, ms, HasMajority: false);
        return vote with { HasMajority = 2 * clocks.Count(clock => !vote.IsFar(clock.Ms)) > clocks.Count };
    }

    public bool IsFar(long ms) => Math.Abs(ms - MedianMs) > SkewMsMax;

    public bool Outvotes(long ms) => HasMajority && IsFar(ms);
}
