using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults;

/// <summary>The assumptions of L1, as a predicate over the faults that happened. In doubt it says no.</summary>
internal static class Calm
{
    /// <summary>Before this a cluster may still be finding itself together.</summary>
    public static readonly TimeSpan Bootstrapped = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Before = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WitnessBefore = TimeSpan.FromSeconds(3);

    /// <summary>
    /// True if a majority of voters ran undisturbed and reached each other, with at most one relay, from a while before
    /// <paramref name="from"/> up to <paramref name="to"/>, and the witness ran and reached one of them.
    /// </summary>
    /// <param name="chronicle">All groups that were in force meanwhile must have such a majority; null: only the first.</param>
    public static bool Holds(
        IReadOnlyList<Fault> faults,
        Shape shape,
        NodeId witness,
        TimeSpan from,
        TimeSpan to,
        Chronicle? chronicle = null
    )
    {
        var since = from - Before > Bootstrapped ? from - Before : Bootstrapped;
        if (from < Bootstrapped || !MayBeBootstrapped(faults, from))
        {
            return false;
        }

        var worn = faults.OfType<Fault.Noise>().Select(static noise => noise.AsCut);
        var cuts = faults
            .OfType<Fault.Cut>()
            .Concat(worn)
            .Where(c => Overlaps(c.At, c.At + c.For, since, to))
            .ToArray();
        var healthy = shape.Topology.Nodes.Select(n => n.Id).Where(id => !IsDisturbed(faults, id, since, to)).ToArray();
        var promoted = healthy.Where(id => !IsWithoutVote(faults, id, since, to)).ToArray();
        if (IsDisturbed(faults, witness, from - WitnessBefore, to))
        {
            return false;
        }

        var first = shape.Topology.ControlGroup.Aggregate(default(NodeSet), (some, node) => some.With(node));
        return (chronicle?.Groups.Between(since, to, chronicle.Log) ?? [])
            .DefaultIfEmpty(first)
            .Distinct()
            .All(group => HasMajority(group, promoted, witness, healthy, cuts, shape));
    }

    /// <summary>A majority of voters with this master among them ran undisturbed all the time, with every road between them.</summary>
    public static bool HoldsAround(NodeId master, Chronicle chronicle, TimeSpan since, TimeSpan to)
    {
        // A worn rail takes a beat now and then, as a cut one does: enough to miss a master whose death is told.
        var (faults, shape) = (chronicle.Faults, chronicle.Shape);
        if (
            since < Bootstrapped
            || faults.OfType<Fault.Noise>().Any(noise => Overlaps(noise.At, noise.At + noise.For, since, to))
        )
        {
            return false;
        }

        var cuts = faults.OfType<Fault.Cut>().Where(cut => Overlaps(cut.At, cut.At + cut.For, since, to)).ToArray();
        var healthy = shape
            .Topology.Nodes.Select(node => node.Id)
            .Where(id => !IsDisturbed(faults, id, since, to) && !IsWithoutVote(faults, id, since, to))
            .ToArray();
        return healthy.Contains(master)
            && chronicle
                .Groups.Between(since, to, chronicle.Log)
                .Distinct()
                .All(group =>
                {
                    var voters = healthy.Where(group.Contains).ToArray();
                    return Sets(voters)
                        .Any(some =>
                            some.Length > group.Count / 2
                            && some.Contains(master)
                            && some.All(a => some.All(b => a == b || !cuts.Any(cut => IsBetween(cut, a, b, shape))))
                        );
                });
    }

    /// <summary>That cut takes some road between these two, in either direction.</summary>
    public static bool IsBetween(Fault.Cut cut, NodeId a, NodeId b, Shape shape) =>
        Enumerable
            .Range(0, shape.DieCount)
            .Any(die => cut.Covers(a, b, new Die(die)) || cut.Covers(b, a, new Die(die)));

    private static bool HasMajority(
        NodeSet group,
        NodeId[] promoted,
        NodeId witness,
        NodeId[] healthy,
        Fault.Cut[] cuts,
        Shape shape
    )
    {
        var voters = promoted.Where(group.Contains).ToArray();
        return Sets(voters)
            .Any(some =>
                some.Length > group.Count / 2
                && some.All(a => some.All(b => Reaches(a, b, healthy, cuts, shape)))
                && some.Any(a => Reaches(witness, a, healthy, cuts, shape))
            );
    }

    // At most 6 voters, so at most 64 sets to try.
    private static IEnumerable<NodeId[]> Sets(NodeId[] voters) =>
        Enumerable
            .Range(1, (1 << voters.Length) - 1)
            .Select(set => voters.Where((_, place) => (set & (1 << place)) != 0).ToArray());

    /// <summary>A first start needs all of its voters (B3), so it needs a while in which nothing at all is wrong.</summary>
    private static bool MayBeBootstrapped(IReadOnlyList<Fault> faults, TimeSpan from)
    {
        var quietSince = TimeSpan.Zero;
        foreach (var fault in faults.OrderBy(fault => fault.At))
        {
            var ends = fault.At + (fault is Fault.Cut cut ? cut.For : fault.Unrest.For);
            if (ends == fault.At)
            {
                continue;
            }

            if (fault.At - quietSince >= Bootstrapped)
            {
                return true;
            }

            quietSince = ends > quietSince ? ends : quietSince;
        }

        return from - quietSince >= Bootstrapped;
    }

    private static bool Reaches(NodeId a, NodeId b, NodeId[] healthy, Fault.Cut[] cuts, Shape shape) =>
        a == b
        || HasRoute(a, b, cuts, shape)
        || healthy.Any(relay => HasRoute(a, relay, cuts, shape) && HasRoute(relay, b, cuts, shape));

    private static bool HasRoute(NodeId a, NodeId b, Fault.Cut[] cuts, Shape shape) =>
        Enumerable
            .Range(0, shape.DieCount)
            .Select(die => new Die(die))
            .Any(die => !cuts.Any(cut => cut.Covers(a, b, die) || cut.Covers(b, a, die)));

    /// <summary>A fault took this node, or its road to everybody, for some of that time.</summary>
    internal static bool IsDisturbed(IReadOnlyList<Fault> faults, NodeId node, TimeSpan since, TimeSpan to) =>
        faults.Any(fault =>
            fault.Unrest is var unrest
            && unrest.Nodes.Contains(node)
            && Overlaps(fault.At, fault.At + unrest.For, since, to)
        );

    private static bool IsWithoutVote(IReadOnlyList<Fault> faults, NodeId node, TimeSpan since, TimeSpan to) =>
        faults.Any(fault =>
            fault.Unrest is var unrest
            && unrest.Nodes.Contains(node)
            && Overlaps(fault.At, fault.At + unrest.PromotionFor, since, to)
        );

    private static bool Overlaps(TimeSpan begin, TimeSpan end, TimeSpan since, TimeSpan to) =>
        begin < to && end > since;
}
