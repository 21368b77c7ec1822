namespace ClusterRas.Protocol;

/// <summary>Limits how many calls of each handler run at once in the cluster, and queues the others, oldest incident first.</summary>
/// <remarks>A call competes only with calls that are at least as urgent, so a failure never waits for a lesser event. The less urgent
/// calls that already run come on top of the limit.</remarks>
/// <param name="callsMax">The limit for each handler. Events that the node survives, such as memory errors, get a quarter of it.</param>
/// <param name="isAckingStorm">Whether many failures are waiting for their acks. Optional handlers then run one call at a time, which
/// leaves the processors to the acks.</param>
internal sealed class HandlerSlots(Func<int> callsMax, Func<bool> isAckingStorm)
{
    /// <summary>
    /// <see cref="IsOutOfReach"/> is false up to this position in a queue, because a short queue gives no reliable estimate of its speed.
    /// </summary>
    private const int EstimateFromPlace = 100;

    /// <summary>A safety factor: the estimate assumes that the queue may move this much faster than it has so far.</summary>
    private const int SpeedUpMax = 2;

    private readonly Dictionary<string, List<(HandlerRun Run, CallUrgency Urgency)>> taken = [];
    private readonly Dictionary<HandlerQueue, WaitingCalls> queues = [];

    /// <summary>The handlers that have queued calls, and how many.</summary>
    public EquatableArray<(string Handler, int Calls)> Queued =>
        [
            .. queues
                .GroupBy(static queue => queue.Key.Handler, static queue => queue.Value.Count)
                .Select(static counts => (counts.Key, counts.Sum())),
        ];

    /// <summary>Whether a call of this queue may start now. A slot is the right to run one call.</summary>
    public bool IsFree(HandlerQueue queue)
    {
        if (!taken.TryGetValue(queue.Handler, out var running))
        {
            return true;
        }

        running.RemoveAll(static slot => slot.Run.Result is not null || slot.Run.StartedAt is null);
        var limit = queue.Urgency == CallUrgency.Noted ? Math.Max(1, callsMax() / 4) : callsMax();
        limit = !queue.IsRequired && isAckingStorm() ? 1 : limit;
        return running.Count < limit || running.Count(slot => slot.Urgency >= queue.Urgency) < limit;
    }

    /// <summary>The slot is free again once the run has a result, or is no longer started.</summary>
    public void Take(HandlerQueue queue, HandlerRun run)
    {
        taken.TryAdd(queue.Handler, []);
        taken[queue.Handler].Add((run, queue.Urgency));
        queues.GetValueOrDefault(queue)?.NoteStart();
    }

    /// <summary>Moves a run into a queue, or leaves it in its place there.</summary>
    public void Enqueue(IncidentId incident, HandlerRun run, HandlerQueue queue, Instant now)
    {
        if (run.Queue == queue)
        {
            return;
        }

        Dequeue(incident, run);
        if (!queues.TryGetValue(queue, out var waiting))
        {
            queues[queue] = waiting = new(now);
        }

        waiting.Add(incident, run);
        (run.Queue, run.WasQueued) = (queue, true);
    }

    public void Dequeue(IncidentId incident, HandlerRun run)
    {
        if (run.Queue is { } from)
        {
            queues[from].Remove(incident);
            if (queues[from].Count == 0)
            {
                queues.Remove(from);
            }
        }

        run.Queue = null;
    }

    /// <summary>The run is so far back in its queue that it will not start in time.</summary>
    public bool IsOutOfReach(IncidentId incident, HandlerRun run, Instant by, Instant now) =>
        run.Queue is { } queue
        && queues[queue] is var waiting
        && waiting.PlaceOf(incident)
            > Math.Max(EstimateFromPlace, SpeedUpMax * waiting.StartsUntil(by, now, callsMax()));

    /// <summary>The oldest incident with a queued call for which a slot is free; null: none.</summary>
    public IncidentId? NextToStart()
    {
        IncidentId? oldest = null;
        foreach (var (queue, waiting) in queues)
        {
            var first = waiting.First;
            if ((oldest is not { } known || first.CompareTo(known) < 0) && IsFree(queue))
            {
                oldest = first;
            }
        }

        return oldest;
    }

    /// <summary>Forgets a run whose answer nobody will read.</summary>
    public void Free(IncidentId incident, HandlerRun run)
    {
        Dequeue(incident, run);
        taken.GetValueOrDefault(run.Declaration.Name)?.RemoveAll(slot => slot.Run == run);
    }

    public void Clear()
    {
        taken.Clear();
        queues.Clear();
    }
}
