using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>The controller: observes, plans and applies, and remembers which steps to retry when. Thread-safe.</summary>
/// <param name="ended">Called when a step has ended; not if it failed or waits for the same reason as before.</param>
public sealed class Reconciler(
    IScheduler scheduler,
    IClusterAccess cluster,
    TimeProvider time,
    Action<StepResult> ended,
    IWorkloads workloads
) : IDisposable
{
    // The rest follow in the next pass, after any more urgent steps that have come up.
    private const int StepsPerPassMax = 256;

    private readonly StepRunner runner = new(scheduler, cluster, workloads);
    private readonly Lock gate = new();
    private readonly HashSet<StepKey> running = [];
    private readonly Dictionary<StepKey, Setback> setbacks = [];
    private readonly HashSet<StepKey> announced = [];
    private volatile Plan? plan;
    private volatile bool hasMore;
    private EarlyDrains? earlyDrains;

    /// <summary>The latest plan; null: there is none since <see cref="Forget"/>.</summary>
    public Plan? Plan => plan;

    public CheckWaits CheckWaits { get; } = new(time);

    /// <summary>Another pass has something to do: a step has changed the scheduler, or is to be retried.</summary>
    public bool IsDue
    {
        get
        {
            lock (gate)
            {
                return hasMore || setbacks.Any(one => !running.Contains(one.Key) && HasWaited(one.Value));
            }
        }
    }

    /// <summary>The steps that have failed or wait, and are still planned.</summary>
    public IReadOnlyList<StepResult> Setbacks
    {
        get
        {
            lock (gate)
            {
                return [.. setbacks.Values.Select(static setback => setback.Result)];
            }
        }
    }

    /// <summary>Observes and plans.</summary>
    /// <returns>Null: nothing may be changed now.</returns>
    /// <exception cref="SchedulerException">The scheduler or the cluster does not answer.</exception>
    public async Task<Plan?> PlanAsync(SchedulerSettings settings, CancellationToken stop)
    {
        (hasMore, earlyDrains) = (false, null);
        await runner.NameRunningAsync(stop);
        var listed = await scheduler.ListAsync(stop);
        if (await cluster.ObserveAsync(null, listed, stop) is not { } snapshot)
        {
            return null;
        }

        var made = Planner.Make(snapshot, listed, settings);
        earlyDrains = EarlyDrains.After(made);
        var keys = made.Steps.Select(StepKey.Of).ToHashSet();
        lock (gate)
        {
            CheckWaits.Note(made.Unproven);
            announced.IntersectWith(keys);
            foreach (var key in setbacks.Keys.Where(key => !keys.Contains(key)).ToList())
            {
                setbacks.Remove(key);
            }

            return plan = made with { Steps = [.. made.Steps.Where(step => !announced.Contains(StepKey.Of(step)))] };
        }
    }

    /// <summary>Starts the steps that are due. It waits for all but checks and proofs, so that the next plan counts their effects.</summary>
    public Task ApplyAsync(IEnumerable<Step> steps, SchedulerSettings settings, CancellationToken stop)
    {
        var (quick, isDraining) = (new List<Task>(), false);
        foreach (var step in steps)
        {
            // In a storm, Events and Node conditions would hold up the drains of the next pass.
            if (quick.Count == StepsPerPassMax || (isDraining && step.Kind is StepKind.Announce or StepKind.Publish))
            {
                hasMore = true;
                break;
            }

            if (Start(step, settings, stop) is { } task && !Preconditions.IsSlow(step, settings))
            {
                quick.Add(task);
                isDraining |= step.Kind == StepKind.Drain;
            }
        }

        return Task.WhenAll(quick);
    }

    /// <summary>Drains nodes that have become unhealthy since the latest plan. Call it between passes, never during one.</summary>
    /// <param name="faults">All of the cluster.</param>
    /// <returns>Another call may have more to do.</returns>
    public async Task<bool> DrainEarlyAsync(
        IEnumerable<ActiveFault> faults,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        if (earlyDrains is null || !scheduler.AreNamesCurrent)
        {
            return false;
        }

        (earlyDrains, var steps) = earlyDrains.Take(faults, settings, StepsPerPassMax);
        await ApplyAsync(steps, settings, stop);
        return steps.Count == StepsPerPassMax;
    }

    /// <summary>Starts to mark a failed node at once, without waiting for a pass, if the latest plan has its name.</summary>
    public void StartMark(string node, ulong incident, SchedulerSettings settings, CancellationToken stop)
    {
        if (plan?.Names.GetValueOrDefault(node) is { } name)
        {
            _ = Start(new(StepKind.Mark, node, name, incident, ""), settings, stop);
        }
    }

    /// <summary>For a server that is no longer master, or has not been all the time.</summary>
    public void Forget()
    {
        scheduler.Forget();
        lock (gate)
        {
            (plan, hasMore, earlyDrains) = (null, false, null);
            CheckWaits.Note([]);
            setbacks.Clear();
            announced.Clear();
        }
    }

    public void Dispose() => runner.Dispose();

    private bool HasWaited(Setback setback) => time.GetElapsedTime(setback.At) >= setback.Pause;

    private Task? Start(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        var key = StepKey.Of(step);
        lock (gate)
        {
            if (running.Contains(key) || (setbacks.TryGetValue(key, out var setback) && !HasWaited(setback)))
            {
                return null;
            }

            running.Add(key);
            return Task.Run(() => RunAsync(step, settings, stop), CancellationToken.None);
        }
    }

    private async Task RunAsync(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        try
        {
            StepResult result;
            try
            {
                result = await runner.RunAsync(step, settings, stop);
            }
            catch (Exception error) when (!stop.IsCancellationRequested && error is not OutOfMemoryException)
            {
                // Nobody awaits a slow step, so a bug would go unnoticed.
                result = new(step, Outcome.Failed, $"cannot {step.Action} {step.Name}: {error.Message}");
            }

            if (Note(result, settings.Interval))
            {
                ended(result);
            }
        }
        finally
        {
            lock (gate)
            {
                running.Remove(StepKey.Of(step));
            }
        }
    }

    /// <returns>It is news.</returns>
    private bool Note(StepResult result, TimeSpan interval)
    {
        var key = StepKey.Of(result.Step);
        lock (gate)
        {
            setbacks.Remove(key, out var before);
            if (result.Outcome is Outcome.Done or Outcome.Needless)
            {
                if (key.Kind == StepKind.Announce)
                {
                    announced.Add(key);
                }

                hasMore |= result.Outcome == Outcome.Done || key.Kind is StepKind.Announce or StepKind.Mark;
                return result.Outcome == Outcome.Done;
            }

            var doubled = before?.Pause * 2 ?? TimeSpan.FromSeconds(1);
            var pause = result.Outcome == Outcome.Failed && doubled < interval ? doubled : interval;
            setbacks[key] = new(result, time.GetTimestamp(), pause);
            return before?.Result.Message != result.Message;
        }
    }

    /// <param name="Evidence">A late report may be the proof that an eviction waits for, so it ends the wait.</param>
    private readonly record struct StepKey(StepKind Kind, string Name, ulong Incident, string Evidence)
    {
        public static StepKey Of(Step step) =>
            new(step.Kind, step.Name, step.Incident, step.Kind == StepKind.Evict ? step.Text : "");
    }

    private sealed record Setback(StepResult Result, long At, TimeSpan Pause);
}
