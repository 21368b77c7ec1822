using System.Collections.Concurrent;
using ClusterRas.Options;

namespace ClusterRas.Schedulers;

public enum Outcome
{
    Done,

    /// <summary>It was so already, or is no longer called for.</summary>
    Needless,

    /// <summary>Its check has failed, or there is no proof of death.</summary>
    Waiting,

    Failed,
}

public sealed record StepResult(Step Step, Outcome Outcome, string Message = "");

/// <summary>Applies steps, each only if a fresh look at both sides still calls for it. Thread-safe.</summary>
internal sealed class StepRunner(IScheduler scheduler, IClusterAccess cluster, IWorkloads workloads) : IDisposable
{
    private const int StepsAtOnce = 16;

    // Changes start no process of their own: they share a connection or an scontrol.
    private const int ChangesAtOnce = 64;
    private const int AttemptsMax = 8;

    // Separate, so that a mark never queues behind other work, nor a proof of death behind checks.
    private readonly SemaphoreSlim markSlots = new(ChangesAtOnce);
    private readonly SemaphoreSlim otherSlots = new(ChangesAtOnce);
    private readonly SemaphoreSlim checkSlots = new(StepsAtOnce);
    private readonly SemaphoreSlim proofSlots = new(StepsAtOnce);
    private readonly SemaphoreSlim recordSlots = new(StepsAtOnce);

    // Otherwise a release that has just looked could undo the mark of a new failure.
    private readonly ConcurrentDictionary<string, SemaphoreSlim> nodeLocks = [];

    private readonly CasualtyFinder casualties = new(workloads, TimeProvider.System);

    public async Task<StepResult> RunAsync(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        var survey = step.Kind == StepKind.Mark ? casualties.Begin(step, stop) : null;
        try
        {
            if (Preconditions.IsSlow(step, settings) && await AskAsync() is { } objection)
            {
                return new(step, Outcome.Waiting, objection);
            }

            var done = await ApplyInTurnAsync(step, survey, settings, stop);
            if (done is not null && step.Kind == StepKind.Evict)
            {
                done += await workloads.EvictAsync(step, stop) is { } pods ? $"; {pods}" : "";
            }

            return done is null ? new(step, Outcome.Needless) : new(step, Outcome.Done, done);
        }
        catch (SchedulerException error)
        {
            var subject = step.Kind == StepKind.Hold ? $"job {step.Job}" : step.Name;
            var message = $"cannot {step.Action.Replace('_', ' ')} {subject}: {error.Message}";
            await NoteUnmarkedAsync(step, message, stop);
            return new(step, Outcome.Failed, message);
        }

        Task<string?> AskAsync() =>
            WithinAsync(
                step.Kind == StepKind.Evict ? proofSlots : checkSlots,
                () => Preconditions.ObjectionAsync(step, cluster, settings, stop),
                stop
            );
    }

    /// <summary>See <see cref="CasualtyFinder.NameRunningAsync"/>.</summary>
    public Task NameRunningAsync(CancellationToken stop) => casualties.NameRunningAsync(cluster, stop);

    public void Dispose()
    {
        markSlots.Dispose();
        otherSlots.Dispose();
        checkSlots.Dispose();
        proofSlots.Dispose();
        recordSlots.Dispose();
    }

