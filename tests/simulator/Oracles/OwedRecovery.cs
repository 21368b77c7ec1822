using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R1, its other half: where a majority of the seats is gone, every node is named and nobody leads, an operator is shown a plan.</summary>
internal sealed class OwedRecovery : IOracle
{
    public string Name => "R";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.NoRecovery refused && IsOwed(refused, chronicle.Shape.NodeCount)
            ? $"a recovery is refused that nothing is against: {refused.Why}"
            : null;

    private static bool IsOwed(Sighting.NoRecovery look, int nodeCount)
    {
        var held = look.Reported.Select(state => new Voter(state.Node, state.Disk)).ToHashSet();
        return look.Reported.Count + look.Lost.Count == nodeCount
            && look.Reported.Select(state => state.Cluster).Where(cluster => !cluster.IsNone).Distinct().Count() == 1
            && look.Reported.All(state =>
                state is { Master: null, IsRetired: false }
                && look.Reported.Any(other => other.Epoch >= state.EpochHeard)
                && !state.Hears.Any(look.Lost.Contains)
                && state.Voters.Count(held.Contains) <= state.Voters.Count / 2
            );
    }
}
