using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using ClusterRas.Views;

namespace ClusterRas.Node.Schedulers;

/// <summary>Runs the reconciler while this server is master. The core never waits for it.</summary>
internal sealed class SchedulerController : IDisposable
{
    private const int IntervalsPerProbe = 20;

    // Also the least time between two passes.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReadConfigurationEvery = TimeSpan.FromMinutes(1);

    private readonly SchedulerOptions options;
    private readonly StatusFeed feed;
    private readonly MasterClusterAccess cluster;
    private readonly SchedulerBoard board;
    private readonly ConfigurationBoard reports;
    private readonly NodeListFollower? follower;
    private readonly IScheduler scheduler;
    private readonly Reconciler reconciler;
    private readonly TimeProvider time = TimeProvider.System;
    private readonly Channel<bool> unrecorded = Channel.CreateBounded<bool>(1);
    private volatile SchedulerSettings settings = new();
    private bool hasSettings;
    private long? configurationReadAt;
    private object? drainedConditions;
    private TimeSpan planningTook;

    public SchedulerController(
        SchedulerOptions options,
        SchedulerAdapters adapters,
        StatusFeed feed,
        MasterClusterAccess cluster,
        SchedulerBoard board,
        ConfigurationBoard reports,
        NodeListFollower follower
    )
    {
        (this.options, this.feed, this.cluster, this.board, this.reports) = (options, feed, cluster, board, reports);
        this.follower = options is { Name: "kubernetes", IsDryRun: false } ? follower : null;
        scheduler = adapters.Nodes;
        reconciler = new(scheduler, cluster, time, NoteStep, adapters.Workloads);
        board.Reconciler = reconciler;
    }

    /// <summary>Drains at the commit of a fault. A pass follows any change or due retry, and comes at the interval.</summary>
    public async Task ReconcileAsync(CancellationToken stop)
    {
        Inputs? seen = null;
        var (lastAt, pause) = (0L, TimeSpan.Zero);
        var pacer = new ChangePacer(time);
        while (true)
        {
            var changed = feed.ChangedAsync();
            var status = await feed.ReadAsync().WaitAsync(stop);
            if (!status.IsReady || status.Term != seen?.Term)
            {
                seen = null;
                reconciler.Forget();
                follower?.Forget();
            }

            var hasMoreDrains = await DrainEarlyAsync(status, stop);

            // While changes keep coming, a large or busy scheduler is being listed less than half of the time.
            var rest = Tick + planningTook - time.GetElapsedTime(lastAt);
            if (rest <= TimeSpan.Zero)
            {
                var inputs = status.IsReady ? Inputs.Of(status, reconciler.Plan, reports) : null;
                if (inputs != seen || (inputs is not null && reconciler.IsDue) || time.GetElapsedTime(lastAt) >= pause)
                {
                    seen = inputs;
                    var hasWorked = await PassAsync(status, stop);
                    var interval = settings.Interval * (status.IsReady ? 1 : IntervalsPerProbe);
                    var retry = status.IsReady ? RetryAfter : settings.Interval;
                    (lastAt, pause) = (time.GetTimestamp(), hasWorked || interval < retry ? interval : retry);
                }
            }

            if (!status.IsReady)
            {
                await Task.Delay(Tick, stop);
            }
            else if (!hasMoreDrains)
            {
                await pacer.WaitAsync(changed, rest > TimeSpan.Zero ? rest : Tick, stop);
            }
        }
    }

    /// <summary>Marks a node as soon as its failure is committed, even while a pass waits for a slow command.</summary>
    public async Task MarkFailuresAsync(CancellationToken stop)
    {
        HashSet<IncidentId> started = [];
        await foreach (var status in feed.WatchAsync(stop))
        {
            var current = settings;
            var due = DueMarks(status, current).ToList();
            foreach (var incident in due.Where(incident => !started.Contains(incident.Id)))
            {
                reconciler.StartMark(
                    status.Nodes.NameOf(incident.Victim),
                    (ulong)incident.Id.Index.Value,
                    current,
                    stop
                );
            }

            started = [.. due.Select(static incident => incident.Id)];
        }
    }

    /// <summary>Lists the jobs of a node that is not marked as soon as its incident is committed, before they end.</summary>
    public async Task RecordJobsAsync(JobRecorder recorder, CancellationToken stop)
    {
        await foreach (var status in feed.WatchAsync(stop))
        {
            var names = reconciler.Plan?.Names;
            if (JobRecorder.Due(status, settings.Mark, names, ClusterTime.UnixMs) is [_, ..] due)
            {
                var startedAt = time.GetTimestamp();
                var isDone = await recorder.RecordAsync(status, due, names, stop);

                // As in a pass, the scheduler is being listed at most half of the time.
                var rest = time.GetElapsedTime(startedAt) + (isDone ? TimeSpan.Zero : RetryAfter);
                await Task.Delay(rest, stop);
                if (!isDone)
                {
                    // Try again even if nothing changes.
                    feed.Touch();
                }
            }
        }
    }

    /// <summary>Records the scheduler's states after each plan. No drain waits for that.</summary>
    public async Task RecordStatesAsync(SchedulerRecorder recorder, CancellationToken stop)
    {
        while (await unrecorded.Reader.ReadAsync(stop))
        {
            if (reconciler.Plan is { } plan)
            {
                await recorder.RecordAsync(plan, reconciler.Setbacks, stop);
            }
        }
    }

    public void Dispose() => reconciler.Dispose();

