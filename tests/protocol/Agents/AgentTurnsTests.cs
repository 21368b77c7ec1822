using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class AgentTurnsTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(999, 1)]
    [InlineData(1000, 1)]
    [InlineData(2500, 3)]
    public void EveryAgent_HasATurnWithinAsFewRoundsAsPossible(int count, int rounds)
    {
        var agents = Enumerable.Range(Limits.NodeCountMax, count).Select(id => new NodeId(id)).ToList();
        var turns = new AgentTurns();

        for (var pass = 0; pass < 3; pass++)
        {
            var seen = Enumerable.Range(0, rounds).SelectMany(_ => turns.Next([new(0), .. agents])).ToList();

            seen.Count.ShouldBe(Math.Min(count, AgentTurns.PerRound) * rounds);
            seen.Distinct().Order().ShouldBe(agents);
        }
    }
}
