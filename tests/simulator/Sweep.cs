using System.Diagnostics;
using System.Runtime;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator;

/// <summary>Which lives a sweep plays.</summary>
/// <param name="First">The first seed; the others follow it.</param>
/// <param name="Count">At most so many, but for <see cref="KindRunsMin"/>.</param>
/// <param name="Plan">What a seed stands for.</param>
internal sealed record SweepOrder(ulong First, int Count, Func<ulong, FaultPlan> Plan)
{
    private const int PlansTried = 20_000;

    // An episode is in one plan of some 700: this many have twice as many of each as are wanted.
    private const int PlansPerRareRun = 1_500;

    /// <summary>After <see cref="Count"/> lives it goes on with those seeds alone that have a kind of fault which fewer lives have had.</summary>
    public int KindRunsMin { get; init; }

    /// <summary>Kinds of fault: seeds whose plan lacks one are passed over, and not counted.</summary>
    public EquatableArray<string> With { get; init; }

    /// <summary>Ends early once so many lives are broken.</summary>
    public int BrokenMax { get; init; } = int.MaxValue;

    /// <summary>So many lives are played at once.</summary>
    public int CoreCount { get; init; } = Environment.ProcessorCount;

    /// <summary>No life is begun after this time; null: all are.</summary>
    public TimeSpan? For { get; init; }

    /// <summary>So many of its lives are played even when that time is over.</summary>
    public int CountMin { get; init; }

    /// <summary>Somebody wants no more: lives that were begun are ended, and told of.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>The planner's own lives.</summary>
    public static SweepOrder Of(ulong first, int count, int? nodeCount, int? dieCount = null) =>
        new(first, count, seed => FaultPlanner.Draw(seed, nodeCount, dieCount));

    /// <summary>Its lives, in the order of their seeds.</summary>
    public IEnumerable<FaultPlan> Plans()
    {
        var rare = new RareKinds(KindRunsMin);
        var (counted, beyond) = (0, 0);
        for (var seed = First; counted < Count || beyond++ < KindRunsMin * PlansPerRareRun; seed++)
        {
            if (Plan(seed) is var plan && Wants(plan) && (counted < Count || rare.AreIn(plan)))
            {
                counted++;
                rare.NotePlayed(plan);
                yield return plan;
            }
        }
    }

    private bool Wants(FaultPlan plan) =>
        With.All(kind =>
            plan.Faults.Any(fault => fault.Kind == kind || fault.Kind.StartsWith(kind + ':', StringComparison.Ordinal))
        );

    /// <summary>Why it would seek for ever, for people; null: it finds lives.</summary>
    public string? WhyEmpty()
    {
        var plans = Enumerable.Range(0, PlansTried).Select(at => Plan(First + (ulong)at));
        if (plans.Any(Wants))
        {
            return null;
        }

        var kinds = plans.SelectMany(plan => plan.Faults).Select(fault => fault.Kind).Distinct();
        return $"none of {PlansTried} plans has \"{string.Join("\" and \"", With)}\"; name fewer, of these: "
            + string.Join(", ", kinds.Order(StringComparer.Ordinal));
    }
}

/// <summary>Many lives, one after the other on each processor.</summary>
/// <param name="RunCount">Lives that were played.</param>
/// <param name="Broken">Lives in which a promise was broken, in order of their seeds.</param>
/// <param name="Tally">The faults of all lives.</param>
internal sealed record Sweep(int RunCount, TimeSpan Simulated, IReadOnlyList<SimulationRun> Broken, Tally Tally)
{
    /// <summary>All nodes' hours together, by the profile of their life.</summary>
    public required IReadOnlyDictionary<TimingProfile, double> NodeHours { get; init; }

    /// <summary>What the lives took by the clock on the wall, one after the other, without what they waited for the compiler.</summary>
    public required TimeSpan Played { get; init; }

    /// <summary>Plays seeds in order.</summary>
    /// <param name="onPlayed">Told of each life as it ends, one at a time; not in order.</param>
    public static Sweep Play(SweepOrder order, Action<SimulationRun> onPlayed)
    {
        var gate = new Lock();
        var broken = new SortedDictionary<ulong, SimulationRun>();
        var (simulated, took) = (TimeSpan.Zero, TimeSpan.Zero);
        var played = 0;
        using var plans = order.Plans().GetEnumerator();
        var tally = new Tally();
        var nodeHours = new Dictionary<TimingProfile, double>();
        var watch = Stopwatch.StartNew();

        // Seeds are handed out in order and whatever was begun is ended, so no lower seed than the first broken one is
        // left out and the same sweep names the same seed.
        Parallel.For(
            0,
            Math.Min(order.Count, order.CoreCount),
            new ParallelOptions { MaxDegreeOfParallelism = order.CoreCount },
            _ =>
            {
                while (Next() is { } plan)
                {
                    var (begins, compiled) = (Stopwatch.GetTimestamp(), CompiledHere());
                    var run = SimulationRun.Play(plan, transcript: null);
                    Note(run, Stopwatch.GetElapsedTime(begins) - (CompiledHere() - compiled));
                }
            }
        );
        return new Sweep(played, simulated, [.. broken.Values], tally) { NodeHours = nodeHours, Played = took };

        static TimeSpan CompiledHere() => JitInfo.GetCompilationTime(currentThread: true);

        FaultPlan? Next()
        {
            lock (gate)
            {
                var goesOn =
                    broken.Count < order.BrokenMax
                    && (played < order.CountMin || !(watch.Elapsed >= order.For))
                    && !order.Stop.IsCancellationRequested
                    && (order.BrokenMax == int.MaxValue || tally.Failovers.WhyTooSlow is null);
                return goesOn && plans.MoveNext() ? plans.Current : null;
            }
        }

        void Note(SimulationRun run, TimeSpan playing)
        {
            lock (gate)
            {
                played++;
                simulated += run.Simulated;
                took += playing;
                if (run.Plan.Profile is var profile && TimingProfile.All.Contains(profile))
                {
                    nodeHours[profile] =
                        nodeHours.GetValueOrDefault(profile) + (run.Simulated * run.Plan.Shape.NodeCount).TotalHours;
                }

                tally.Add(run.Tally);
                if (run.Violation is not null)
                {
                    broken.Add(run.Plan.Seed, run);
                }

                onPlayed(run);
            }
        }
    }
}
