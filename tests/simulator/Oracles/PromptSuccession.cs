using ClusterRas.Fabric;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: while the assumptions of L1 hold, somebody commits in a later term within 4 s of a dead master's last beat.</summary>
/// <remarks>How soon in general is a matter of percentiles: <see cref="SuccessionTimes"/>.</remarks>
internal sealed class PromptSuccession : IOracle
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(4);

    private readonly HashSet<Succession> judged = [];

    public string Name => "L4";

    // Time passes also while nothing happens.
    public Topic Sees => Topic.Step | Topic.Woke;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (chronicle.Successions.Open.Count == 0)
        {
            return null;
        }

        foreach (var succession in chronicle.Successions.Open)
        {
            var due = succession.LastBeat + Within;
            if (due < sighting.At && judged.Add(succession) && IsCalm(succession, due, chronicle))
            {
                return $"{succession.Master}, master in term {succession.Term}, beat last at {succession.LastBeat.TotalSeconds} s, and nobody "
                    + $"has committed in a later term {Within.TotalSeconds} s after that";
            }
        }

        return null;
    }

    /// <summary>A fault has begun, between its last beat and this time, that takes another voter, or cuts a road between two others.</summary>
    public static bool IsStruckAgain(Succession succession, TimeSpan to, Chronicle chronicle)
    {
        var others = chronicle
            .Groups.Between(succession.LastBeat, to, chronicle.Log)
            .SelectMany(static group => group.Nodes())
            .Where(node => node != succession.Master);
        return chronicle.Faults.Any(fault =>
            fault.At >= succession.LastBeat
            && fault.At < to
            && (
                fault is Fault.Cut cut
                    ? others.Any(a => others.Any(b => a != b && Calm.IsBetween(cut, a, b, chronicle.Shape)))
                    : others.Any(fault.Unrest.Nodes.Contains)
            )
        );
    }

    /// <summary>Cuts kept each of its witnesses from a majority of voters, over any rail and any number of peers: from when that one read the word, and for
    /// all the time that is promised.</summary>
    /// <remarks>By the faults alone, so that a word which the nodes lose on an open road is no excuse.</remarks>
    public static bool IsToldBehindCuts(Succession succession, Chronicle chronicle) =>
        chronicle
            .Words.Values.Where(word => word.At <= succession.CommittedAt && succession.IsToldBy(word, chronicle))
            .All(word =>
            {
                var reached = Reached(word, succession, chronicle);
                var group = chronicle.Groups.Of(word.Node);
                return group.Count > 0 && group.Count(voter => reached.Contains(voter.Node)) <= (group.Count - 1) / 2;
            });

    private static NodeSet Reached(CaughtWord word, Succession succession, Chronicle chronicle)
    {
        var due = succession.LastBeat + SuccessionTimes.ToldWithin;
        var cuts = chronicle
            .Faults.OfType<Fault.Cut>()
            .Where(cut => cut.At <= word.At && word.At < cut.At + cut.For && due <= cut.At + cut.For)
            .ToArray();
        var dies = Enumerable.Range(0, chronicle.Shape.DieCount).Select(static die => new Die(die));
        var others = NodeSet.All(chronicle.Shape.NodeCount).Without(NodeSet.One(succession.Master));
        var reached = NodeSet.One(word.Node);
        for (var next = new Queue<NodeId>([word.Node]); next.TryDequeue(out var from); )
        {
            foreach (var to in others.Without(reached).Nodes())
            {
                if (dies.Any(die => !cuts.Any(cut => cut.Covers(from, to, die))))
                {
                    reached = reached.With(to);
                    next.Enqueue(to);
                }
            }
        }

        return reached;
    }

    /// <summary>A majority of the others was undisturbed from before its last beat up to this time.</summary>
    public static bool IsCalm(Succession succession, TimeSpan to, Chronicle chronicle) =>
        NodeSet
            .All(chronicle.Shape.NodeCount)
            .Without(NodeSet.One(succession.Master))
            .Nodes()
            .Any(node => Calm.Holds(chronicle.Faults, chronicle.Shape, node, succession.LastBeat, to, chronicle));
}
