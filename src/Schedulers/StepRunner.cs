using System.Collections.Concurrent;

namespace ClusterRas.Schedulers;

internal enum Outcome
{
    Done,

    /// <summary>It was so already, or is no longer called for.</summary>
    Needless,

    /// <summary>Its check has failed, or there is no proof of death.</summary>
    Waiting,

    Failed,
}

internal sealed record StepResult(Step Step, Outcome Outcome, string Message = "", Trouble Trouble = Trouble.Refused);

/// <summary>Applies steps, each only if a fresh look at both sides still calls for it. Thread-safe.</summary>
internal sealed class StepRunner(IScheduler scheduler, IClusterState cluster) : IDisposable
{
    private const int StepsAtOnce = 16;
    private const int AttemptsMax = 8;

    // Separate, so that a mark never queues behind other work, nor a proof of death behind checks.
    private readonly SemaphoreSlim markSlots = new(StepsAtOnce);
    private readonly SemaphoreSlim otherSlots = new(StepsAtOnce);
    private readonly SemaphoreSlim checkSlots = new(StepsAtOnce);
    private readonly SemaphoreSlim proofSlots = new(StepsAtOnce);

    // Otherwise a release that has just looked could undo the mark of a new failure.
    private readonly ConcurrentDictionary<string, SemaphoreSlim> nodeLocks = [];

    public async Task<StepResult> RunAsync(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        try
        {
            if (Preconditions.IsSlow(step, settings) && await AskAsync().ConfigureAwait(false) is { } objection)
            {
                return new(step, Outcome.Waiting, objection);
            }

            var slots = step.Kind is StepKind.Mark or StepKind.Evict ? markSlots : otherSlots;
            var done = await WithinAsync(slots, LockAndApplyAsync, stop).ConfigureAwait(false);
            return done is null ? new(step, Outcome.Needless) : new(step, Outcome.Done, done);
        }
        catch (SchedulerException error)
        {
            var message = $"cannot {step.Action.Replace('_', ' ')} {step.Name}: {error.Message}";
            return new(step, Outcome.Failed, message, error.Trouble);
        }

        Task<string?> AskAsync() =>
            WithinAsync(
                step.Kind == StepKind.Evict ? proofSlots : checkSlots,
                () => Preconditions.ObjectionAsync(step, cluster, settings, stop),
                stop
            );

        Task<string?> LockAndApplyAsync() =>
            WithinAsync(
                nodeLocks.GetOrAdd(step.Name, static _ => new(1)),
                () => RepeatAsync(step, settings, stop),
                stop
            );
    }

    public void Dispose()
    {
        markSlots.Dispose();
        otherSlots.Dispose();
        checkSlots.Dispose();
        proofSlots.Dispose();
    }

    private static async Task<string?> WithinAsync(SemaphoreSlim slots, Func<Task<string?>> run, CancellationToken stop)
    {
        await slots.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            return await run().ConfigureAwait(false);
        }
        finally
        {
            slots.Release();
        }
    }

    private static bool IsStillDue(Step planned, Step fresh, SchedulerSettings settings) =>
        fresh.Kind == planned.Kind
        && planned.Kind switch
        {
            StepKind.Mark or StepKind.Publish => true,
            StepKind.Announce or StepKind.Evict => fresh.Incident == planned.Incident,
            // Only the plan knows whether there is room below the cap.
            StepKind.Drain => fresh.From == planned.From
                && (fresh.QueuedSince is null || planned.QueuedSince is not null),
            // A check holds only for the boot that it saw.
            StepKind.Release => fresh.From == planned.From
                && (
                    settings.Check.IsEmpty || (fresh.Boot, fresh.IsPoweredDown) == (planned.Boot, planned.IsPoweredDown)
                ),
            _ => fresh.From == planned.From,
        };

    private async Task<string?> RepeatAsync(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await ApplyAsync(step, settings, stop).ConfigureAwait(false);
            }
            catch (SchedulerException error) when (error.Trouble == Trouble.Conflict && attempt < AttemptsMax)
            {
                // Look again.
            }
        }
    }

    private async Task<string?> ApplyAsync(Step planned, SchedulerSettings settings, CancellationToken stop)
    {
        // The scheduler may be slow to answer, so the cluster is asked last.
        var target = await scheduler.ReadAsync(planned.Name, stop).ConfigureAwait(false);
        var now = await cluster.ObserveAsync(planned.Node, stop).ConfigureAwait(false);
        if (target is null || now is not { Nodes: [var node] })
        {
            return null;
        }

        var steps = new NodeRules(now, node, target, settings).Steps();
        if (steps.FirstOrDefault(fresh => IsStillDue(planned, fresh, settings)) is not { } step)
        {
            return null;
        }

        return step.Kind switch
        {
            StepKind.Mark => await MarkAsync(step, target, settings, stop).ConfigureAwait(false),
            StepKind.Reboot
                when cluster is not IStepJournal journal
                    || !await journal.ClaimRebootAsync(step.Node, stop).ConfigureAwait(false) => null,
            _ => await scheduler.ApplyAsync(step, target, settings, stop).ConfigureAwait(false),
        };
    }

    private async Task<string?> MarkAsync(
        Step step,
        SchedulerNode target,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        var done = await scheduler.ApplyAsync(step, target, settings, stop).ConfigureAwait(false);
        if (cluster is IStepJournal journal)
        {
            await journal.RecordMarkAsync(step.Incident, done ?? $"{step.Name} is marked", stop).ConfigureAwait(false);
        }

        return done;
    }
}
