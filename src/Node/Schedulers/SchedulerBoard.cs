using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Options;
using ClusterRas.Schedulers;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Schedulers;

/// <summary>What the controller has done and cannot do, for the log, health and the API. Thread-safe.</summary>
internal sealed class SchedulerBoard(string self, SchedulerOptions options, ILogger log)
{
    private const int DoneMax = 100;
    private const int ListedMax = 1000;
    private const int CauseCharsMax = 240;
    private const string Details = "see rasctl scheduler status";

    private ImmutableList<V1.SchedulerStep> done = [];
    private HashSet<(StepKind, string, ulong)> rehearsed = [];
    private volatile string? schedulerError;
    private volatile string? settingsError;
    private volatile string? difference;
    private string? watchRefusal;
    private long plannedUnixMs;

    /// <summary>Has the latest plan, and the steps that wait.</summary>
    public Reconciler? Reconciler { get; set; }

    /// <summary>See <see cref="IScheduler.HidesCloudNodesAsync"/>.</summary>
    public bool HidesCloudNodes { get; set; }

    /// <summary>The agents that are still in the inventory although their Node is gone.</summary>
    public IReadOnlyList<Obstacle> Departing { get; set; } = [];

    public void NoteRemoved(string node) =>
        NoteDone(
            new()
            {
                NodeName = node,
                Action = "remove",
                Detail = $"removed {node} from the inventory, because its Node was deleted",
            }
        );

    public void NoteInventoryError(string reason) => SchedulerLog.Failed(log, $"cannot update the inventory: {reason}");

    public void Note(StepResult result)
    {
        switch (result.Outcome)
        {
            case Outcome.Done:
                NoteDone(Describe(result.Step, result.Message));
                break;
            case Outcome.Waiting:
                SchedulerLog.Waiting(log, result.Message);
                break;
            default:
                SchedulerLog.Failed(log, result.Message);
                break;
        }
    }

    /// <param name="error">Null: it has answered.</param>
    public void NoteScheduler(string? error) => schedulerError = LogIfNew(schedulerError, error);

    /// <param name="refusal">See <see cref="IScheduler.WatchRefusal"/>.</param>
    public void NoteWatch(string? refusal)
    {
        if (refusal is not null && refusal != watchRefusal)
        {
            SchedulerLog.Failed(log, $"cannot watch the Nodes, so each pass lists them all: {refusal}");
        }

        watchRefusal = refusal;
    }

    /// <param name="error">Null: they are valid.</param>
    /// <param name="hasEarlier">Earlier valid settings are still in use.</param>
    public void NoteSettings(string? error, bool hasEarlier)
    {
        var effect = hasEarlier ? "keeps its last valid scheduler settings" : "only marks failed nodes";
        settingsError = LogIfNew(settingsError, error is null ? null : $"{self} {effect}: {error}");
    }

    /// <param name="master">Null: this server is master.</param>
    public void NoteMaster(V1.SchedulerStatus? master) =>
        difference =
            master is null || (master.Scheduler, master.DryRun) == (options.Name, options.IsDryRun)
                ? null
                : $"{self} has the scheduler {Mode(options.Name, options.IsDryRun)}, but the master {master.NodeName} has {Mode(master.Scheduler, master.DryRun)}";

    public void NotePlan(Plan? plan)
    {
        Volatile.Write(ref plannedUnixMs, ClusterTime.UnixMs);
        if (plan is not null && options.IsDryRun)
        {
            foreach (var step in plan.Steps.Where(step => !rehearsed.Contains((step.Kind, step.Name, step.Incident))))
            {
                SchedulerLog.Planned(log, step.Action, step.Name, step.Text);
            }

            rehearsed = [.. plan.Steps.Select(static step => (step.Kind, step.Name, step.Incident))];
        }
    }

