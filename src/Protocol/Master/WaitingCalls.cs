namespace ClusterRas.Protocol;

/// <summary>The calls in one <see cref="HandlerQueue"/>, oldest incident first, and how fast it has moved since it was last empty.</summary>
internal sealed class WaitingCalls(Instant since)
{
    private readonly SortedList<IncidentId, HandlerRun> runs = [];
    private long starts;

    public int Count => runs.Count;

    public IncidentId First => runs.GetKeyAtIndex(0);

    public void Add(IncidentId incident, HandlerRun run) => runs[incident] = run;

    public void Remove(IncidentId incident) => runs.Remove(incident);

    public void NoteStart() => starts++;

    /// <summary>1 for the next call to start.</summary>
    public int PlaceOf(IncidentId incident) => runs.IndexOfKey(incident) + 1;

    /// <summary>How many calls would start by then, if the running ones ended now and the queue kept its speed.</summary>
    /// <param name="running">The number of calls that are assumed to be running. The caller passes the limit.</param>
    public double StartsUntil(Instant then, Instant now, int running) =>
        now > since ? (starts + running) * ((then - now) / (now - since)) : double.PositiveInfinity;
}
