using System.Collections.Immutable;
using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>A critical condition or quarantine that is active.</summary>
public readonly record struct ActiveFault(string Node, ulong Incident, bool IsQuarantine);

/// <summary>Plans the drains of nodes that have become unhealthy since a plan, without a new list from the scheduler. Pure.</summary>
/// <remarks>
/// Any node that was drained or unhealthy at that plan, or has been unhealthy since, may hold a place below the cap by now.
/// While all of them fit, no list could forbid a drain. Beyond that, only the next plan can tell.
/// </remarks>
/// <param name="Counted">Those nodes.</param>
internal sealed record EarlyDrains(Plan Plan, ImmutableHashSet<string> Counted)
{
    public static EarlyDrains After(Plan plan) => new(plan, [.. plan.DrainedOrUnhealthy]);

    /// <param name="faults">All of the cluster.</param>
    /// <param name="countMax">The rest are left to the next call.</param>
    public (EarlyDrains Next, List<Step> Steps) Take(
        IEnumerable<ActiveFault> faults,
        SchedulerSettings settings,
        int countMax
    )
    {
        var cap = Planner.CapOf(Plan.JoinedCount, settings);
        var (counted, steps) = (Counted.ToBuilder(), new List<Step>());
        var oldestFirst = faults
            .Where(fault => fault.IsQuarantine || settings.Drain)
            .Where(fault => !Counted.Contains(fault.Node) && Plan.Names.ContainsKey(fault.Node))
            .OrderBy(static fault => fault.Incident);
        foreach (var fault in oldestFirst.TakeWhile(_ => steps.Count < countMax))
        {
            if (counted.Add(fault.Node) && (fault.IsQuarantine || counted.Count <= cap))
            {
                steps.Add(
                    new(StepKind.Drain, fault.Node, Plan.Names[fault.Node], fault.Incident, "")
                    {
                        QueuedSince = fault.IsQuarantine ? null : fault.Incident,
                    }
                );
            }
        }

        return (this with { Counted = counted.ToImmutable() }, steps);
    }
}
