using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Schedulers;

/// <summary>As master, commits the changes of the nodes' states in the scheduler, so that every server knows who is out of service.</summary>
internal sealed class SchedulerRecorder(StatusFeed feed, ClusterClient cluster)
{
    // The entries of a large site must leave room in the log for panics.
    private const int WritesAtOnce = 32;

    // Slurm notices a reboot only when slurmd starts, and we notice that in the next pass.
    private const long FollowsDowntimeWithinMs = 10 * TimeSpan.MillisecondsPerMinute;

    // Most nodes are taken out at once, and need no record of the moment before that.
    private const long StaysInServiceAfterMs = 5000;

    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookForLeftoversEvery = TimeSpan.FromSeconds(30);

    /// <summary>The entries that bring the log up to a plan.</summary>
    /// <param name="setbacks">The steps that have failed or wait, such as a release whose check fails.</param>
    public static IEnumerable<EntryPayload.SchedulerSeen> Changes(
        NodeStatus status,
        Plan plan,
        IReadOnlyList<StepResult> setbacks,
        long nowUnixMs
    )
    {
        // A list without any of our nodes says nothing about them.
        if (status.State.FeatureLevel < FeatureLevels.Outages || plan.Names.Count == 0)
        {
            yield break;
        }

        var finder = new OutageFinder(status);
        var outages = finder.All().ToDictionary(static outage => outage.Node);
        var unreleased = setbacks
            .Where(static one => one.Step.Kind == StepKind.Release)
            .ToLookup(static one => one.Step.Node);
        foreach (var (name, (planned, target)) in plan.Observed)
        {
            if (status.Nodes.IdOf(name) is not { } node)
            {
                continue;
            }

            var state =
                planned.Hold == SchedulerHold.Ours && unreleased[name].FirstOrDefault() is { } setback
                    ? planned with
                    {
                        WaitsFor = OutageWait.Person,
                        Detail = setback.Message,
                        Command = target.ReleaseCommand,
                    }
                    : planned;
            state = state with { Detail = FreeText.Clip(state.Detail), Command = FreeText.Clip(state.Command) };
            if (!outages.Remove(node, out var outage))
            {
                if (state.IsOut)
                {
                    yield return new(node, Continued(finder.HistoryOf(node).LastOrDefault(), target, nowUnixMs), state);
                }
            }
            else if (outage.Scheduler?.State != state)
            {
                yield return new(node, outage.SchedulerHolder?.Incident ?? outage.Id, state);
            }
        }

        var changing = plan.Steps.Select(static step => step.Node).ToHashSet();
        foreach (var outage in outages.Values.Where(static one => one.Scheduler?.State != SchedulerState.InService))
        {
            var name = status.Nodes.NameOf(outage.Node);
            var staysInService =
                plan.Names.ContainsKey(name)
                && !changing.Contains(name)
                && nowUnixMs - outage.SinceUnixMs > StaysInServiceAfterMs;
            if (outage.Scheduler is not null || staysInService)
            {
                yield return new(outage.Node, outage.SchedulerHolder?.Incident ?? outage.Id, SchedulerState.InService);
            }
        }
    }

    /// <summary>Records a plan. What fails is left to the next one.</summary>
    public async Task RecordAsync(Plan plan, IReadOnlyList<StepResult> setbacks, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        await CommitAsync(status, Changes(status, plan, setbacks, ClusterTime.UnixMs), stop);
    }

    /// <summary>For a server without a scheduler. After the controller has been turned off, nothing else would end its records.</summary>
    public async Task EndLeftoversAsync(CancellationToken stop)
    {
        var unknown = new SchedulerState(SchedulerHold.None, "unknown", Detail: "the master has no scheduler");
        using var timer = new PeriodicTimer(LookForLeftoversEvery);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            var ends = status
                .State.OutOfScheduler()
                .Select(one => new EntryPayload.SchedulerSeen(one.Victim, one.Id, unknown));
            await CommitAsync(status, ends, stop);
        }
    }

    /// <summary>The outage that had only seemed to be over; null: this is a new one.</summary>
    private static IncidentId? Continued(Outage? last, SchedulerNode target, long nowUnixMs)
    {
        var hasMark = last?.Holds.Any(hold => (ulong)hold.Start.Index.Value == target.Mark?.Incident) == true;
        var followsDowntime =
            target.Foreign is { FollowsDowntime: true }
            && nowUnixMs - last?.End?.UnixMs < FollowsDowntimeWithinMs
            && last!.Holds.Any(static hold => hold.Kind is HoldKind.Failure or HoldKind.Repair);
        return (hasMark && target.Foreign is null) || followsDowntime
            ? last!.SchedulerHolder?.Incident ?? last.Id
            : null;
    }

    private async Task CommitAsync(
        NodeStatus status,
        IEnumerable<EntryPayload.SchedulerSeen> changes,
        CancellationToken stop
    )
    {
        var policy = CommitPolicy.Repeatable.Within(CommitWithin) with { OnlyIn = status.Term };
        foreach (var batch in status.IsReady ? changes.Chunk(WritesAtOnce) : [])
        {
            var results = await Task.WhenAll(batch.Select(change => cluster.CommitAsync(change, policy, stop)));
            if (!results.Any(static result => result.IsCommitted))
            {
                return;
            }
        }
    }
}
