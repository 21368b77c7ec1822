using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Spreads periodic work on failed agents over several rounds, so that no step takes long when a whole site is down.</summary>
internal sealed class AgentTurns
{
    /// <summary>The most agents in one round. If there are no more than this, every round has all of them.</summary>
    public const int PerRound = 1000;

    private int last;

    /// <summary>The agents whose turn it is.</summary>
    /// <param name="nodes">In ascending order.</param>
    public List<NodeId> Next(IEnumerable<NodeId> nodes)
    {
        var (agents, after) = (nodes.Where(static node => node.IsAgent), last);
        var round = agents
            .SkipWhile(node => node.Value <= after)
            .Concat(agents.TakeWhile(node => node.Value <= after))
            .Take(PerRound)
            .ToList();
        last = round.Count == PerRound ? round[^1].Value : 0;
        return round;
    }
}
