using ClusterRas.Options;
using ClusterRas.Schedulers;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>One seeded history of faults, orders, failovers and failed commands. Every write is judged as it happens.</summary>
internal sealed class ControllerRun : IClusterAccess, IWorkloads, IDisposable
{
    private const int NodeCount = 6;
    private const int Cap = 2;
    private const int RebootBudget = 2;

    private readonly Random random;
    private readonly ModelScheduler model;
    private readonly IScheduler scheduler;
    private readonly StepRunner runner;
    private readonly ClusterNode[] nodes;
    private readonly SchedulerSettings settings;
    private readonly HashSet<int> drainedAutomatically = [];
    private readonly HashSet<ulong> rebootedFor = [];
    private readonly Queue<Step> planned = [];
    private EarlyDrains? earlyDrains;
    private ulong index = 1;
    private int claims;
    private bool isStormy = true;

    public ControllerRun(int seed, bool isSlurm, ISet<StepKind> applied)
    {
        (random, Applied) = (new(seed), applied);
        nodes = [.. Enumerable.Range(0, NodeCount).Select(at => new ClusterNode($"n{at}", Presence.Running))];
        var names = nodes.Select(node => node.Name);
        model = isSlurm ? new ModelSlurm(names) : new ModelKubernetes(names);
        scheduler = model.Adapt((arguments, input, _) => Task.FromResult(RunCommand(arguments, input)));
        runner = new(scheduler, this, this);
        settings = new() { DrainMaxPercent = 34, RebootsPerHour = RebootBudget };
    }

    public List<string> History { get; } = [];

    private ISet<StepKind> Applied { get; }

    public async Task RunAsync()
    {
        for (var turn = 0; turn < 120; turn++)
        {
            if (random.Next(5) < 2)
            {
                Disturb(random.Next(NodeCount));
            }
            else if (random.Next(12) == 0)
            {
                History.Add("failover");
                planned.Clear();
                earlyDrains = null;

                // A master that has just started has no reports.
                var at = random.Next(NodeCount);
                nodes[at] = nodes[at] with { AwaitedChecks = AwaitedChecks.Unreported };
            }
            else
            {
                await AdvanceAsync();
            }
        }

        isStormy = false;
        planned.Clear();
        for (var turn = 0; ; turn++)
        {
            turn.ShouldBeLessThan(200, "the controller does not come to rest");
            if (!await AdvanceAsync())
            {
                if (!model.Nodes.Any(node => node.HasJob || node.HasRebootOrder))
                {
                    break;
                }

                AssertThatNoFailedNodeHasAJob();
                model.Nodes.ToList().ForEach(node => node.Settle());
            }
        }

        AssertRightStates();
    }

    public Task<ClusterSnapshot?> ObserveAsync(
        string? node,
        IReadOnlyList<SchedulerNode> listed,
        CancellationToken stop
    )
    {
        var snapshot = new ClusterSnapshot(index, 0, [.. nodes.Where(one => (node ?? one.Name) == one.Name)]);
        return Task.FromResult(IsUnlucky() ? null : snapshot with { RecentReboots = claims });
    }

    public Task<ILookup<string, Tenant>> ListAsync(IReadOnlySet<string> nodes, CancellationToken stop) =>
        Task.FromResult(Array.Empty<Tenant>().ToLookup(_ => ""));

