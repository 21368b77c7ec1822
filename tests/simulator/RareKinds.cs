using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator;

/// <summary>Which kinds of fault a sweep has had too seldom. Each episode is a kind.</summary>
/// <remarks>A bug that shows in every third life of its episode passes five of them one time in eight, and thirty next to never (ADR 59).</remarks>
/// <param name="runsMin">A kind that so many plans have had is not rare.</param>
internal sealed class RareKinds(int runsMin)
{
    private readonly Dictionary<string, int> runs = new(StringComparer.Ordinal);

    public bool AreIn(FaultPlan plan) => KindsOf(plan).Any(kind => runs.GetValueOrDefault(kind) < runsMin);

    public void NotePlayed(FaultPlan plan)
    {
        foreach (var kind in KindsOf(plan))
        {
            runs[kind] = runs.GetValueOrDefault(kind) + 1;
        }
    }

    private static IEnumerable<string> KindsOf(FaultPlan plan) => plan.Faults.Select(fault => fault.Kind).Distinct();
}
