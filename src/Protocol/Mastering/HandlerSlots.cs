namespace ClusterRas.Protocol;

/// <summary>Limits how many calls of each handler run at once in the cluster, and queues the others, oldest incident first.</summary>
/// <remarks>A call competes only with calls that are at least as urgent, so a failure never waits for a lesser event.</remarks>
/// <param name="callsMax">The limit for urgent calls. Events that are only recorded get a quarter of it.</param>
/// <param name="isAckingStorm">Optional handlers then run one call at a time, which leaves the processors to the acks.</param>
internal sealed class HandlerSlots(Func<int> callsMax, Func<bool> isAckingStorm)
{
    private readonly Dictionary<string, List<(HandlerRun Run, CallUrgency Urgency)>> taken = [];
    private readonly Dictionary<HandlerQueue, SortedSet<IncidentId>> queues = [];

    /// <summary>The handlers that have queued calls, and how many.</summary>
    public EquatableArray<(string Handler, int Calls)> Queued =>
        [
            .. queues
                .GroupBy(static queue => queue.Key.Handler, static queue => queue.Value.Count)
                .Select(static counts => (counts.Key, counts.Sum())),
        ];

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
    }

    /// <summary>Moves a run into a queue; null: out of its queue.</summary>
    public void Move(IncidentId incident, HandlerRun run, HandlerQueue? to)
    {
        if (run.Queue == to)
        {
            return;
        }

        if (run.Queue is { } from && queues[from].Remove(incident) && queues[from].Count == 0)
        {
            queues.Remove(from);
        }

        if (to is { } queue)
        {
            queues.TryAdd(queue, []);
            queues[queue].Add(incident);
            run.WasQueued = true;
        }

        run.Queue = to;
    }

    /// <summary>The oldest incident with a queued call for which a slot is free; null: none.</summary>
    public IncidentId? NextToStart()
    {
        IncidentId? oldest = null;
        foreach (var (queue, incidents) in queues)
        {
            if ((oldest is not { } known || incidents.Min.CompareTo(known) < 0) && IsFree(queue))
            {
                oldest = incidents.Min;
            }
        }

        return oldest;
    }

    /// <summary>Forgets a run whose answer nobody will read.</summary>
    public void Free(IncidentId incident, HandlerRun run)
    {
        Move(incident, run, null);
        taken.GetValueOrDefault(run.Declaration.Name)?.RemoveAll(slot => slot.Run == run);
    }

    public void Clear()
    {
        taken.Clear();
        queues.Clear();
    }
}