    private static async Task<string?> WithinAsync(SemaphoreSlim slots, Func<Task<string?>> run, CancellationToken stop)
    {
        await slots.WaitAsync(stop);
        try
        {
            return await run();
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
            StepKind.Announce or StepKind.Evict or StepKind.Hold => fresh.Incident == planned.Incident,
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

    private async Task<string?> ApplyInTurnAsync(
        Step step,
        CasualtyFinder.Survey? survey,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        var slots = step.Kind is StepKind.Mark or StepKind.Evict ? markSlots : otherSlots;
        var hasSlot = true;
        await slots.WaitAsync(stop);
        try
        {
            var nodeLock = nodeLocks.GetOrAdd(step.Name, static _ => new(1));
            return await WithinAsync(nodeLock, ApplyAndRecordAsync, stop);
        }
        finally
        {
            if (hasSlot)
            {
                slots.Release();
            }
        }

        async Task<string?> ApplyAndRecordAsync()
        {
            var applied = await RepeatAsync(step, survey, settings, stop);

            // The record may wait for a second list of jobs, which must not delay the marks of other nodes.
            hasSlot = false;
            slots.Release();
            return applied.Mark is { } mark ? await RecordAsync(mark, applied, stop) : applied.Done;
        }
    }

    private async Task<Applied> RepeatAsync(
        Step step,
        CasualtyFinder.Survey? survey,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await ApplyAsync(step, survey, settings, stop);
            }
            catch (SchedulerException error) when (error.IsConflict && attempt < AttemptsMax)
            {
                // Look again.
            }
        }
    }

    private async Task<Applied> ApplyAsync(
        Step planned,
        CasualtyFinder.Survey? survey,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        // The scheduler may be slow to answer, so the cluster is asked last.
        var target = await scheduler.ReadAsync(planned.Name, stop);
        var now = await cluster.ObserveAsync(planned.Node, target is null ? [] : [target], stop);
        if (target is null || now is not { Nodes: [var node] })
        {
            return default;
        }

        var steps = new NodeRules(now, node, target, settings).Steps();
        if (steps.FirstOrDefault(fresh => IsStillDue(planned, fresh, settings)) is not { } step)
        {
            if (node.OpenIncident != planned.Incident)
            {
                await NoteUnmarkedAsync(planned, "the incident was closed before the node could be marked", stop);
            }

            return default;
        }

        return step.Kind switch
        {
            StepKind.Mark => await MarkAsync(step, target, survey!, settings, stop),
            StepKind.Hold => new(await HoldAsync(step, stop)),
            StepKind.Reboot when !await cluster.ClaimRebootAsync(step.Node, stop) => default,
            _ => new(await scheduler.ApplyAsync(step, target, settings, stop)),
        };
    }

    private Task NoteUnmarkedAsync(Step step, string reason, CancellationToken stop) =>
        step.Kind == StepKind.Mark ? cluster.NoteUnmarkedAsync(step.Incident, reason, stop) : Task.CompletedTask;

    private async Task<Applied> MarkAsync(
        Step step,
        SchedulerNode target,
        CasualtyFinder.Survey survey,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        var isMarked = step.IsMarkedIn(target);
        var note = await casualties.PrepareAsync(survey, step, settings.TellJobs, isMarked, stop);
        return new(await scheduler.ApplyAsync(step, target, settings, stop), step, note);
    }

    private async Task<string?> RecordAsync(Step mark, Applied applied, CancellationToken stop)
    {
        var (lost, note) = await casualties.CountAsync(mark.Incident, stop);
        var summary = (applied.Done ?? $"{mark.Name} is marked") + applied.Note + note;
        return await WithinAsync(recordSlots, WriteAsync, stop);

        async Task<string?> WriteAsync()
        {
            await cluster.RecordMarkAsync(mark.Incident, summary, lost, stop);
            casualties.Forget(mark.Incident);
            return applied.Done is null ? null : summary;
        }
    }

    private async Task<string?> HoldAsync(Step step, CancellationToken stop)
    {
        await cluster.BeginHoldAsync(step, stop);
        var done = await workloads.HoldAsync(step.Suspect!, stop)
            ? $"held job {step.Job}, a repeat suspect; to undo that: scontrol release {step.Job}"
            : $"job {step.Job}, a repeat suspect, has ended and needs no hold";
        await cluster.EndHoldAsync(step, done, stop);
        return done;
    }

    /// <param name="Done">Null: nothing was changed.</param>
    /// <param name="Mark">A mark that is still to be recorded, with <paramref name="Note"/>.</param>
    private readonly record struct Applied(string? Done, Step? Mark = null, string Note = "");
}