    public IEnumerable<HealthProblem> Problems()
    {
        if (difference is { } differs)
        {
            yield return HealthProblem.Warning(
                "scheduler_differs",
                self,
                differs,
                "give every server the same scheduler options, and restart its rasd"
            );
        }

        if (settingsError is { } invalid)
        {
            yield return HealthProblem.Warning(
                "scheduler_settings",
                self,
                invalid,
                "correct the file; it needs no restart"
            );
        }

        if (schedulerError is { } error)
        {
            var fix = $"check that {options.Name} is running, and that its client works for rasd on {self}";
            yield return HealthProblem.Warning(
                "scheduler_unavailable",
                self,
                $"{self} cannot read {options.Name}: {error}",
                fix
            );
            yield break;
        }

        if (Reconciler is not { Plan: { } plan } reconciler)
        {
            yield break;
        }

        if (plan.Names.Count == 0)
        {
            yield return HealthProblem.Warning(
                "scheduler_knows_no_node",
                self,
                plan.NoMatch(options.Name),
                Plan.NoMatchFix(options.Name)
            );
        }

        if (reconciler.Setbacks.Where(static one => one.Outcome == Outcome.Failed).ToList() is [var first, .. var more])
        {
            var others = more.Count > 0 ? $" (and {more.Count} more)" : "";
            yield return HealthProblem.Warning(
                "scheduler_step_failed",
                self,
                $"{self} {first.Message}{others}",
                $"it is retried; {Details}"
            );
        }

        if (HidesCloudNodes)
        {
            yield return HealthProblem.Warning(
                "scheduler_hides_nodes",
                self,
                "Slurm 22.05 hides powered-down cloud nodes without PrivateData=cloud, so one that has failed is never released",
                "add cloud to PrivateData in slurm.conf, which makes these nodes visible, and restart slurmctld"
            );
        }

        if (plan.LostMarks is [var lost, ..])
        {
            var hosts = NodeResolver.Shown(plan.LostMarks.Select(static one => one.Name));
            var cause = Spelling.Plain(lost.Mark.Cause, CauseCharsMax);
            yield return HealthProblem.Warning(
                "scheduler_mark_lost",
                self,
                plan.LostMarks.Count == 1
                    ? $"{lost.Name} stays out of service for a mark from lost history: {cause}"
                    : $"{hosts} stay out of service for marks from lost history; {lost.Name}: {cause}",
                $"check the node, and quarantine it if it must stay out; then end the mark: {lost.Command(options.Name)}"
            );
        }

        if (reconciler.CheckWaits.Overdue is [var longest, ..] overdue)
        {
            var hosts = NodeResolver.Shown(overdue.Select(static one => one.Node));
            yield return HealthProblem.Warning(
                "release_awaits_checks",
                self,
                overdue.Count == 1
                    ? $"{longest.Node} stays out of service: {longest.Checks.Text}"
                    : $"{hosts} stay out of service for their checks; {longest.Node}: {longest.Checks.Text}",
                $"see rasctl nodes show {longest.Node}; repair the node or the check, or release the node by hand in {options.Name}"
            );
        }

        if (plan.CapProblem is { } capped)
        {
            yield return HealthProblem.Warning(
                "drain_cap_reached",
                self,
                capped,
                $"repair nodes, quarantine the worst, or raise drain_max_percent; {Details}"
            );
        }
    }

    public V1.SchedulerStatus Status()
    {
        var status = new V1.SchedulerStatus
        {
            NodeName = self,
            Scheduler = options.Name,
            DryRun = options.IsDryRun,
            Problems = { Problems().Select(static problem => problem.Message) },
            Done = { done },
        };
        if (Reconciler is not { Plan: { } plan } reconciler)
        {
            return status;
        }

        var setbacks = reconciler.Setbacks;
        var stuck = setbacks.Select(static one => (one.Step.Kind, one.Step.Name)).ToHashSet();
        var planned = plan.Steps.Where(step => !stuck.Contains((step.Kind, step.Name))).ToList();
        var blocked = setbacks
            .Select(static one => Describe(one.Step, one.Message))
            .Concat(
                plan.Obstacles.Concat(Departing)
                    .Select(static one => new V1.SchedulerStep { NodeName = one.Node, Detail = one.Reason })
            )
            .ToList();
        status.PlannedUnixMs = (ulong)Volatile.Read(ref plannedUnixMs);
        (status.KnownCount, status.DrainCap) = ((uint)plan.Names.Count, (uint)plan.Cap);
        status.UnknownHosts = NodeResolver.Shown(plan.Unknown);
        status.Planned.AddRange(planned.Take(ListedMax).Select(static step => Describe(step, step.Text)));
        status.Blocked.AddRange(blocked.Take(ListedMax));
        status.OmittedCount = (uint)(planned.Count + blocked.Count - status.Planned.Count - status.Blocked.Count);
        return status;
    }

    private static string Mode(string name, bool isDryRun) =>
        name.Length == 0 ? "none" : name + (isDryRun ? " as a dry run" : "");

    private static V1.SchedulerStep Describe(Step step, string detail)
    {
        var described = new V1.SchedulerStep
        {
            NodeName = step.Node,
            Action = step.Action,
            Detail = detail,
        };
        if (step.Incident > 0)
        {
            described.Incident = step.Incident;
        }

        return described;
    }

    private void NoteDone(V1.SchedulerStep step)
    {
        step.UnixMs = (ulong)ClusterTime.UnixMs;
        ImmutableInterlocked.Update(ref done, list => [step, .. list.Take(DoneMax - 1)]);
        SchedulerLog.Done(log, step.Detail);
    }

    private string? LogIfNew(string? before, string? error)
    {
        if (error is not null && error != before)
        {
            SchedulerLog.Unavailable(log, error);
        }

        return error;
    }
}