    public Task<V1.Incident> ReadIncidentAsync(ulong incident, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<V1.ConfirmDeathReply> ConfirmDeathAsync(string node, TimeSpan maxAge, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<V1.PowerReading> ReadPowerAsync(string node, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task BeginHoldAsync(Step hold, CancellationToken stop) => throw new NotSupportedException();

    public Task EndHoldAsync(Step hold, string summary, CancellationToken stop) => throw new NotSupportedException();

    public Task NoteUnmarkedAsync(ulong incident, string reason, CancellationToken stop) => Task.CompletedTask;

    public Task<bool> NameRunningAsync(
        ulong incident,
        IReadOnlyList<Protocol.Workload> unlisted,
        CancellationToken stop
    ) => throw new NotSupportedException();

    public Task RecordMarkAsync(ulong incident, string summary, Protocol.Casualties? lost, CancellationToken stop)
    {
        FailIfUnlucky();
        var at = Array.FindIndex(nodes, node => node.OpenIncident == incident);
        nodes[at] = nodes[at] with { Failure = nodes[at].Failure! with { IsMarked = true } };
        return Task.CompletedTask;
    }

    public Task<bool> ClaimRebootAsync(string node, CancellationToken stop)
    {
        var at = Array.FindIndex(nodes, one => one.Name == node);
        nodes[at] = nodes[at] with
        {
            Conditions = [.. nodes[at].Conditions.Select(one => one with { HadReboot = true })],
        };
        (++claims).ShouldBeLessThanOrEqualTo(RebootBudget);
        return Task.FromResult(true);
    }

    public void Dispose() => runner.Dispose();

    private static bool IsQuarantined(ClusterNode node) => node.Conditions.Any(one => one.IsQuarantine);

    private static bool IsCritical(ClusterNode node) => node.Conditions.Any(one => one.IsCritical);

    private bool IsUnlucky() => isStormy && random.Next(15) == 0;

    private void FailIfUnlucky()
    {
        if (IsUnlucky())
        {
            throw new SchedulerException("timed out");
        }
    }

    /// <summary>Makes a plan, or applies one step of the last, which may be stale by now. False: there is nothing to do.</summary>
    private async Task<bool> AdvanceAsync()
    {
        if (planned.TryDequeue(out var step))
        {
            var result = await runner.RunAsync(step, settings, default);
            History.Add($"{step.Kind} {step.Node} {step.Incident}: {result.Outcome}");
            Applied.UnionWith(result.Outcome == Outcome.Done ? [step.Kind] : []);
            return true;
        }

        if (isStormy && earlyDrains is not null && random.Next(2) == 0)
        {
            var faults =
                from node in nodes
                from fault in node.Conditions
                where fault.IsCritical
                select new ActiveFault(node.Name, fault.Incident, fault.IsQuarantine);
            (earlyDrains, var steps) = earlyDrains.Take(faults, settings, NodeCount);
            steps.ForEach(planned.Enqueue);
            History.Add("early drains");
            return true;
        }

        try
        {
            earlyDrains = null;
            var listed = await scheduler.ListAsync(default);
            if (await ObserveAsync(null, listed, default) is { } snapshot)
            {
                var plan = Planner.Make(snapshot, listed, settings);
                plan.Steps.ToList().ForEach(planned.Enqueue);
                earlyDrains = EarlyDrains.After(plan);
                History.Add("plan");
            }
        }
        catch (SchedulerException)
        {
            History.Add("no answer");
        }

        return planned.Count > 0;
    }

    private void Disturb(int at)
    {
        var (node, id) = (nodes[at], ++index);
        var others = node.Conditions.RemoveAll(one => one.IsQuarantine);
        var choice = random.Next(17);
        nodes[at] = choice switch
        {
            0 or 1 => node with
            {
                Conditions = node.Conditions.Add(new(id, "oops", "oops: x", true) { ClearsOnReboot = choice == 0 }),
            },
            2 => node with { Conditions = node.Conditions.Add(new(id, "hung-task", "hung-task: x", false)) },
            3 or 4 => node with { Conditions = node.Conditions.RemoveAll(one => !one.IsQuarantine) },
            5 => node with
            {
                Conditions = IsQuarantined(node) ? others : others.Add(new(id, "quarantine", "quarantine: x", true)),
            },
            6 => node with { InMaintenance = !node.InMaintenance },
            7 when node.Presence == Presence.Running => node with
            {
                Presence = Presence.Missing,
                OpenIncident = id,
                Failure = new(id, FailureKind.Panic, "panic", 0),
            },
            7 or 8 => node with
            {
                Presence = Presence.Running,
                OpenIncident = null,
                Failure = null,
                Boot = $"{id}",
                AwaitedChecks = AwaitedChecks.Unreported,
            },
            9 when node.Failure is null => node with
            {
                Presence = random.Next(2) == 0 ? Presence.Off : Presence.Missing,
            },
            10 => node with { AwaitedChecks = node.AwaitedChecks is null ? null : new(["gpus"], TimeSpan.Zero) },
            11 or 12 => node with { AwaitedChecks = null },
            _ => node,
        };
        History.Add(
            choice > 12 ? $"{node.Name}: {model.Nodes[at].Disturb(random)}" : $"{node.Name}: event {choice} at {id}"
        );
    }

    private string RunCommand(IReadOnlyList<string> arguments, string input)
    {
        FailIfUnlucky();
        drainedAutomatically.RemoveWhere(at => model.Nodes[at].Mark != "condition");
        var before = model.Nodes.Select(node => (node.Mark, node.TakesWork, node.HasJob, node.HasRebootOrder)).ToList();
        var output = model.Run(arguments, input);
        foreach (var (at, was) in before.Index())
        {
            var (node, target) = (nodes[at], model.Nodes[at]);
            if ((was.Mark is not null && target.Mark is null) || (!was.TakesWork && target.TakesWork))
            {
                (node.Presence, node.InMaintenance, IsCritical(node), node.AwaitedChecks is null).ShouldBe(
                    (Presence.Running, false, false, true),
                    "a release"
                );
            }

            if ((was.Mark != "incident" && target.Mark == "incident") || (was.HasJob && !target.HasJob))
            {
                node.Failure.ShouldNotBeNull("a live node was marked").IsMarked.ShouldBeFalse("it was marked twice");
            }

            if (was.Mark is null && target.Mark == "condition" && !IsQuarantined(node))
            {
                (IsCritical(node), node.Presence == Presence.Off).ShouldBe((true, false), "a drain");
                drainedAutomatically.Add(at);
                drainedAutomatically.Count.ShouldBeLessThanOrEqualTo(Cap);
            }

            if (!was.HasRebootOrder && target.HasRebootOrder)
            {
                (was.TakesWork, was.HasJob, target.IsHeld, node.InMaintenance, IsQuarantined(node)).ShouldBe(
                    default,
                    "a reboot"
                );
                node.Conditions.Where(one => one.IsCritical)
                    .ToList()
                    .ForEach(one => (one.ClearsOnReboot && rebootedFor.Add(one.Incident)).ShouldBeTrue());
            }
        }

        // The answer may be lost after the command has taken effect.
        FailIfUnlucky();
        return output;
    }

    private void AssertThatNoFailedNodeHasAJob()
    {
        foreach (var (node, target) in nodes.Zip(model.Nodes).Where(pair => pair.First.Failure is { IsMarked: false }))
        {
            (target.HasJob || target.TakesWork).ShouldBeFalse($"{node.Name} has failed");
        }
    }

    private void AssertRightStates()
    {
        AssertThatNoFailedNodeHasAJob();
        var drained = nodes
            .Zip(model.Nodes)
            .Count(pair => pair.Second.Mark == "condition" || (pair.Second.Mark is not null && IsCritical(pair.First)));
        foreach (var (node, target) in nodes.Zip(model.Nodes))
        {
            var mayBeDrained = drained < Cap && node.Presence != Presence.Off;
            if (target.IsHeld || IsQuarantined(node) || (IsCritical(node) && mayBeDrained))
            {
                target.TakesWork.ShouldBeFalse($"{node.Name} must be out of service");
            }
            else if (
                !IsCritical(node) && node is { Presence: Presence.Running, InMaintenance: false, AwaitedChecks: null }
            )
            {
                (target.TakesWork, target.Mark).ShouldBe((true, null), $"{node.Name} must be in service");
            }
        }
    }
}
