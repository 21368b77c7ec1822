using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Turns the state of the cluster and of the scheduler into steps. A pure function.</summary>
internal static class Planner
{
    /// <param name="listed">Read before <paramref name="cluster"/>, so that no mark is judged by an older state.</param>
    public static Plan Make(ClusterSnapshot cluster, IReadOnlyList<SchedulerNode> listed, SchedulerSettings settings)
    {
        var matcher = new NameMatcher(listed);
        var marked = listed.Where(static target => target.Mark is not null).ToLookup(static target => target.MarkedFor);
        var (steps, obstacles, unknown) = (new List<Step>(), new List<Obstacle>(), new List<string>());
        var names = new Dictionary<string, string>();
        var (unproven, drainedOrUnhealthy) = (new List<UnprovenNode>(), new List<string>());
        var lost = listed
            .Where(target => IsLeftOver(cluster, target))
            .DistinctBy(static target => target.Name)
            .ToDictionary(static target => target.Name);
        var (joined, drained) = (0, 0);
        var observed = new Dictionary<string, ObservedNode>();
        foreach (var node in cluster.Nodes)
        {
            var found = matcher.Find(node.Name);
            if (found is [var target])
            {
                var rules = new NodeRules(cluster, node, target, settings);
                names[node.Name] = target.Name;
                joined += node.Presence == Presence.NeverJoined ? 0 : 1;
                drained += rules.CountsTowardsCap ? 1 : 0;
                steps.AddRange(rules.Steps());
                lost.Remove(target.Name);
                if (rules.CountsTowardsCap || rules.IsUnhealthy)
                {
                    drainedOrUnhealthy.Add(node.Name);
                }

                if (SchedulerStates.Of(node, target, rules) is { } state)
                {
                    observed[node.Name] = new(state, target);
                }

                if (rules.HasLostMark)
                {
                    lost[target.Name] = target;
                }

                if (rules.Obstacle is { } reason)
                {
                    obstacles.Add(new(node.Name, reason));
                }

                if (rules.AwaitedChecks is { } checks)
                {
                    unproven.Add(new(node.Name, node.Boot, checks));
                }
            }
            else if (found.Count > 1)
            {
                obstacles.Add(new(node.Name, NameMatcher.Ambiguity(found)));
            }
            else
            {
                unknown.Add(node.Name);
            }

            // A mark outlives the match that it was made for, as when the label is moved.
            steps.AddRange(
                marked[node.Name]
                    .Where(other => other.Name != names.GetValueOrDefault(node.Name))
                    .SelectMany(other => new NodeRules(cluster, node, other, settings).Steps())
                    .Where(static step => step.Kind is StepKind.Release or StepKind.EndEviction)
            );
        }

        var cap = CapOf(joined, settings);
        var capped = steps
            .Where(static step => step.QueuedSince is not null)
            .OrderBy(static step => step.QueuedSince)
            .Skip(cap - drained)
            .ToList();
        var unbudgeted = steps
            .Where(static step => step.Kind == StepKind.Reboot)
            .OrderBy(static step => step.Incident)
            .Skip(settings.RebootsPerHour - cluster.RecentReboots)
            .ToList();
        obstacles.AddRange(capped.Select(step => new Obstacle(step.Node, $"the drain cap is reached: {step.Text}")));
        obstacles.AddRange(unbudgeted.Select(step => new Obstacle(step.Node, "reboots_per_hour is used up")));
        foreach (var step in capped)
        {
            observed.TryAdd(step.Node, new(SchedulerStates.Capped, new(step.Name)));
        }

        foreach (var step in unbudgeted)
        {
            var known = observed[step.Node];
            observed[step.Node] = known with
            {
                State = known.State with { WaitsFor = OutageWait.Budget, Detail = "reboots_per_hour is used up" },
            };
        }

        return new(
            [.. steps.Except([.. capped, .. unbudgeted]).OrderBy(static step => step.Kind)],
            obstacles,
            names,
            unknown,
            [.. capped.Select(static step => step.Node)],
            cap,
            joined
        )
        {
            Unproven = unproven,
            Observed = observed,
            DrainedOrUnhealthy = drainedOrUnhealthy,
            LostMarks =
            [
                .. lost
                    .Values.OrderBy(static target => target.Name, StringComparer.Ordinal)
                    .Select(static target => new LostMark(target.Name, target.Mark!)),
            ],
        };
    }

    public static int CapOf(int joined, SchedulerSettings settings) =>
        Math.Max(1, joined * settings.DrainMaxPercent / 100);

    // For a node that the cluster does not know: it may have joined after the backup, and be down now.
    private static bool IsLeftOver(ClusterSnapshot cluster, SchedulerNode target) =>
        target is { IsOutOfService: true, Mark.History: var history }
        && history.Cluster == cluster.History.Cluster
        && history != cluster.History;
}