    private static IEnumerable<Incident> DueMarks(NodeStatus status, SchedulerSettings current) =>
        SchedulerView
            .Unmarked(status.State)
            .Where(incident =>
                status.IsReady && SchedulerView.KindOf(incident) is { } kind && current.Mark.Contains(kind)
            );

    private void NoteStep(StepResult result)
    {
        board.Note(result);
        if (result.Outcome != Outcome.Done)
        {
            unrecorded.Writer.TryWrite(true);
        }
    }

    /// <returns>There may be more.</returns>
    private async Task<bool> DrainEarlyAsync(NodeStatus status, CancellationToken stop)
    {
        var conditions = status.State.Conditions;
        if (options.IsDryRun || reconciler.Plan is null || ReferenceEquals(conditions, drainedConditions))
        {
            return false;
        }

        var hasMore =
            await ReadSettingsAsync(stop)
            && await reconciler.DrainEarlyAsync(SchedulerView.Faults(status), settings, stop);
        drainedConditions = hasMore ? null : conditions;
        return hasMore;
    }

    /// <returns>The settings were valid, and the scheduler has answered.</returns>
    private async Task<bool> PassAsync(NodeStatus status, CancellationToken stop)
    {
        var areSettingsValid = await ReadSettingsAsync(stop);
        try
        {
            if (!status.IsReady)
            {
                // So that a server that could not take over is found before it has to.
                await scheduler.ProbeAsync(stop);
                board.NoteScheduler(null);
                return areSettingsValid;
            }

            var startedAt = time.GetTimestamp();
            var plan = await reconciler.PlanAsync(settings, stop);
            planningTook = time.GetElapsedTime(startedAt);
            board.NoteScheduler(null);
            board.NoteWatch(scheduler.WatchRefusal);
            board.NotePlan(plan);
            unrecorded.Writer.TryWrite(true);
            if (plan is not null && !options.IsDryRun)
            {
                var steps = plan.Steps.Where(step => areSettingsValid || step.Kind == StepKind.Mark);
                await reconciler.ApplyAsync(steps, settings, stop);
            }

            if (plan is not null && follower is not null && areSettingsValid)
            {
                await follower.FollowAsync(plan, stop);
            }
            else
            {
                follower?.Forget();
            }

            await LookForHiddenNodesAsync(plan, stop);
            return areSettingsValid;
        }
        catch (SchedulerException error)
        {
            board.NoteScheduler(error.Message);
            follower?.Forget();

            // The node may be back before the scheduler is, and is then never marked.
            var unmarked = DueMarks(status, settings)
                .Where(one =>
                    !options.IsDryRun && reconciler.Plan?.Names.ContainsKey(status.Nodes.NameOf(one.Victim)) != false
                );
            await Task.WhenAll(
                unmarked.Select(one => cluster.NoteUnmarkedAsync((ulong)one.Id.Index.Value, error.Message, stop))
            );
            return false;
        }
    }

    private async Task LookForHiddenNodesAsync(Plan? plan, CancellationToken stop)
    {
        if (plan is null || (configurationReadAt is { } at && time.GetElapsedTime(at) < ReadConfigurationEvery))
        {
            return;
        }

        configurationReadAt = time.GetTimestamp();
        try
        {
            board.HidesCloudNodes = await scheduler.HidesCloudNodesAsync([.. plan.Names.Keys, .. plan.Unknown], stop);
        }
        catch (SchedulerException)
        {
            // The last answer stands, and the next pass shows a scheduler that does not answer.
        }
    }

    /// <summary>After an error, the last valid settings stay.</summary>
    /// <returns>False if the file has not been valid since the start. The defaults might then release a node without its check.</returns>
    private async Task<bool> ReadSettingsAsync(CancellationToken stop)
    {
        var (read, error) = await BlockingCall
            .StartAsync(() => SchedulerFile.Load(options.SettingsPath))
            .WaitAsync(stop);
        if (read is not null)
        {
            (settings, hasSettings) = (read, true);
        }

        board.NoteSettings(error, hasSettings);
        return hasSettings;
    }

    /// <summary>What a plan depends on in the cluster. The immutable parts of the state are compared by reference.</summary>
    /// <param name="Returned">How many of the nodes that the latest plan waits for send heartbeats.</param>
    /// <param name="Proven">The nodes whose checks have passed since the latest plan.</param>
    private sealed record Inputs(
        Term Term,
        object Conditions,
        object Open,
        object Boots,
        object Mutes,
        object LostHistory,
        int Unmarked,
        int Suspects,
        int Returned,
        string Proven
    )
    {
        public static Inputs Of(NodeStatus status, Plan? plan, ConfigurationBoard reports)
        {
            var state = status.State;
            var returned = plan?.Obstacles.Count(obstacle =>
                status.Nodes.FindNode(obstacle.Node) is { } node && status.StateOf(node.Id).IsRunning()
            );
            var proven = plan
                ?.Unproven.Select(static one => one.Node)
                .Where(name => status.Nodes.IdOf(name) is { } id && CheckProof.Missing(status, id, reports) is null);
            var unmarked = SchedulerView.Unmarked(state).Sum(static incident => (int)incident.Kind);
            return new(
                status.Term,
                state.Conditions,
                state.Open,
                state.NodeBoots,
                state.NotificationRules.Mutes,
                state.LostHistory,
                unmarked,
                state.Open.Keys.Count(node => state.OpenFatal(node) is { } open && RunningTask.Of(open) is not null),
                returned ?? 0,
                string.Join(' ', proven ?? [])
            );
        }
    }
}
