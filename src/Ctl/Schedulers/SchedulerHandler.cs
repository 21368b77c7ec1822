using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Schedulers;

namespace ClusterRas.Ctl.Schedulers;

/// <summary>One run of the slurm or kubernetes handler: the controller's code, started by an event or a timer.</summary>
/// <param name="connect">Not called for a plain mark, which must work whatever state the cluster is in.</param>
internal sealed class SchedulerHandler(
    string name,
    HandlerEvent trigger,
    Func<CancellationToken, Task<ReachedNode>> connect,
    TextWriter errors
)
{
    private const int MissingProgram = 127;

    private readonly IScheduler scheduler = IScheduler.Create(name);
    private readonly TextWriter log = TextWriter.Synchronized(errors);
    private volatile int exitCode;

    public Task<int> MarkAsync(bool evicts, CancellationToken stop) =>
        RunAsync(async () =>
        {
            if (trigger.ToFailure() is { } failure)
            {
                await MarkAsync(failure, evicts, stop).ConfigureAwait(false);
            }
            else if (trigger.IsNewCondition)
            {
                await ReconcileAsync(isDryRun: false, stop).ConfigureAwait(false);
            }
        });

    /// <summary>Goes by the cluster's state, not by the event: it is safe at any time, and makes up for missed runs.</summary>
    public Task<int> ReleaseAsync(bool isDryRun, CancellationToken stop) =>
        RunAsync(() =>
            trigger is { IsOpening: true, IsNewCondition: false } ? Task.CompletedTask : ReconcileAsync(isDryRun, stop)
        );

    private async Task<int> RunAsync(Func<Task> run)
    {
        try
        {
            await (trigger.IsDrill ? Task.CompletedTask : run()).ConfigureAwait(false);
        }
        catch (SchedulerException error)
        {
            Fail(error.Message, error.Trouble);
        }

        return exitCode;
    }

    private async Task MarkAsync(Failure failure, bool evicts, CancellationToken stop)
    {
        var node = trigger.Victim;
        var found = new NameMatcher(await scheduler.SearchAsync(node, stop).ConfigureAwait(false)).Find(node);
        if (found is not [var target])
        {
            Log(
                found.Count == 0
                    ? $"{name} does not know {node}; nothing to do"
                    : throw new SchedulerException($"cannot mark {node}: {NameMatcher.Ambiguity(found)}")
            );
            return;
        }

        var step = new Step(StepKind.Mark, node, target.Name, failure.Incident, failure.Text);
        var settings = ReadSettingsOrDefaults() with { Mark = [failure.Kind], Evict = evicts };
        using (var marker = new StepRunner(scheduler, new ReportedFailure(node, failure)))
        {
            var result = await marker.RunAsync(step, settings, stop).ConfigureAwait(false);
            Note(result.Outcome == Outcome.Needless ? result with { Message = WhyUnchanged(target) } : result);
        }

        // A node that announces a reboot is still running.
        if (evicts && failure.Kind != FailureKind.Reboot && exitCode == ExitCode.Done)
        {
            using var asked = await connect(stop).ConfigureAwait(false);
            using var evictor = new StepRunner(scheduler, new ApiClusterAccess(asked));
            var eviction = step with { Kind = StepKind.Evict };
            Note(await evictor.RunAsync(eviction, SchedulerSettings.OfHandlers.Read(), stop).ConfigureAwait(false));
        }
    }

    private async Task ReconcileAsync(bool isDryRun, CancellationToken stop)
    {
        var settings = SchedulerSettings.OfHandlers.Read();
        using var asked = await connect(stop).ConfigureAwait(false);
        var cluster = new ApiClusterAccess(asked);
        if (
            await cluster.ReadControllerAsync(stop).ConfigureAwait(false) is { DryRun: false } master
            && master.Scheduler == name
        )
        {
            Log($"the master {master.NodeName} runs the controller, so this handler or timer can be removed");
            if (!isDryRun)
            {
                return;
            }

            settings = SchedulerSettings.OfController.Read();
        }

        await AwaitHeartbeatAsync(cluster, stop).ConfigureAwait(false);
        using var reconciler = new Reconciler(scheduler, cluster, TimeProvider.System, Note);
        if (await reconciler.PlanAsync(settings, stop).ConfigureAwait(false) is not { } plan)
        {
            Log($"{asked.Name} knows of no master; nothing is changed");
            return;
        }

        Report(plan, isDryRun);
        if (isDryRun)
        {
            return;
        }

        await reconciler
            .ApplyAsync(plan.Steps.Where(step => IsInScope(step, settings)), settings, stop)
            .ConfigureAwait(false);
        await reconciler.SettleAsync().ConfigureAwait(false);

        // Releases make room below the cap.
        if (plan.Capped.Count > 0 && plan.Steps.Any(static step => step.Kind == StepKind.Release))
        {
            var next = await reconciler.PlanAsync(settings, stop).ConfigureAwait(false);
            var drains = next?.Steps.Where(static step => step.Kind == StepKind.Drain);
            await reconciler.ApplyAsync(drains ?? [], settings, stop).ConfigureAwait(false);
        }
    }

    private bool IsInScope(Step step, SchedulerSettings settings) =>
        trigger.IsNewCondition
            ? step.Kind == StepKind.Drain
            : !Preconditions.IsSlow(step, settings) || trigger.Concerns(step.Node);

    // An incident can close just before the node's first heartbeat arrives.
    private async Task AwaitHeartbeatAsync(ApiClusterAccess cluster, CancellationToken stop)
    {
        for (var attempt = 0; attempt < 4 && trigger is { IsReturn: true, IsNewCondition: false }; attempt++)
        {
            var snapshot = await cluster.ObserveAsync(trigger.Victim, stop).ConfigureAwait(false);
            if (snapshot is { Nodes: [] or [{ Presence: Presence.Running }] })
            {
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), stop).ConfigureAwait(false);
        }
    }

    private void Report(Plan plan, bool isDryRun)
    {
        if (plan.Names.Count == 0)
        {
            Fail($"{plan.NoMatch(name)}; {Plan.NoMatchFix(name)}", Trouble.Refused);
        }

        if (plan.CapProblem is { } capped)
        {
            Log(capped);
        }

        foreach (var step in plan.Steps.Where(_ => isDryRun))
        {
            Log($"would {step.Action} {step.Name} ({step.Text})");
        }

        foreach (var obstacle in plan.Obstacles.Where(_ => isDryRun))
        {
            Log($"{obstacle.Node}: {obstacle.Reason}");
        }
    }

    // A mistake in the file must not keep a failed node in service.
    private SchedulerSettings ReadSettingsOrDefaults()
    {
        try
        {
            return SchedulerSettings.OfHandlers.Read();
        }
        catch (SchedulerException error)
        {
            Log(error.Message);
            return SchedulerSettings.OfHandlers;
        }
    }

    private static string WhyUnchanged(SchedulerNode target) =>
        target switch
        {
            { IsPoweredDown: true } or { IsBooting: true } =>
                $"Slurm itself is shutting down or booting {target.Name}; leaving it",
            { HeldFor: not null } => $"{target.Name} is already out of service for another reason; leaving it",
            _ => $"{target.Name} is already marked, or has come up again",
        };

    private void Note(StepResult result)
    {
        if (result.Outcome == Outcome.Failed)
        {
            Fail(result.Message, result.Trouble);
        }
        else if (result.Message.Length > 0)
        {
            Log(result.Message);
        }
    }

    private void Fail(string message, Trouble trouble)
    {
        Log(message);
        exitCode = trouble switch
        {
            Trouble.Settings => ExitCode.Usage,
            Trouble.MissingProgram => MissingProgram,
            _ => ExitCode.Refused,
        };
    }

    private void Log(string message) => log.WriteLine($"clusterras {name}: {Printable.Of(message)}");
}
