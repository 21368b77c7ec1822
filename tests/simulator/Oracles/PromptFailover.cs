using ClusterRas.Fabric;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: while the assumptions of L1 hold, somebody commits in a later term within 4 s of a dead master's last beat.</summary>
/// <remarks>How soon in general is a matter of percentiles: <see cref="FailoverTimes"/>.</remarks>
internal sealed class PromptFailover : IOracle
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(4);

    private readonly HashSet<Failover> judged = [];

    public string Name => "L4";

    // Time passes also while nothing happens.
    public Topic Sees => Topic.Step | Topic.Woke;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (chronicle.Failovers.Open.Count == 0)
        {
            return null;
        }

        foreach (var failover in chronicle.Failovers.Open)
        {
            var due = failover.LastBeat + Within;
            if (due < sighting.At && judged.Add(failover) && IsCalm(failover, due, chronicle))
            {
                return $"{failover.Master}, master in term {failover.Term}, beat last at {failover.LastBeat.TotalSeconds} s, and nobody "
                    + $"has committed in a later term {Within.TotalSeconds} s after that";
            }
        }

        return null;
    }

    /// <summary>A fault has begun, between its last beat and this time, that takes another voter, or cuts a road between two others.</summary>
    public static bool IsStruckAgain(Failover failover, TimeSpan to, Chronicle chronicle)
    {
        var others = chronicle
            .Groups.Between(failover.LastBeat, to, chronicle.Log)
            .SelectMany(static group => group.Nodes())
            .Where(node => node != failover.Master);
        return chronicle.Faults.Any(fault =>
            fault.At >= failover.LastBeat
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
    public static bool IsReportedBehindCuts(Failover failover, Chronicle chronicle) =>
        chronicle
            .Reports.Values.Where(report =>
                report.At <= failover.CommittedAt && failover.IsReportedBy(report, chronicle)
            )
            .All(report =>
            {
                var reached = Reached(report, failover, chronicle);
                var group = chronicle.Groups.Of(report.Node);
                return group.Count > 0 && group.Count(voter => reached.Contains(voter.Node)) <= (group.Count - 1) / 2;
            });

    private static NodeSet Reached(CaughtReport report, Failover failover, Chronicle chronicle)
    {
        var due = failover.LastBeat + FailoverTimes.ReportedWithin;
        var cuts = chronicle
            .Faults.OfType<Fault.Cut>()
            .Where(cut => cut.At <= report.At && report.At < cut.At + cut.For && due <= cut.At + cut.For)
            .ToArray();
        var dies = Enumerable.Range(0, chronicle.Shape.DieCount).Select(static die => new Die(die));
        var others = NodeSet.All(chronicle.Shape.NodeCount).Without(NodeSet.One(failover.Master));
        var reached = NodeSet.One(report.Node);
        for (var next = new Queue<NodeId>([report.Node]); next.TryDequeue(out var from); )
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
    public static bool IsCalm(Failover failover, TimeSpan to, Chronicle chronicle) =>
        NodeSet
            .All(chronicle.Shape.NodeCount)
            .Without(NodeSet.One(failover.Master))
            .Nodes()
            .Any(node => Calm.Holds(chronicle.Faults, chronicle.Shape, node, failover.LastBeat, to, chronicle));
}
