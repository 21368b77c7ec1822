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

    /// <summary>All voters but the victim, in the order of their seats.</summary>
    public IEnumerable<NodeId> Survivors => dice.Shape.Topology.ControlGroup.Where(voter => voter != Victim);

    /// <summary>Without these followers there is a majority only with the victim.</summary>
    public IEnumerable<NodeId> OtherMinority => Followers.Skip(1).Take(dice.Shape.VoterCount / 2);

    /// <summary>As many followers as can be that are no majority.</summary>
    public NodeSet Minority =>
        Followers.Take(dice.Shape.VoterCount / 2).Aggregate(default(NodeSet), static (some, voter) => some.With(voter));

    /// <summary>Some node has no seat.</summary>
    public bool HasSpare => dice.Shape.NodeCount > dice.Shape.VoterCount;

    /// <summary>Those without a seat, in the order in which they get one.</summary>
    public IEnumerable<NodeId> Spares => dice.All.Nodes().Except(voters);

    /// <summary>The first of those; where there is none, the victim.</summary>
    public NodeId Spare => Spares.Append(Victim).First();

    /// <summary>From the beginning; others still hear both.</summary>
    public static Fault.Cut Part(NodeId from, NodeId to, TimeSpan length) =>
        new(default, length, NodeSet.One(from), NodeSet.One(to), Fault.Cut.BothRails, OneWay: false, Holds: false);

    /// <summary>From the beginning it is heard, and hears nobody.</summary>
    public Fault.Cut Deafen(NodeId node, TimeSpan length) =>
        new(
            default,
            length,
            dice.All.Without(NodeSet.One(node)),
            NodeSet.One(node),
            Fault.Cut.BothRails,
            OneWay: true,
            Holds: false
        );

    /// <summary>Nothing is committed meanwhile, and all links stay up.</summary>
    public IEnumerable<Fault> StallFollowers(TimeSpan at, int minMs, int maxMs) =>
        Followers.Select(voter => new Fault.StalledDisk(at, voter, Between(minMs, maxMs)));

    public TimeSpan Between(int minMs, int maxMs) => dice.Between(minMs, maxMs);

    public Fault.Cut Isolate(NodeId node, TimeSpan at, TimeSpan length) =>
        Fault.Cut.Isolate(dice.Shape, node, length) with
        {
            At = at,
        };
}
