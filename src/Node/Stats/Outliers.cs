namespace ClusterRas.Node.Stats;

/// <summary>Decides whether a node, kernel or model has more failures than chance explains.</summary>
internal static class Outliers
{
    public const int FailuresMin = 3;

    private const double RateRatioMin = 2;

    /// <summary>The chance that a table flags any row although all have the same rate and fail independently.</summary>
    private const double FalseAlarmChance = 0.01;

    /// <param name="expected">Its share of <paramref name="total"/>, by running time.</param>
    /// <param name="total">Its failures and those of its peers.</param>
    /// <param name="candidates">How many are tested.</param>
    public static bool StandsOut(int failures, double expected, int total, int candidates)
    {
        var (others, expectedOfOthers) = (total - failures, total - expected);
        if (
            failures < FailuresMin
            || failures <= expected
            || failures * expectedOfOthers < RateRatioMin * others * expected
        )
        {
            return false;
        }

        // The Chernoff bound of the binomial tail, with a Bonferroni correction.
        var surprise =
            (failures * Math.Log(failures / expected))
            + (others == 0 ? 0 : others * Math.Log(others / expectedOfOthers));
        return surprise > Math.Log(candidates / FalseAlarmChance);
    }
}
