namespace ClusterRas.Protocol;

/// <summary>Limits how many calls of each handler run at once in the cluster.</summary>
/// <remarks>A call competes only with calls that are at least as urgent, so a failure never waits for a lesser event.</remarks>
/// <param name="callsMax">The limit for urgent calls. Events that are only recorded get a quarter of it.</param>
internal sealed class HandlerSlots(Func<int> callsMax)
{
    private readonly Dictionary<string, List<(HandlerRun Run, Urgency Urgency)>> taken = [];

    private enum Urgency
    {
        Noted,
        PowerOffOrDrill,
        Fatal,
    }

    /// <summary>When it finds no slot, no incident does.</summary>
    public static bool IsMostUrgent(Incident incident) => UrgencyOf(incident) == Urgency.Fatal;

    public bool IsFree(Incident incident, string handler)
    {
        if (!taken.TryGetValue(handler, out var running))
        {
            return true;
        }

        running.RemoveAll(static slot => slot.Run.Result is not null || slot.Run.StartedAt is null);
        var urgency = UrgencyOf(incident);
        var limit = urgency == Urgency.Noted ? Math.Max(1, callsMax() / 4) : callsMax();
        return running.Count < limit || running.Count(slot => slot.Urgency >= urgency) < limit;
    }

    /// <summary>The slot is free again once the run has a result, or is no longer started.</summary>
    public void Take(Incident incident, HandlerRun run)
    {
        taken.TryAdd(run.Declaration.Name, []);
        taken[run.Declaration.Name].Add((run, UrgencyOf(incident)));
    }

    /// <summary>Frees the slot of a run whose answer nobody will read.</summary>
    public void Free(HandlerRun run) =>
        taken.GetValueOrDefault(run.Declaration.Name)?.RemoveAll(slot => slot.Run == run);

    public void Clear() => taken.Clear();

    private static Urgency UrgencyOf(Incident incident) =>
        incident.Kind.IsOnlyNoted() ? Urgency.Noted
        : incident.Kind.IsFatal() && !incident.IsDrill ? Urgency.Fatal
        : Urgency.PowerOffOrDrill;
}
