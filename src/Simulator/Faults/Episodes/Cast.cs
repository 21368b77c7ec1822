using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Who plays which part in an <see cref="Episode"/>: the first voters, in an order that is drawn.</summary>
internal sealed class Cast(Dice dice)
{
    private readonly NodeId[] voters = [.. dice.Shape.Topology.ControlGroup.OrderBy(_ => dice.Chance.NextBits())];

    public Dice Dice => dice;

    /// <summary>Is handed the lead before it begins.</summary>
    public NodeId Master => voters[0];

    public NodeId Victim => voters[1];

    public NodeId Witness => voters[2];

    /// <summary>All voters but the master; the victim is the first.</summary>
    public IEnumerable<NodeId> Followers => voters.Skip(1);

    public TimeSpan Between(int minMs, int maxMs) => dice.Between(minMs, maxMs);

    public Fault.Cut Isolate(NodeId node, TimeSpan at, TimeSpan length) =>
        Fault.Cut.Isolate(dice.Shape, node, length) with
        {
            At = at,
        };
}
